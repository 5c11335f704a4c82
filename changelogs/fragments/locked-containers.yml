---
bugfixes:
  - Failover - a restart of the watcher no longer makes other hosts forget for a moment how much memory an application needs, and why it cannot move.
  - Failover - a long ``docker cp`` for any container no longer keeps its host from taking over applications.
  - Copies of data - a database no longer stays frozen if ``docker cp`` begins while it is paused for a copy.
minor_changes:
  - Watcher - hosts with many containers send fewer requests to Docker, both while quiet and during moves.
