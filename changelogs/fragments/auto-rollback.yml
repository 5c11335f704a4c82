---
minor_changes:
  - >-
    With ``deploy.update_config.failure_action: rollback``, a bad version takes itself back, also after Watchtower or plain Compose, and for
    replicas. A project with data also needs the label ``ringfleet.auto_rollback``.
bugfixes:
  - The fleet no longer starts the containers of a deployment that Compose has given up, neither on their host nor in a failover.
