---
# Changes all keys of the fleet to those of ringfleet_key_generation. See docs/security.md#change-the-keys.
- name: Check the variables and the hosts, and begin
  hosts: "{{ ringfleet_hosts | default('ringfleet') }}"
  gather_facts: false
  any_errors_fatal: true
  vars_files: &variables
    - fleet/roles.yml
  vars:
    fleet_playbook: rotate
    fleet_installs: true
  tasks:
    - name: Check the variables
      ansible.builtin.import_role:
        name: ringfleet.core.fleet

    - name: Find a member that answers
      ansible.builtin.import_role:
        name: ringfleet.core.fleet
        tasks_from: speaker

    - name: Check and begin the rotation
      ansible.builtin.include_role:
        name: ringfleet.core.rotate

- name: Let each host accept the new keys
  hosts: "{{ ringfleet_hosts | default('ringfleet') }}"
  gather_facts: false
  serial: 1
  any_errors_fatal: true
  vars_files: *variables
  tasks:
    - name: Take the step trust
      ansible.builtin.include_role:
        name: ringfleet.core.rotate
        tasks_from: step
      vars:
        rotate_step: trust
      when: inventory_hostname in fleet_members and 'trust' in rotate_steps

- name: Let each host use the new keys
  hosts: "{{ ringfleet_hosts | default('ringfleet') }}"
  gather_facts: false
  serial: 1
  any_errors_fatal: true
  vars_files: *variables
  tasks:
    - name: Take the step switch
      ansible.builtin.include_role:
        name: ringfleet.core.rotate
        tasks_from: step
      vars:
        rotate_step: switch
      when: inventory_hostname in fleet_members and 'switch' in rotate_steps

- name: Seal the rows with the new key
  hosts: "{{ ringfleet_hosts | default('ringfleet') }}"
  gather_facts: false
  any_errors_fatal: true
  vars_files: *variables
  tasks:
    - name: Take the step seal
      ansible.builtin.include_role:
        name: ringfleet.core.rotate
        tasks_from: step
      vars:
        rotate_step: seal
      when: inventory_hostname == rotate_leader and 'seal' in rotate_steps

- name: Let each host refuse the former keys
  hosts: "{{ ringfleet_hosts | default('ringfleet') }}"
  gather_facts: false
  serial: 1
  any_errors_fatal: true
  vars_files: *variables
  tasks:
    - name: Take the step retire
      ansible.builtin.include_role:
        name: ringfleet.core.rotate
        tasks_from: step
      vars:
        rotate_step: retire
      when: inventory_hostname in fleet_members and 'retire' in rotate_steps

- name: Copy the restore points outside
  hosts: "{{ ringfleet_hosts | default('ringfleet') }}"
  gather_facts: false
  any_errors_fatal: true
  vars_files: *variables
  tasks:
    - name: Take the step copy
      ansible.builtin.include_role:
        name: ringfleet.core.rotate
        tasks_from: step
      vars:
        rotate_step: copy
      when: inventory_hostname == rotate_leader and 'copy' in rotate_steps

- name: Report on the rotation
  hosts: "{{ ringfleet_hosts | default('ringfleet') }}"
  gather_facts: false
  any_errors_fatal: true
  vars_files: *variables
  tasks:
    - name: List what only a person can change
      ansible.builtin.include_role:
        name: ringfleet.core.rotate
        tasks_from: report
      when: inventory_hostname == rotate_leader and not ansible_check_mode
