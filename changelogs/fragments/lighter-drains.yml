---
minor_changes:
  - Moves, failovers and drains send fewer requests to the ring and to Docker.
  - While all hosts are healthy and hear each other over UDP, they read heartbeats only every three seconds.
    ``ringfleet_host_heartbeat_age_seconds`` is then up to 4.
  - drain - while the module waits, it no longer reads each move every second.
