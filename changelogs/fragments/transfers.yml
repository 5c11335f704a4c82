---
bugfixes:
  - Moves and standby copies to a host with rsync before 3.3, as in Ubuntu 22.04 and 24.04, kept the old bytes where the end of a file
    had been overwritten with zeros. Once all hosts are upgraded, the next two standby copies compare all contents while the application runs,
    which takes longer and corrects them. Existing restore points stay as they are.
  - A standby copy could lack the last writes to a file or folder at the top of a volume whose name begins with ``#`` or ``;``, such as the redo log of MySQL 8.
  - Saving or loading an image no longer fails after 60 s, and a retry does not run beside a request that Docker still works on.
    The setting ``transfer_s`` now limits the time without progress.
  - A move or failover is no longer aborted while its target pulls or loads images, or restores a standby copy.
  - The holes of sparse files are no longer sent to other hosts.
  - The drill opens new SSH connections, so it notices that sshd has begun to refuse the user ``ringfleet``.
  - With containerd's image store, the load of an image that Docker cannot unpack, for example on a full disk, no longer counts as a success.
  - A move with several rounds of copying could lose the last writes to a file that the application had mapped into memory.
