---
minor_changes:
  - The command ``ringfleet status`` names the applications that wait for a host in maintenance.
bugfixes:
  - The watcher restarts the services of a project in the order of ``depends_on``. It started those of an exclusive project all at once.
  - The first start of an exclusive container after a reboot does not count as a crash.
  - An application with copies waits for a host whose maintenance began after its lease had expired.
