---
release_summary: More safe defaults. The tables of the ring get a column.
breaking_changes:
  - A protected port comes through the tunnel only if the firewall, also that of nftables, treats the interface ``ringfleet`` like the host's own.
    Repeat rules that name an interface. An upgrade from before 1.17 refuses beforehand, and names the applications.
  - The problems ``tunnel-failed``, ``tunnel-blocked`` and ``not-encrypted`` are critical, because clients are cut off. Adjust alerts that select by severity.
bugfixes:
  - A service that had failed since the last copy stayed down after a failover, and no problem said so.
  - Under a lease, a container that was started by hand and ended at once did not follow its restart policy.
  - An invalid value of ``ringfleet.standby``, ``ringfleet.exclusive`` or ``ringfleet.managed`` took an application out of the fleet, with its lease,
    copies and restarts. Such a value is now a problem, and counts as ``true``.
  - A log of PostgreSQL that is shortened to make room is a problem.
  - Moves and restores overlooked a container that used an anonymous volume by ``--volumes-from``.
  - After the exit of a dead host, a part of PostgreSQL's log could stay on one host only.
  - An invalid label was not reported if another service of the project had a valid value.
