---
security_fixes:
  - Every user of a host could administer its ring node through JMX. After ``upgrade``, that needs the password in ``/etc/ringfleet/node/jmx.password``,
    so run ``ringfleet-nodetool`` as root.
minor_changes:
  - The default Cassandra is 5.0.9, which fixes nodes that take each other for dead. Inventories with their own archive or checksum keep their version.
bugfixes:
  - A renamed host joined a second time, and its applications ran twice. ``join`` and ``upgrade`` now refuse renamed members, clones of members, and two names
    for one machine.
  - If ring nodes take each other for dead after ``upgrade`` has restarted one, it restarts that node again. ``status`` names such a split also while the
    other hosts are older than 1.6.
