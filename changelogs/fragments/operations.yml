---
minor_changes:
  - >-
    ``ringfleet operations`` and the module ``operation_info`` list backups, restores, rollbacks, drills, moves, drains and updates of replicas on any host.
    ``--wait`` follows one again, and ``--cancel`` ends it where that is safe.
  - Commands that wait show their step on standard error at least every ten seconds, and transfers show their bytes and the time left.
bugfixes:
  - A backup survives a restart of the watcher, and ends with the reason if its host dies or the application moves. It used to wait for six hours.
  - The result of a restore outlives a restart of the watcher, and a rollback of replicas is followed to its end.
