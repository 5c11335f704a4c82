---
minor_changes:
  - Compose - project folders between 4 MiB and 1 GiB move as a whole, so that images can be built on
    the new host.
bugfixes:
  - Compose - a project folder with a data folder in it keeps its owner and mode on the new host. New
    YAML and ``.env`` files in it reach a failover, and deleted files do not return.
  - Compose - a returning project no longer deletes the files of another project in a subfolder, nor
    its own source after the failover of a large folder.
  - Compose - a compressed file of 1 to 4 MiB in the project folder no longer prevents moves and
    failovers.
  - Network storage - an NFS server that hangs no longer blocks the moves and standby copies of local
    applications, and an idle automount is no longer copied like a local folder.
