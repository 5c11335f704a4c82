---
minor_changes:
  - restore - a time is shown in UTC and in the zone of the host, ``local`` chooses that zone, and a time in the future is refused.
  - recover - the playbook and the new module give each application a result with its own reason, and choose hosts by ports, room and
    placement labels. They fail if an application was deployed without its former data.
  - password - ``--fleet`` prints the tag that selects the points of this fleet in a shared repository.
bugfixes:
  - Applications whose image is named by its digest can be restored, also without the registry.
  - The script ``start.sh`` of a restore point restores external and anonymous volumes, the files inside containers and host names,
    also without Compose.
