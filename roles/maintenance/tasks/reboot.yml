---
# One host, in a play with serial 1 that ends with the first failure.
- name: Check that the fleet can do without this host
  ringfleet.core.fleet_health:
    timeout: "{{ maintenance_before }}"
    host: "{{ inventory_hostname }}"
  delegate_to: "{{ maintenance_witness }}"

- name: Show what would be done
  ansible.builtin.debug:
    msg: "{{ inventory_hostname }} would be {{ 'drained and ' if ringfleet_drain | default(false) | bool else '' }}rebooted"
  changed_when: true
  when: ansible_check_mode

- name: Reboot
  when: not ansible_check_mode
  block:
    - name: Remember how many replicas are healthy
      ringfleet.core.workload_info:
      register: maintenance_workloads
      delegate_to: "{{ maintenance_witness }}"

    - name: Drain the host
      ringfleet.core.drain:
        host: "{{ inventory_hostname }}"
      delegate_to: "{{ maintenance_witness }}"
      when: ringfleet_drain | default(false) | bool

    - name: Remember the current boot
      ansible.builtin.slurp:
        path: "{{ maintenance_boot_file }}"
      register: maintenance_boot

    - name: Start the maintenance, which prevents failover
      ansible.builtin.command:
        cmd: "{{ maintenance_command }} away --for {{ maintenance_reboot_timeout | int + 300 }}"
      changed_when: true

    - name: Restart
      block:
        - name: Check for other runs
          ansible.builtin.include_tasks: alone.yml

        - name: Restart the host
          ansible.builtin.include_tasks: "{{ maintenance_restart }}"
      rescue:
        - name: Remember the error
          ansible.builtin.set_fact:
            maintenance_error: "{{ ansible_failed_result.msg | default('no message') }}"

        - name: Check whether the host has rebooted
          ansible.builtin.slurp:
            path: "{{ maintenance_boot_file }}"
          register: maintenance_boot_now

        # Otherwise a real failure would be ignored until the maintenance ends.
        - name: End the maintenance
          ansible.builtin.command:
            cmd: "{{ maintenance_command }} back"
          changed_when: true
          when: maintenance_boot_now.content == maintenance_boot.content

        - name: Report the error
          ansible.builtin.fail:
            msg: >-
              {{ inventory_hostname }} {{ 'was not rebooted, and its maintenance has ended' if maintenance_boot_now.content == maintenance_boot.content
              else 'was rebooted, but then failed' }}: {{ maintenance_error }}. The remaining hosts are not rebooted.{{
              ' The host is still drained. The playbook ringfleet.core.join makes it a full member again.' if ringfleet_drain | default(false) | bool else '' }}

    - name: Wait until the host is a full member again
      ansible.builtin.command:
        cmd: "{{ maintenance_command }} --json join"
      register: maintenance_joined
      until: maintenance_joined.rc == 0
      retries: "{{ maintenance_reboot_timeout | int }}"
      delay: 1
      changed_when: (maintenance_joined.stdout | from_json).changed

    - name: Wait until the fleet is healthy
      ringfleet.core.fleet_health:
        timeout: "{{ maintenance_reboot_timeout }}"
        replicas: >-
          {{ (maintenance_workloads.replicas | default({})).values() | list | items2dict(key_name='name', value_name='healthy')
             | dict2items(key_name='name', value_name='healthy') }}
      delegate_to: "{{ maintenance_witness }}"
