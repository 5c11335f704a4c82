---
breaking_changes:
  - >-
    ``recover`` fails while an application runs without its former data. Restore a point or run ``ringfleet accept-data``, and run the playbook again.
  - >-
    By default, restore points take more than a fifth of a disk while a quarter of it, and room for a restore, stay free.
    For a fixed limit, set ``history_percent`` below 20.
  - >-
    On a host that is not on UTC, a time or day without a zone is refused. Add ``UTC`` in your scripts to keep its meaning, or ``local``.
  - >-
    Options, variables and settings refuse a duration such as ``1M``, which could be a month. Write ``1min`` or ``30d`` before you upgrade.
    In a label it is reported. It means months in ``ringfleet.standby.wal.keep``, and still minutes in the others.
  - >-
    ``failure_action: Rollback`` now goes back, as ``rollback`` does. ``ringfleet compose up -d`` refuses an unknown action, which used to mean ``pause``.
    Write ``pause`` to keep that.
  - >-
    All hosts get the Python package PyYAML. If you set ``ringfleet_wheels`` or ``member_packages``, add it there before you upgrade.
bugfixes:
  - The point of data that does not change stays as long as any rule wants it, also if ``ringfleet backup`` or a deployment has made it.
  - >-
    ``start.sh`` in a new point refuses data that the application has begun without its former data, and names the point that has that.
    ``--accept-data`` starts it all the same.
  - >-
    ``ringfleet status`` reports unknown values of the labels ``ringfleet.auto_rollback``, ``ringfleet.mesh``, ``ringfleet.volumes``, ``ringfleet.docker``,
    ``ringfleet.standby.max_age`` and of ``update_config``, and placement terms that are probably misspelt.
  - Services whose labels differ only in letter case no longer pin their application.
  - The ``update_config`` in a Compose file over 4 MiB is followed.
  - Requests, settings and durations past a limit of size or nesting are refused at once.
  - A job whose host is silent but not marked down, as in a paused fleet, is a problem instead of being skipped in silence.
  - A run of ``ringfleet once`` without ``--every`` no longer ends the check for an overdue job.
  - A systemd timer that fires late, or makes up for a time with ``Persistent=true``, does not repeat the run of another host.
  - >-
    ``ringfleet compose`` and the watch of deployments work with a path in ``build.ssh``, and with Compose 2.25.0.
  - A service with a ulimit of 0 starts first. One with a secret from the ``.env`` of an included file stops first instead of failing.
  - The bucket lock of Cloudflare R2 counts as a refusal for ``append_only``.
