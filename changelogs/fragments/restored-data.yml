---
bugfixes:
  - standby copies are kept after a backup was unpacked into the volume of a stopped application, until ``ringfleet accept-data`` is run.
  - the watcher stops an application that Docker has started at boot with an empty folder, and starts it again when its disk is mounted.
  - a move is aborted if its data is changed on the target before the application starts there.
  - an application no longer returns to older data if its containers are removed right after a move and do not start again.
  - the hook ``fenced`` runs only once for a container that ignores SIGTERM.
  - while a move copies data, ``ringfleet moves`` shows its progress instead of an earlier reason to wait.
