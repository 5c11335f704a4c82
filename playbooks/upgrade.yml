---
# Upgrades the hosts in ringfleet_target, by default all members, to the version of this collection, one after the other. See docs/operate.md#upgrade.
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

    - name: Find a member that answers
      ansible.builtin.import_role:
        name: ringfleet.core.fleet
        tasks_from: speaker

    - name: Check the names of the hosts
      ansible.builtin.include_role:
        name: ringfleet.core.member
        tasks_from: identity
      # Other machines of the inventory may lack Python or sudo. The role checks each host again before it changes that host.
      when: fleet_answer.observer is defined

    - name: Select the hosts to upgrade
      ansible.builtin.include_role:
        name: ringfleet.core.maintenance

    - name: Compare the versions
      ansible.builtin.include_role:
        name: ringfleet.core.maintenance
        tasks_from: versions
      when: inventory_hostname == fleet_speaker

    - name: Show what the surroundings of the applications will hold back
      ansible.builtin.include_role:
        name: ringfleet.core.maintenance
        tasks_from: surroundings
      when:
        - ansible_check_mode
        - inventory_hostname in fleet_members
        - not fleet_answer.unreachable | default(false)
        - not hostvars[fleet_speaker].maintenance_together

    - name: Check that no client is cut off
      ansible.builtin.include_role:
        name: ringfleet.core.maintenance
        tasks_from: clients
      when:
        - inventory_hostname in fleet_members
        - fleet_answer.hosts is defined
        - not hostvars[fleet_speaker].maintenance_together
        # A watcher that needs the tunnel shows this field for all hosts.
        - upgrade_seen | selectattr('load', 'defined') | selectattr('load') | rejectattr('load.unreached_ports', 'defined') | list | length > 0
      vars:
        upgrade_seen: "{{ ansible_play_hosts | map('extract', hostvars) | map(attribute='fleet_answer.hosts', default=[]) | flatten }}"

    - name: Resume automatic moves that an interrupted run has paused
      ansible.builtin.include_role:
        name: ringfleet.core.maintenance
        tasks_from: resume
      when: inventory_hostname == fleet_speaker and not maintenance_together

- name: Upgrade one host after the other
  hosts: "{{ ringfleet_hosts | default('ringfleet') }}"
  gather_facts: false
  serial: 1
  any_errors_fatal: true
  max_fail_percentage: 0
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
    - name: Upgrade the host
      ansible.builtin.include_role:
        name: ringfleet.core.maintenance
        tasks_from: upgrade
      when:
        - inventory_hostname in maintenance_hosts
        - not hostvars[fleet_speaker].maintenance_together

- name: Upgrade the hosts that do not work together with newer ones
  hosts: "{{ ringfleet_hosts | default('ringfleet') }}"
  gather_facts: false
  any_errors_fatal: true
  vars_files:
    - fleet/roles.yml
  vars: *members
  tasks:
    - name: Upgrade all hosts together
      ansible.builtin.include_role:
        name: ringfleet.core.maintenance
        tasks_from: together
      when:
        - inventory_hostname in maintenance_hosts
        - hostvars[fleet_speaker].maintenance_together

- name: Try the hosts that have changed
  hosts: "{{ ringfleet_hosts | default('ringfleet') }}"
  gather_facts: false
  tasks:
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
