---
bugfixes:
  - Connections that wait at a published port are no longer delayed by several seconds when the watcher renews the rules of the tunnel.
minor_changes:
  - The examples for Caddy set ``dial_timeout``, so that requests with a body also wait for a move or a deployment.
