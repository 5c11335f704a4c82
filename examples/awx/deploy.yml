---
# Template "deploy": surveys/deploy.json. AWX has no Docker, so give the projects "build: host", archives or a registry.
# AWX offers a file as a playbook by the short word import_playbook alone.
- name: Deploy the projects of this repository
  import_playbook: ringfleet.core.deploy # noqa: fqcn[action-core]
  vars:
    # The inventory of a job is not in the repository.
    ringfleet_sources: .
