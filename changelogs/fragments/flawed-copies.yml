---
bugfixes:
  - Standby copies - a failover no longer undoes a deployment by starting a copy of the former version,
    and no longer starts a copy that somebody has changed.
    ``ringfleet use-copy`` starts either one.
  - Standby copies - time in failsafe mode counts towards ``max_age`` also after a restart of the other watchers.
  - Moves - a move is aborted if another container uses the incoming data on the target host, for example through ``docker compose run``.
  - Moves - an application no longer starts with the wrong data if a disk is mounted over its new copy during the move.
  - Moves - a project is not moved if Compose has built its images from a folder that is too large to copy.
