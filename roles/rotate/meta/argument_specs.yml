---
argument_specs:
  main:
    short_description: Change the keys of a fleet
    description:
      - Private to the collection. Use the playbook C(ringfleet.core.rotate).
    author: The ringfleet.core authors (@ringfleet)
    options: {}
