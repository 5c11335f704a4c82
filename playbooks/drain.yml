---
# Moves all managed containers off the hosts in ringfleet_target, one host after the other. See docs/operate.md#drain-a-host.
- name: Check the variables and find a member that answers
  hosts: "{{ ringfleet_hosts | default('ringfleet') }}"
  gather_facts: false
  any_errors_fatal: true
  vars:
    fleet_playbook: drain
  tasks:
    - name: Check the variables
      ansible.builtin.import_role:
        name: ringfleet.core.fleet

    - name: Find a member that answers
      ansible.builtin.import_role:
        name: ringfleet.core.fleet
        tasks_from: speaker

- name: Drain the hosts
  hosts: "{{ ringfleet_hosts | default('ringfleet') }}"
  gather_facts: false
  tasks:
    - name: Drain one host after the other
      ansible.builtin.include_role:
        name: ringfleet.core.leave
        tasks_from: drain
      when: inventory_hostname == fleet_speaker
