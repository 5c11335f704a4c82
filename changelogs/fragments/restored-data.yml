---
bugfixes:
  - standby copies are kept after a backup was unpacked into the volume of a stopped application, until ``ringfleet accept-data`` is run.
  - the watcher stops an application that Docker has started at boot with an empty folder, and starts it again when its disk is mounted.
