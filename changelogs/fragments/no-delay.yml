---
minor_changes:
  - Failover - a standby copy fills its volumes faster. On XFS and Btrfs, the time no longer grows with the size of the files.
bugfixes:
  - Failover - with a short ``standby_delay_s``, a database no longer starts from its copy after its user has stopped it and deleted its data.
  - Failover - a database waits for a missing disk during maintenance, and for at least two minutes after a boot.
