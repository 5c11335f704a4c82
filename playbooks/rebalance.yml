---
# Balances the load across the hosts with a few moves per run. See docs/placement.md#use-a-new-or-empty-host.
- name: Check the variables and find a member that answers
  hosts: "{{ ringfleet_hosts | default('ringfleet') }}"
  gather_facts: false
  any_errors_fatal: true
  vars:
    fleet_playbook: rebalance
  tasks:
    - name: Check the variables
      ansible.builtin.import_role:
        name: ringfleet.core.fleet

    - name: Find a member that answers
      ansible.builtin.import_role:
        name: ringfleet.core.fleet
        tasks_from: speaker

- name: Balance the load
  hosts: "{{ ringfleet_hosts | default('ringfleet') }}"
  gather_facts: false
  tasks:
    - name: Run the planned moves
      ansible.builtin.include_role:
        name: ringfleet.core.maintenance
        tasks_from: rebalance
      when: inventory_hostname == fleet_speaker
