---
# Template "prune": no survey. It needs restic, and a path for its records that AWX exposes to jobs; see docs/backup.md.
# AWX offers a file as a playbook by the short word import_playbook alone.
- name: Remove expired restore points from an append-only repository
  import_playbook: ringfleet.core.prune # noqa: fqcn[action-core]
