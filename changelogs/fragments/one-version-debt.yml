---
removed_features:
  - >-
    The former module names ``broadcast_info``, ``container``, ``container_hold`` and ``container_info`` are gone, with the former keys of their results.
    Use ``event_info``, ``workload``, ``workload_lock`` and ``workload_info``.
breaking_changes:
  - Modules need a watcher of the same major version. To make a backup before the upgrade, run ``ringfleet backup`` on a host.
  - After an upgrade from before 1.13, notifications report each open problem once as over and once as new.
  - >-
    Restore points from before 1.12 have a script that runs Compose, and that restores neither external volumes nor the files inside containers.
    A rollback to such a point takes back only Compose files. Run ``ringfleet backup`` after the upgrade.
  - A repository that a host has created before 1.12 splits large files differently, so its data takes room of its own outside the fleet.
  - >-
    Versions before 1.9 wrote a host's keys to its system log, in lines of ``ansible-ringfleet.core.host_state``. Delete those logs.
    If others could read them, for example in a central log service, change the keys with the playbook ``rotate``.
