minor_changes:
  - "``ringfleet history`` and the page tell versions with the same image names apart. ``history_info`` returns that as ``version_label``."
bugfixes:
  - Right after the first deployment of an application, ``ringfleet status --wait`` reported that all is well without knowing it. It now waits (``adoption-under-way``).
  - After a move, ``ringfleet backup`` said that the point is missing on the application's own host.
  - "``ringfleet page`` names the address of the host in its SSH command."
