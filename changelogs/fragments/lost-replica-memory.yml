---
bugfixes:
  - After the loss of the last replica, the new one no longer goes to a host that lacks the memory for it.
  - The gateways of shared networks keep their packet size while the watcher restarts.
