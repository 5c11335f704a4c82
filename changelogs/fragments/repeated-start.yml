---
bugfixes:
  - If the watcher restarted after it had stopped a container for a move, and the move was aborted, that container could stay stopped.
