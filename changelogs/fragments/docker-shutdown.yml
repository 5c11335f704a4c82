---
minor_changes:
  - fleet_health - the option ``replicas`` waits for healthy replicas.
bugfixes:
  - Applications start again after a restart of Docker that takes over 10 s. They counted as stopped by a person. Check ``ringfleet ps`` for such applications.
  - An aborted move restores the restart policy of an application that still runs.
  - reboot - the next host waits until the replicas are healthy again.
  - The alert RingfleetFailoverImpossible fires when all other Docker hosts are drained.
