---
minor_changes:
  - Gateways and ambassadors name their image by its id, so ``docker ps`` stays quick with containerd's image store.
