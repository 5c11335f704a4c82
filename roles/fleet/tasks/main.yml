---
- name: Check the controller
  ansible.builtin.import_tasks: controller.yml

- name: Check the variables
  ansible.builtin.import_tasks: variables.yml
