---
# Also asks members that are not part of this run. In a new fleet, none answers.
- name: Ask a member for the hosts of the fleet
  ringfleet.core.host_info:
  delegate_to: "{{ item }}"
  loop: "{{ (ansible_play_batch + member_hosts.keys() | list) | unique | select('in', member_hosts) | select('in', groups.all) }}"
  loop_control:
    break_when: member_asked.observer | default('') == item
  register: member_asked
  run_once: true
  failed_when: false
  ignore_unreachable: true
  # With run_once, the error of a member that is down would end the run.
  ignore_errors: true  # noqa: ignore-errors

- name: Check that the machine would be a member only once
  ringfleet.core.identity_check:
    name: "{{ inventory_hostname }}"
    inventory: "{{ member_hosts }}"
    hosts: "{{ member_known }}"
    guard_port: "{{ member_guard_port }}"
  register: member_identity

# On all hosts, because the others would take the machine into their configuration.
- name: Refuse renamed hosts and clones
  ansible.builtin.fail:
    msg: "Nothing was changed. {{ member_refusals | join(' ') }}"
  when: member_refusals | length > 0
  vars:
    member_refusals: >-
      {{ ansible_play_batch | map('extract', hostvars) | selectattr('member_identity.refusal', 'defined')
         | map(attribute='member_identity.refusal') | select | list }}
