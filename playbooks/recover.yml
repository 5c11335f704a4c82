---
# Brings back the applications that have restore points and that no host of the fleet has. See docs/recover.md.
- name: Check the variables and find a member that answers
  hosts: "{{ ringfleet_hosts | default('ringfleet') }}"
  gather_facts: false
  any_errors_fatal: true
  vars:
    fleet_playbook: recover
  tasks:
    - name: Check the variables
      ansible.builtin.import_role:
        name: ringfleet.core.fleet

    - name: Find a member that answers
      ansible.builtin.import_role:
        name: ringfleet.core.fleet
        tasks_from: speaker

- name: Bring the applications back
  hosts: "{{ ringfleet_hosts | default('ringfleet') }}"
  gather_facts: false
  tasks:
    - name: Bring the applications back
      ansible.builtin.include_role:
        name: ringfleet.core.maintenance
        tasks_from: recover
      when: inventory_hostname == fleet_speaker
