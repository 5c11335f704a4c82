---
bugfixes:
  - Failover - an application no longer stays pinned to its host after the obstacle has gone, such as
    a backup container. ``docker compose run`` and temporary files of editors do not pin it at all.
  - Standby - ``ringfleet use-copy`` also starts an application that was pinned when its host failed.
