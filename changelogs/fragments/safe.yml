---
release_summary: More safe defaults. The tables of the ring get a column.
breaking_changes:
  - Rules of nftables that name an interface count like those of iptables. The ports that they protect do not come through the tunnel until you repeat them
    for the interface ``ringfleet``. The playbook ``upgrade`` refuses beforehand, and names the applications.
  - The problems ``tunnel-failed``, ``tunnel-blocked`` and ``not-encrypted`` are critical, because clients are cut off. Adjust alerts that select by severity.
bugfixes:
  - A service that had failed just before its host died stayed down on the next host, and no problem said so.
  - Under a lease, a container that was started by hand and ended at once did not follow its restart policy.
  - An invalid value of ``ringfleet.standby``, ``ringfleet.exclusive`` or ``ringfleet.managed`` took an application out of the fleet, with its lease,
    copies and restarts. Such a value is now a problem, and counts as ``true``.
  - A log of PostgreSQL that is shortened to make room is a problem.
  - Moves and restores overlooked a container that used an anonymous volume by ``--volumes-from``.
