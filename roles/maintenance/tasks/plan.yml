---
# Sets maintenance_upgrade and maintenance_hosts, or refuses.
- name: List the applications
  ringfleet.core.workload_info:
  register: maintenance_listed
  # They only serve to explain a refusal.
  failed_when: false
  when: inventory_hostname == fleet_speaker

- name: Plan the upgrade
  ansible.builtin.set_fact:
    maintenance_upgrade: >-
      {{ dict(maintenance_run | zip(maintenance_run | map('extract', hostvars, 'fleet_answer')))
         | ringfleet.core.upgrade_plan(speaker=fleet_speaker, targets=fleet_targets,
                                       workloads=hostvars[fleet_speaker].maintenance_listed.workloads | default([])) }}
  run_once: true
  vars:
    maintenance_run: "{{ maintenance_group | intersect(ansible_play_hosts) }}"

- name: Close an open upgrade, so that the applications of a lost host fail over
  ansible.builtin.include_tasks: close.yml
  vars:
    maintenance_goes_back: "{{ maintenance_upgrade.migrates }}"
  when:
    - maintenance_upgrade.down | length > 0
    - inventory_hostname in fleet_members
    - not fleet_answer.unreachable | default(false)

- name: Refuse the upgrade
  ansible.builtin.fail:
    msg: >-
      {{ (maintenance_still_open or 'The upgrade that was open is closed, and failovers work again.') if maintenance_was_open
         else 'Nothing was changed.' }}
      {{ maintenance_upgrade.refusals | join(' ') }}
  run_once: true
  when: maintenance_upgrade.refusals | length > 0
  vars:
    maintenance_all: "{{ ansible_play_hosts | map('extract', hostvars) }}"
    maintenance_was_open: >-
      {{ not ansible_check_mode and (maintenance_all | map(attribute='maintenance_resumed.changed', default=false) is any
         or maintenance_upgrade.down | length > 0 and maintenance_upgrade.standing_by | length > 0) }}
    maintenance_expected: "{{ (fleet_members if maintenance_upgrade.migrates else [fleet_speaker]) | difference(maintenance_upgrade.down) }}"

- name: Select the hosts
  ansible.builtin.import_tasks: hosts.yml
