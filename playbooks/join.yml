---
# Makes Docker hosts members of the fleet. A host that fails does not stop the others. See docs/install.md#create-or-extend-the-fleet.
- name: Check the variables of the fleet
  hosts: "{{ ringfleet_hosts | default('ringfleet') }}"
  gather_facts: false
  any_errors_fatal: true
  vars:
    fleet_installs: true
    # Both run in one command after the loss of all hosts, and so get the same extra variables.
    fleet_next_playbook: recover
  roles:
    - role: ringfleet.core.fleet

- name: Join the fleet
  hosts: "{{ ringfleet_hosts | default('ringfleet') }}"
  gather_facts: false
  vars_files:
    - fleet/roles.yml
  tasks:
    - name: Determine the addresses of the members
      ansible.builtin.import_role:
        name: ringfleet.core.fleet
        tasks_from: addresses

    - name: Join
      ansible.builtin.import_role:
        name: ringfleet.core.member

- name: Try the new hosts
  hosts: "{{ ringfleet_hosts | default('ringfleet') }}"
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Run a drill
      ansible.builtin.include_role:
        name: ringfleet.core.maintenance
        tasks_from: drill
      vars:
        fleet_changed: "{{ ansible_play_hosts | map('extract', hostvars) | selectattr('member_changed', 'defined') | selectattr('member_changed') }}"
        # A new host also changes the configuration of the others.
        maintenance_drilled: "{{ (fleet_changed | selectattr('member_is_new') | list or fleet_changed) | map(attribute='inventory_hostname') }}"
      when:
        - ringfleet_drill | default(true) | bool
        - not ansible_check_mode
        - inventory_hostname == maintenance_drilled | first | default('')

- name: Show the status of the fleet
  hosts: "{{ ringfleet_hosts | default('ringfleet') }}"
  gather_facts: false
  tasks:
    - name: Get the status of the fleet
      ansible.builtin.command:
        cmd: /usr/local/bin/ringfleet status --wait 20s
      register: fleet_status
      run_once: true
      changed_when: false
      # Problems are shown below. They do not mean that the hosts have not joined.
      failed_when: false
      when: not ansible_check_mode

    - name: Show the status of the fleet
      ansible.builtin.debug:
        msg: "{{ fleet_status.stdout_lines }}"
      run_once: true
      when: not ansible_check_mode
