---
# Template "recover": after the loss of all hosts, once "join" has made new ones. No limit.
# AWX offers a file as a playbook by the short word import_playbook alone.
- name: Bring the applications back from their restore points
  import_playbook: ringfleet.core.recover # noqa: fqcn[action-core]
