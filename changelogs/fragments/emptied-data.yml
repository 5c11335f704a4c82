---
bugfixes:
  - An emptied database no longer overwrites good standby copies. This happened with small databases, with a larger second volume,
    and when the database was emptied during a copy.
  - The old host keeps its data after a move if the database was emptied and reinitialised on the new host.
  - If a move is aborted because the source data is gone, the target keeps the data that it has received.
  - The command ``ringfleet accept-data`` now triggers a standby copy, and automatic failover no longer uses the older copies.
  - The command ``ringfleet status`` reports standby copies that were modified.
  - A move is aborted if the new containers are started while data is still being copied.
  - An application that started before its disk was mounted can no longer be moved, because the move would copy the wrong data.
