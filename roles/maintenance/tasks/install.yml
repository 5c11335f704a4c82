---
- name: Install, and restart what has changed
  ansible.builtin.include_role:
    name: ringfleet.core.member
    tasks_from: "{{ maintenance_part }}"
