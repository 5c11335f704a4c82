---
bugfixes:
  - Connections that wait at a published port are no longer delayed by several seconds when the watcher renews the rules of the tunnel.
