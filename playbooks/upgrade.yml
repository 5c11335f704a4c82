---
# Upgrades the hosts in ringfleet_target, by default all members, to the version of this collection. See docs/operate.md#upgrade.
- name: Check the variables and find a member that answers
  hosts: "{{ ringfleet_hosts | default('ringfleet') }}"
  gather_facts: false
  any_errors_fatal: true
  vars_files:
    - fleet/roles.yml
  vars:
    fleet_playbook: upgrade
    fleet_installs: true
  tasks:
    - name: Check the variables
      ansible.builtin.import_role:
        name: ringfleet.core.fleet

    - name: Wait for what an interrupted run has begun
      ringfleet.core.upgrade_step:
        step: settle
      # The plan names the members that do not answer. Other machines of the inventory may lack Python or sudo.
      ignore_unreachable: true
      ignore_errors: true  # noqa: ignore-errors

    - name: Find a member that answers
      ansible.builtin.import_role:
        name: ringfleet.core.fleet
        tasks_from: speaker

    - name: Plan the upgrade
      ansible.builtin.include_role:
        name: ringfleet.core.maintenance
        tasks_from: plan

    - name: Check the names of the hosts
      ansible.builtin.include_role:
        name: ringfleet.core.member
        tasks_from: identity
      # The role checks each host again before it changes that host.
      when: fleet_answer.observer is defined

    - name: Show what the surroundings of the applications will hold back
      ansible.builtin.include_role:
        name: ringfleet.core.maintenance
        tasks_from: surroundings
      when:
        - ansible_check_mode
        - inventory_hostname in fleet_members
        - maintenance_upgrade.has_applications

    - name: Check that no client is cut off
      ansible.builtin.include_role:
        name: ringfleet.core.maintenance
        tasks_from: clients
      when:
        - inventory_hostname in fleet_members
        - maintenance_upgrade.may_cut_clients

- name: Switch to the new program
  hosts: "{{ ringfleet_hosts | default('ringfleet') }}"
  gather_facts: false
  any_errors_fatal: true
  vars_files:
    - fleet/roles.yml
  vars: &members
    fleet_playbook: upgrade
    # The addresses come from the fleet, because the other hosts are not part of this play. The first hosts of the inventory are the seeds.
    member_hosts: "{{ dict(upgrade_names | zip(upgrade_names | map('extract', fleet_members))) }}"
    upgrade_names: >-
      {{ groups[ringfleet_hosts | default('ringfleet')] | select('in', fleet_members) | list
         + fleet_members.keys() | difference(groups[ringfleet_hosts | default('ringfleet')]) }}
  tasks:
    - &selected
      name: Leave out the hosts that are not selected
      ansible.builtin.meta: end_host
      when: inventory_hostname not in maintenance_hosts

    - name: Install, try, switch and migrate
      ansible.builtin.include_role:
        name: ringfleet.core.maintenance
        tasks_from: switch

- name: Restart the other services, on one host after the other
  hosts: "{{ ringfleet_hosts | default('ringfleet') }}"
  gather_facts: false
  serial: 1
  any_errors_fatal: true
  max_fail_percentage: 0
  vars_files:
    - fleet/roles.yml
  vars: *members
  tasks:
    - *selected

    - name: Restart what has changed
      ansible.builtin.include_role:
        name: ringfleet.core.maintenance
        # Smaller fleets never can do without a ring node.
        tasks_from: "{{ 'upgrade' if member_installed.outdated and fleet_members | length > 2 else 'install' }}"
      vars:
        maintenance_part: start
        # Only until the ring node has stopped, which other runs see too. The run after an interrupted one waits for so long.
        maintenance_upgrade_timeout: 60

- name: Try the hosts that have changed
  hosts: "{{ ringfleet_hosts | default('ringfleet') }}"
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - *selected

    - name: Wait until the logs of databases have caught up
      ringfleet.core.upgrade_step:
        step: streams
      when: not ansible_check_mode

    - name: Run a drill, which only warns
      ansible.builtin.include_role:
        name: ringfleet.core.maintenance
        tasks_from: drill
      vars:
        maintenance_drilled: >-
          {{ ansible_play_hosts | map('extract', hostvars) | selectattr('member_changed', 'defined') | selectattr('member_changed')
             | map(attribute='inventory_hostname') }}
        maintenance_drill_fails: false
      when:
        - ringfleet_drill | default(true) | bool
        - not ansible_check_mode
        - inventory_hostname == maintenance_drilled | first | default('')
