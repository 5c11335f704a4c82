---
# Reboots the hosts in ringfleet_target, by default all members, one after the other. See docs/operate.md#reboot-all-hosts.
- name: Check the variables and find a member that answers
  hosts: "{{ ringfleet_hosts | default('ringfleet') }}"
  gather_facts: false
  any_errors_fatal: true
  vars:
    fleet_playbook: reboot
  tasks:
    - name: Check the variables
      ansible.builtin.import_role:
        name: ringfleet.core.fleet

    - name: Find a member that answers
      ansible.builtin.import_role:
        name: ringfleet.core.fleet
        tasks_from: speaker

    - name: Select the hosts to reboot
      ansible.builtin.include_role:
        name: ringfleet.core.maintenance

- name: Reboot one host after the other
  hosts: "{{ ringfleet_hosts | default('ringfleet') }}"
  gather_facts: false
  serial: 1
  any_errors_fatal: true
  max_fail_percentage: 0
  tasks:
    - name: Reboot the host
      ansible.builtin.include_role:
        name: ringfleet.core.maintenance
        tasks_from: reboot
      when: inventory_hostname in maintenance_hosts
