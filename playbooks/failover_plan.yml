---
# Shows what would happen if a host failed now, and fails if the fleet cannot tolerate it. Changes nothing.
# See docs/failures.md#check-before-it-happens.
- name: Check the variables and find a member that answers
  hosts: "{{ ringfleet_hosts | default('ringfleet') }}"
  gather_facts: false
  any_errors_fatal: true
  vars:
    fleet_playbook: failover_plan
  tasks:
    - name: Check the variables
      ansible.builtin.import_role:
        name: ringfleet.core.fleet

    - name: Find a member that answers
      ansible.builtin.import_role:
        name: ringfleet.core.fleet
        tasks_from: speaker

- name: Plan the failover of each host
  hosts: "{{ ringfleet_hosts | default('ringfleet') }}"
  gather_facts: false
  tasks:
    - name: Plan the failovers
      ansible.builtin.include_role:
        name: ringfleet.core.maintenance
        tasks_from: failover_plan
      when: inventory_hostname == fleet_speaker
