---
minor_changes:
  - "``ringfleet why`` begins with whether the application runs, where and why. Scores, ids and the epoch come with ``-o wide``."
  - "``ringfleet --help`` groups the commands by task."
  - "``ringfleet undrain HOST`` ends a drain, and ``ringfleet unpause`` a pause. ``resume`` still does both."
  - "``ringfleet history`` lists a copy once, and calls periodic points ``automatic``. Its JSON is unchanged."
bugfixes:
  - "After ``docker compose down -v``, ``status`` reports the lost data once, and names the restore."
  - "``ringfleet copies`` shows the true age of a copy after a restore, and why a copy is not usable."
  - "A copy that exceeds ``standby_pause_s`` names that setting. One that a deployment interrupts is no problem."
  - "A container that was only unhealthy, paused or slow to start is not reported as crashing, and a crash has its true exit code."
  - "recover - the message of a failure lists the result of every application."
