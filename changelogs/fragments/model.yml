---
bugfixes:
  - rollback - ``docker rename`` of a service makes no version, so a rollback after it undoes the last deployment.
