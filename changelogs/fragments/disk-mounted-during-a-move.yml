---
bugfixes:
  - A move no longer overwrites the data on a disk that is mounted on its target while the containers are created there.
