---
bugfixes:
  - A move or failover no longer overwrites the data on a disk that is mounted on its target while the containers are created there.
  - A move no longer overwrites the files of a volume that Docker does not know, because their disk was mounted after Docker had started.
  - A container that waits for its start after a boot now runs on the target of a move. It stayed stopped there.
  - An application that vanished on the target of a move no longer returns to a source that has removed its containers.
