---
minor_changes:
  - A failover is prepared after 1.5 s of silence. Its targets pull images and create containers, and remove the containers after a false alarm.
  - The ring node needs less memory. The upgrade restarts it with the new settings.
bugfixes:
  - Route times no longer include the time that the watcher waits for the CPU. A busy host could send all its applications to one target.
  - Two hosts no longer mark a third one down at the same moment, which delayed the failover by 1.5 s.
  - In a drain, the clients of an application that is ready no longer wait for the start of another one.
