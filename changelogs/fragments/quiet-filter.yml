---
minor_changes:
  - Watcher - a quiet host no longer reloads its packet filter every 20 s. It asks the kernel whether another program has changed the filter.
