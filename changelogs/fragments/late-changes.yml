---
bugfixes:
  - A move no longer undoes a stop, a start or a new restart policy from just before or after its planning. It waits 10 s for a recent stop to be confirmed.
  - A drain no longer stops an application after the drain was undone, or for a target that has entered maintenance or is drained itself.
