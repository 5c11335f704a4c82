---
# Template "drill": surveys/drill.json. No limit: the survey names the hosts.
# AWX offers a file as a playbook by the short word import_playbook alone.
- name: Try moves, ports and a failover
  import_playbook: ringfleet.core.drill # noqa: fqcn[action-core]
