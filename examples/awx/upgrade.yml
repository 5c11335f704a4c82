---
# Template "upgrade": surveys/upgrade.json. No limit: the survey names the hosts.
# AWX offers a file as a playbook by the short word import_playbook alone.
- name: Bring members to the version of this collection
  import_playbook: ringfleet.core.upgrade # noqa: fqcn[action-core]
