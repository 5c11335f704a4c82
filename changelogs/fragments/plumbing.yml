---
minor_changes:
  - >-
    Compose files are read with PyYAML, so anchors, merge keys and flow style count. ``ringfleet why`` names a Compose file that is not valid YAML,
    and the fleet assumes that it still has all services.
  - >-
    workload_check - warns if the Python of the host lacks PyYAML, because it then cannot name the files outside a project that Compose reads.
bugfixes:
  - A removed service no longer counts as missing because another key of the Compose file, such as a volume, has its name.
  - A deployment or restore waits up to 20 s for the ring and Docker to record its version, and reports it if that fails.
  - A failed deployment reports it if the containers that Compose has only created cannot be kept stopped.
  - After a full disk, the watcher writes its records of deployments and versions again without waiting for the next change.
