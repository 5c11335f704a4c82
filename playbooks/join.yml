---
# Makes Docker hosts members of the fleet. A host that fails does not stop the others. See docs/join.md.
- name: Check the variables of the fleet
  hosts: "{{ ringfleet_hosts | default('ringfleet') }}"
  gather_facts: false
  any_errors_fatal: true
  vars:
    fleet_installs: true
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
