---
minor_changes:
  - Moves, failovers and drains send fewer requests to the ring and to Docker.
