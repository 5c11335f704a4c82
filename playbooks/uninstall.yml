---
# Removes ringfleet from all hosts in one run. The containers keep running. See docs/install.md#uninstall.
- name: Check the variables and the confirmation
  hosts: "{{ ringfleet_hosts | default('ringfleet') }}"
  gather_facts: false
  any_errors_fatal: true
  vars_files:
    - fleet/roles.yml
  roles:
    - role: ringfleet.core.fleet
    - role: ringfleet.core.uninstall

- name: Stop the fleet
  hosts: "{{ ringfleet_hosts | default('ringfleet') }}"
  gather_facts: false
  any_errors_fatal: true
  vars_files:
    - fleet/roles.yml
  tasks:
    - name: Determine the addresses of the members
      ansible.builtin.import_role:
        name: ringfleet.core.fleet
        tasks_from: addresses

    - name: Find the services
      ansible.builtin.import_role:
        name: ringfleet.core.uninstall
        tasks_from: services

    - name: Release all containers
      ansible.builtin.include_role:
        name: ringfleet.core.uninstall
        tasks_from: release
      when: inventory_hostname == uninstall_watcher

    - name: Warn if no container can be released
      ansible.builtin.import_role:
        name: ringfleet.core.uninstall
        tasks_from: unreleased

    - name: Stop the watchers and guards
      ansible.builtin.import_role:
        name: ringfleet.core.uninstall
        tasks_from: stop

    - name: Delete the tables of the fleet
      ansible.builtin.include_role:
        name: ringfleet.core.member
        tasks_from: delete_tables
      when: inventory_hostname == uninstall_node and not ansible_check_mode

- name: Remove ringfleet
  hosts: "{{ ringfleet_hosts | default('ringfleet') }}"
  gather_facts: false
  vars_files:
    - fleet/roles.yml
  tasks:
    - name: Remove ringfleet from the host
      ansible.builtin.import_role:
        name: ringfleet.core.uninstall
        tasks_from: remove
