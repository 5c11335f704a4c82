---
# All hosts of the play run these steps together. A host that fails does not stop the others.
- name: Check and install
  ansible.builtin.import_tasks: prepare.yml

- name: Start
  ansible.builtin.import_tasks: start.yml
