---
release_summary: The fleet's keys can be changed, and restore points can be protected from root on a host.
minor_changes:
  - The playbook ``rotate`` changes all keys, with the same or a new secret, while applications keep running. See docs/security.md.
  - With ``append_only``, the fleet tests every day whether the server refuses to delete, and reports ``offsite-unprotected`` if not.
  - The playbook ``prune`` removes expired points from an append-only repository, from a machine outside the fleet. See docs/backup.md.
