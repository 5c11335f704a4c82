---
# Tries moves, ports, shared networks and a failover on the hosts in ringfleet_target, by default all. Leaves nothing behind.
# See docs/install.md#test-the-hosts-with-a-drill.
- name: Check the variables and find a member that answers
  hosts: "{{ ringfleet_hosts | default('ringfleet') }}"
  gather_facts: false
  any_errors_fatal: true
  vars:
    fleet_playbook: drill
  tasks:
    - name: Check the variables
      ansible.builtin.import_role:
        name: ringfleet.core.fleet

    - name: Find a member that answers
      ansible.builtin.import_role:
        name: ringfleet.core.fleet
        tasks_from: speaker

- name: Run the drill
  hosts: "{{ ringfleet_hosts | default('ringfleet') }}"
  gather_facts: false
  tasks:
    - name: Run the drill
      ansible.builtin.include_role:
        name: ringfleet.core.maintenance
        tasks_from: drill
      vars:
        maintenance_drilled: "{{ fleet_targets }}"
      when: inventory_hostname == fleet_speaker
