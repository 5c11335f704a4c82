---
# What the gates run with, and nothing older.
requires_ansible: ">=2.22.0"
action_groups:
  ringfleet:
    - event_info
    - backup
    - cleanup
    - compose
    - data
    - decision_info
    - drain
    - drill
    - failover_plan
    - fleet
    - fleet_health
    - fleet_info
    - fleet_page
    - history_info
    - host_info
    - join
    - leave
    - load_info
    - log_info
    - maintenance
    - migrate
    - move_info
    - operation_info
    - problem_info
    - rebalance
    - recover
    - restore
    - rollback
    - scale
    - target_info
    - upgrade_step
    - workload
    - workload_info
    - workload_lock
