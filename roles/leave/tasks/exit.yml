---
# Runs on the member that answers for the fleet.
- name: Refuse to continue if the host cannot be removed in this run
  ansible.builtin.fail:
    msg: "Nothing was changed. {{ leave_problem }}"
  when: leave_problem != ''
  vars:
    leave_host: "{{ fleet_targets[0] }}"
    leave_dead: "{{ ringfleet_dead | default(false) | bool }}"
    leave_several: >-
      {{ 'Only one host can leave at a time, but ringfleet_target has ' ~ fleet_targets | join(', ') if fleet_targets | length != 1 else '' }}
    leave_alone: "{{ 'No other member than ' ~ leave_host ~ ' answers, and a host cannot remove itself' if fleet_speaker in fleet_targets else '' }}"
    leave_outside: >-
      {{ leave_host ~ ' is not part of this run, so its services could not be stopped. Run this without --limit. If the host never returns, set ringfleet_dead'
         if leave_host not in ansible_play_hosts_all else '' }}
    leave_unreachable: >-
      {{ leave_host ~ ' cannot be reached, so its services could not be stopped. If the host never returns, set ringfleet_dead'
         if (hostvars[leave_host].fleet_answer | default({})).unreachable | default(false) else '' }}
    leave_problem: "{{ leave_several or leave_alone or ('' if leave_dead else leave_outside or leave_unreachable) }}"

- name: Check whether the host can leave
  ringfleet.core.leave:
    host: "{{ fleet_targets[0] }}"
    dead: "{{ ringfleet_dead | default(false) | bool }}"
    abandon: "{{ ringfleet_abandon | default(false) | bool }}"
    disarm: "{{ ringfleet_disarm | default(false) | bool }}"
  check_mode: true
  register: leave_check
  changed_when: false

- name: Drain the host
  ansible.builtin.include_tasks: drain.yml
  when: not leave_check.drained

# Another host may have failed during the drain.
- name: Check again whether the host can leave, and wait until others have its restore points
  ringfleet.core.leave:
    host: "{{ fleet_targets[0] }}"
    dead: "{{ ringfleet_dead | default(false) | bool }}"
    abandon: "{{ ringfleet_abandon | default(false) | bool }}"
    disarm: "{{ ringfleet_disarm | default(false) | bool }}"
  check_mode: true
  register: leave_final_check
  changed_when: false
  when: not ansible_check_mode
  until: leave_final_check.waits_for | default('') == '' or leave_final_check.attempts | default(0) >= 120
  retries: 121
  delay: 15

- name: Stop if the host would take restore points or logs with it
  ansible.builtin.fail:
    msg: >-
      {{ fleet_targets[0] }} still has {{ leave_final_check.waits_for }}. Its ring node was not removed. Other hosts copy them;
      "ringfleet status" shows what hinders that. Run this again, or give them up with ringfleet_abandon.
  when: leave_final_check.waits_for | default('') != ''

- name: Stop if the host was used again in the meantime
  ansible.builtin.fail:
    msg: "{{ fleet_targets[0] }} is {{ leave_final_check.state }} and no longer drained. Its ring node was not removed. Run this again."
  when: not ansible_check_mode and not leave_final_check.drained

- name: Remove its ring node
  ansible.builtin.include_tasks: "{{ leave_remove_node }}"
  when:
    - not ansible_check_mode
    - leave_check.state != 'left'

- name: Mark the host as left
  ringfleet.core.leave:
    host: "{{ fleet_targets[0] }}"
    dead: "{{ ringfleet_dead | default(false) | bool }}"
    abandon: "{{ ringfleet_abandon | default(false) | bool }}"
    disarm: "{{ ringfleet_disarm | default(false) | bool }}"
  register: leave_marked
  # It may have stored another restore point while its ring node was removed. The others copy that too.
  until: ansible_check_mode or leave_marked.kind | default('') != 'ExitRefused'
  retries: 24
  delay: 5

# Also if an earlier run has marked it, which may have been interrupted.
- name: Take its access to the ring
  ansible.builtin.include_tasks: "{{ leave_expel }}"
  when: not ansible_check_mode

- name: Advise new keys
  ansible.builtin.debug:
    msg: >-
      The disk of {{ fleet_targets[0] }} still has the keys of the fleet's configuration and restore points. If somebody else may get it, raise
      ringfleet_key_generation and run the playbook ringfleet.core.rotate. See docs/security.md.
  when: ringfleet_dead | default(false) | bool
