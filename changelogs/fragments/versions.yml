---
minor_changes:
  - rollback - passes over versions that never became healthy, shows what differs, and takes ``--to`` (``to`` in the module).
  - history - shows what each deployment has changed, and whether it became healthy.
  - restore - ``--to copy`` takes the newest standby copy. ``latest`` takes it if the data is gone.
bugfixes:
  - rollback - undoes an update under the same tag, a change of a mounted file, and a deployment of a second ago. It reported success with
    another version or older data.
  - restore - a wrong clock, the trial of a recovery, or an empty database on new hosts no longer becomes ``latest``, and displaces no point.
  - restore - after ``docker compose down``, the question names the present data, and that becomes a point.
  - recover - brings configuration that was edited after the last deployment.
