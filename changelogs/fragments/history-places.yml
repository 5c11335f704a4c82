---
minor_changes:
  - Restore points, versions and their images are kept on two hosts, and are copied again after a host has left or lost its disk.
  - Weekly trials read the images, and take turns with the repository outside. A twelfth of its data is downloaded and checked each week.
    Damage is reported, and mended from the hosts.
  - The command ``history`` and the module ``history_info`` say what would be lost with all hosts. ``backup`` says where its point is not.
bugfixes:
  - The playbook ``exit`` no longer takes the last copy of a restore point with it.
  - A requested restore point no longer waits behind images or other applications.
  - The watcher's memory no longer grows with the number of points in a repository with ``append_only``.
  - Hosts whose repositories this version creates no longer store the same data twice in the repository outside.
