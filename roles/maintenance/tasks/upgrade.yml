---
# Restarts the services of one host for the playbooks upgrade and rotate, in a play with serial 1 that ends with the first failure.
- name: Check that the fleet can do without this host
  ringfleet.core.fleet_health:
    timeout: "{{ maintenance_before }}"
    host: "{{ inventory_hostname }}"
  delegate_to: "{{ maintenance_witness }}"

- name: Show what would be done
  ansible.builtin.include_tasks: "{{ maintenance_install }}"
  when: ansible_check_mode

- name: Upgrade
  when: not ansible_check_mode
  block:
    # The ring node restarts first. A restart of the watcher ends the maintenance.
    - name: Start the maintenance, so that no other host restarts meanwhile
      ansible.builtin.command:
        cmd: "{{ maintenance_command }} away --for {{ maintenance_upgrade_timeout }}"
      changed_when: false

    - name: Check for other runs
      ansible.builtin.include_tasks: alone.yml

    - name: Install
      ansible.builtin.include_tasks: "{{ maintenance_install }}"
  always:
    # Otherwise a real failure would be ignored until the maintenance ends.
    - name: End the maintenance
      ansible.builtin.command:
        cmd: "{{ maintenance_command }} back"
      register: maintenance_ended
      changed_when: false
      failed_when: false

    # Without a watcher, the guard stops the exclusive applications, so they must fail over.
    - name: End the maintenance through another host
      ansible.builtin.command:
        cmd: "{{ maintenance_command }} back {{ inventory_hostname | quote }}"
      delegate_to: "{{ maintenance_witness }}"
      when: maintenance_ended.rc | default(1) != 0
      changed_when: false

- name: Wait until the fleet is healthy
  ringfleet.core.fleet_health:
    timeout: "{{ maintenance_after }}"
  delegate_to: "{{ maintenance_witness }}"
  when: not ansible_check_mode
