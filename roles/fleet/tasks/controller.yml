---
# This task must also work with an ansible-core that is too old for all others.
- name: Check the machine that runs Ansible
  ansible.builtin.fail:
    msg: "Nothing was changed on any host. {{ fleet_lacking | join('. ') }}"
  run_once: true
  when: fleet_lacking | length > 0
  vars:
    fleet_lacking: >-
      {{ fleet_installs | default(false) | ringfleet.core.controller_problems(
           wheels=member_wheels | default(ringfleet_wheels | default(''), true), cache=member_cache | default(ringfleet_cache | default(''), true)) }}
