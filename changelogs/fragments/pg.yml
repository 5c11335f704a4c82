---
breaking_changes:
  - >-
    A failover whose replay of PostgreSQL's log fails no longer starts the plain copy. The application waits, and ``ringfleet status`` says what
    the copy lacks. Run ``ringfleet use-copy`` to accept that, and alert on applications that wait for their failover.
  - >-
    An exact restore deletes logical replication slots, whose clients would skip new rows. Create them again after the restore.
  - >-
    An exact restore refuses times at which the clock of the database's host differed from those of both backup hosts by more than 5 s. Keep the
    clocks synchronised. ``--to latest`` needs no clock.
minor_changes:
  - >-
    The problem ``repair-needed`` names the logical slots, and the indexes of pgvecto.rs and of ParadeDB before 0.24, that a replay leaves outdated.
  - The manual shows the mount of PostgreSQL 18.
bugfixes:
  - Other hosts copy the streamed logs of a drained host, and ``exit`` waits for that.
  - A host that is rolled back to a snapshot counts as older if only the streamed log has its later commits.
  - An exact restore no longer delivers another second than it announces after a clock was wrong.
  - >-
    Exact restores and failovers begin a timeline that the database has never had. Before, its own archive could refuse the new segments, and
    ``pg_wal`` filled the disk.
  - A long replay in the image of Supabase no longer counts as stalled, and the log records of ParadeDB 0.24 no longer fail a replay.
  - >-
    Empty anonymous volumes of a PostgreSQL, as in the images of version 18 and of Bitnami, no longer prevent its stream. The message about a
    missing ``PGDATA`` advises to set it.
