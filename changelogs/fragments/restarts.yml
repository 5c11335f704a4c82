---
breaking_changes:
  - >-
    restart policies - under a lease, the fleet follows the ``restart:`` policy of each service. ``"no"`` now means no, unless the application has
    ``ringfleet.exclusive=true``, and a service whose end others wait for is repeated only if its own policy says so. Before the upgrade, replace
    ``restart: "no"`` by ``restart: unless-stopped`` in services with ``ringfleet.standby`` that must be restarted.
bugfixes:
  - >-
    restart policies - with standby copies, a service with ``restart: always`` that ended with status 0 stayed down, and a failed migration was run
    again and again. The upgrade reads lost policies from the Compose file. To start a service that is down already, run ``ringfleet compose up -d``.
  - restart policies - a service that has failed and stays down under a lease is a problem. When a lease ends, all services get their policies back.
  - standby copies - other containers that mount the data writable, such as those of ``docker compose run``, are paused with the application.
  - >-
    standby copies - ``ringfleet backup`` asks Redis to save first, or says that the point lacks its latest writes. Without ``appendonly``, the cost of a
    failure counts from its last save.
