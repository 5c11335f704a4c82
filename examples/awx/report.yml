---
# Template "report": surveys/report.json, and a schedule. Its file has to lie in a path that AWX exposes to jobs; see docs/automate.md#awx.
# AWX offers a file as a playbook by the short word import_playbook alone.
- name: Write one page about the fleet
  import_playbook: ringfleet.core.report # noqa: fqcn[action-core]
