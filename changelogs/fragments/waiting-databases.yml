---
bugfixes:
  - The exit of a dead host with ``ringfleet_abandon`` gave up applications that only waited for their lease, for ``standby_delay_s`` or for their turn.
    It now refuses until their failover has ended.
  - After a failed start on another host, a database no longer waits for ``standby_delay_s`` a second time.
