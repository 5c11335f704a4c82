---
argument_specs:
  main:
    short_description: Upgrades, reboots and balances a running fleet
    version_added: "1.0.0"
    author: The ringfleet.core authors
    description:
      - Private to the collection. Use the playbooks C(ringfleet.core.deploy), C(ringfleet.core.drill), C(ringfleet.core.failover_plan),
        C(ringfleet.core.rebalance), C(ringfleet.core.reboot) and C(ringfleet.core.upgrade) instead.
    options: {}
