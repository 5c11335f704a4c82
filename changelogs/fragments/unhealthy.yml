---
major_changes:
  - Health checks - an unhealthy container is restarted if its check has passed before. Applications
    with data are restarted only with the label ``ringfleet.restart_unhealthy=true``. If a restart
    does not help, another host is tried once.
bugfixes:
  - A container with a health check no longer counts as unhealthy because it was paused or stopped.
    The watcher could start such a container again after ``docker stop``, or during the update of a replica.
