---
minor_changes:
  - The command ``ringfleet back HOST`` ends the maintenance of a host that will not return.
  - fleet_health - the option ``replicas`` waits for healthy replicas.
bugfixes:
  - Exclusive applications wait for a host in maintenance, once all hosts are upgraded. A long planned reboot started a database with an older copy.
  - Applications start again after a crash of Docker, or a restart that takes over 10 s.
    They counted as stopped by a person. Check ``ringfleet ps`` for such applications.
  - An aborted move restores the restart policy of an application that still runs.
  - reboot - the next host waits until the replicas are healthy again.
  - The alert RingfleetFailoverImpossible fires when all other Docker hosts are drained.
