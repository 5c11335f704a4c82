---
minor_changes:
  - Labels - values work as people write them, such as ``"true"`` with the quotes that a YAML list keeps, ``15 min``, ``1h30m`` or ``Start_First``.
  - Placement labels - ``container=web-*`` means the same as ``workload=web-*``, unless the host has a fact of this name.
  - Settings - numbers may have quotes, and times may have units, such as ``2 min``.
  - Labels - one with another separator than a dot, such as ``ringfleet_managed``, is reported.
  - Modules and playbooks - options and variables that take seconds also take durations such as ``15min``. The filter ``seconds`` converts them.
