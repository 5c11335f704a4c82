---
- name: Read what the former keys have opened
  ansible.builtin.include_role:
    name: ringfleet.core.member
    tasks_from: rotation
  vars:
    member_command: report

- name: List what only a person can change
  ansible.builtin.debug:
    msg: "{{ lookup('ansible.builtin.template', 'report.j2').splitlines() }}"
