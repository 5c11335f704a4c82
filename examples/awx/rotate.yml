---
# Template "rotate": no survey and no limit. The generation belongs into the inventory; see docs/security.md.
# AWX offers a file as a playbook by the short word import_playbook alone.
- name: Change the keys of the fleet
  import_playbook: ringfleet.core.rotate # noqa: fqcn[action-core]
