---
minor_changes:
  - restore - a time is shown in UTC and in the zone of the host, ``local`` chooses that zone, and a time in the future is refused.
