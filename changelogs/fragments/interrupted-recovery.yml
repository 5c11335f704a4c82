---
bugfixes:
  - If the watcher restarts while it recreates a missing Compose project, all services start and get their restart policies.
