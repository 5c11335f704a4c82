---
bugfixes:
  - Moves - an application whose data was gone or replaced, for example because its disk was not mounted, could move and start empty on the target.
    The move is now refused.
  - Data - a missing folder was forgotten if the application had other data too, so the application could start with an empty one.
  - Data - after a reboot, an application could start in an empty local folder because its network storage was not mounted yet. It now waits.
  - Network storage - a move or failover could write old files over network storage in a project folder, and damage a database there.
  - Network storage - a symbolic link to it counted as a local folder, which a move could rename. Such a path gets no standby copies any more.
  - Network storage - an application stays on its host if the storage is mounted inside one of its bind mounts. A move copied the whole storage.
  - Network storage - an application could move from its NFS volume to an empty local volume of the same name.
  - Network storage - a server that did not answer blocked the moves of applications that do not use it.
  - Moves - a project could overwrite the data of another application in its project folder with an older version.
  - Moves - a move is refused if a second disk is mounted inside the data, or if a mounted link leads out of it.
  - Standby copies - data behind a symbolic link had the size 0, so emptied data could replace good copies.
  - Data - a clock that was wrong for a moment could end the week for which a host keeps the data that a move left behind.
  - Failover - the coordinator of an earlier failover could act for a living host that hands an application over, and start it elsewhere too early.
