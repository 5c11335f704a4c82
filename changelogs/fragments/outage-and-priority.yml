---
bugfixes:
  - After a power failure of most hosts, the one that boots last now has ten minutes to return with its data.
    It had less with a short ``standby_delay_s``, or if the coordinating host had kept its power. ``ringfleet use-copy`` ends this wait.
  - In a failover, applications with a lower priority took the room of an exclusive one while that waited for its lease or its host.
