---
- name: Read the restore points
  ringfleet.core.history_info:
  register: maintenance_history

- name: Stop if there are none
  ansible.builtin.fail:
    msg: >-
      No restore points were found. Use the former ringfleet_secret, ringfleet_ring and ringfleet_offsite, and run the playbook join first.
      {{ maintenance_history.silent.items() | map('join', ': ') | join('; ') }}
  when: maintenance_history.applications | length == 0

- name: Choose the applications
  ansible.builtin.set_fact:
    maintenance_wanted: "{{ (maintenance_named.split(',') if maintenance_named is string else maintenance_named) | map('trim') | select | list }}"
    maintenance_absent: "{{ maintenance_history.applications | rejectattr('exists') | map(attribute='name') | list }}"
  vars:
    maintenance_named: >-
      {{ ringfleet_applications
         | default(maintenance_history.applications | selectattr('can_be_restored') | rejectattr('is_removed') | map(attribute='name') | list, true) }}

- name: Name those that do not come back
  ansible.builtin.debug:
    msg: >-
      Not restored, because they were not named, had been removed, or have data without the label ringfleet.standby:
      {{ maintenance_absent | difference(maintenance_wanted) | sort | join(', ') }}
  when: maintenance_absent | difference(maintenance_wanted) | length > 0

# One that fails does not keep the others down.
- name: Restore each application
  ringfleet.core.restore:
    name: "{{ item }}"
    to: "{{ ringfleet_to | default('latest', true) }}"
    if_absent: true
  loop: "{{ maintenance_wanted }}"
