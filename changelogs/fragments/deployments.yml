---
release_summary: Deployments fail no request and take bad versions back. Jobs run once in the fleet, and logs follow their application.
minor_changes:
  - ringfleet compose - ``up -d`` and ``restart`` pull and build first, and let new connections wait for the new containers.
  - >-
    ringfleet compose - with ``deploy.update_config.order: start-first``, a twin of the new version serves while the container is replaced.
  - ringfleet compose - an application with standby copies gets a fresh one before a deployment. ``--copy`` forces it, ``--no-copy`` skips it.
  - compose - the module deploys as the command does, and has the option ``copy``.
bugfixes:
  - No standby copy pauses an application during ``ringfleet compose up -d``, and ``ringfleet compose exec`` waits for the end of a pause.
