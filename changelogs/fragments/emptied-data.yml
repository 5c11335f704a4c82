---
bugfixes:
  - A database that is emptied during a standby copy, beside a larger volume, or while it is small no longer replaces the good copies.
  - The data that a move left behind is not deleted if the database was emptied and initialised again on its new host.
  - A move that is given up because its data has vanished leaves what it has copied on the target.
  - After ``ringfleet accept-data``, the data is copied at once, and no failover starts the former data unasked.
  - The status reports a standby copy that somebody has changed.
  - A move is given up if somebody starts the new copy while its data arrives. It went on with the data that this copy had changed.
  - An application that started before its disk was mounted does not move. The move would copy the disk, which the application does not use.
