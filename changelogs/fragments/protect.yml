---
minor_changes:
  - Applications that cannot move get standby copies, versions and restore points, and can be restored and rolled back in place.
  - A stopped application gets a copy of its final state, and ``ringfleet backup`` works for it.
  - A container that only reads the data of an application no longer prevents its restore.
bugfixes:
  - A point of a stopped application can be restored.
  - A project that cannot move is protected from an empty duplicate on another host.
  - A service that has failed and was pruned is reported, and its project no longer fails over without its data.
  - An application with ``ringfleet.standby`` that gets no points is a problem that ``--accept`` does not hide.
