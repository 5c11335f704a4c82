---
bugfixes:
  - With containerd's image store, the check of a container's writable layer is repeated if a path vanishes during it, instead of refusing the move.
