---
# What the gates run with, and nothing older.
requires_ansible: ">=2.19.0"
plugin_routing:
  modules:
    # Former names, which playbooks still use.
    broadcast_info:
      redirect: ringfleet.core.event_info
    container:
      redirect: ringfleet.core.workload
    container_hold:
      redirect: ringfleet.core.workload_lock
    container_info:
      redirect: ringfleet.core.workload_info
action_groups:
  ringfleet:
    - event_info
    - cleanup
    - compose
    - decision_info
    - drain
    - drill
    - failover_plan
    - fleet
    - fleet_health
    - fleet_info
    - fleet_page
    - host_info
    - join
    - leave
    - load_info
    - migrate
    - move_info
    - rebalance
    - scale
    - target_info
    - workload
    - workload_info
    - workload_lock
