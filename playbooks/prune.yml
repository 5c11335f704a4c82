---
# Removes expired restore points from the repository outside. See docs/backup.md#protect-the-points.
# The hosts only lend their variables. None is contacted.
- name: Prune the repository outside the fleet
  hosts: "{{ groups[ringfleet_hosts | default('ringfleet')] | default('localhost', true) }}"
  gather_facts: false
  any_errors_fatal: true
  vars_files:
    - fleet/roles.yml
  vars:
    fleet_playbook: prune
    prune_offsite: "{{ ringfleet_offsite | default({}, true) }}"
    prune_generation: "{{ ringfleet_key_generation | default(1) }}"
    # member_secret would create the file if it is missing.
    prune_has_secret: "{{ ringfleet_secret | default('', true) != '' or fleet_secret_file is file }}"
    prune_secret: >-
      {{ (ringfleet_secret | default('', true) or lookup('ansible.builtin.file', fleet_secret_file)) | ringfleet.core.for_generation(prune_generation) }}
  tasks:
    - name: Check the variables
      ansible.builtin.import_role:
        name: ringfleet.core.fleet

    - name: Prune from this machine
      when: inventory_hostname == ansible_play_hosts_all | first
      block:
        - name: Remove the expired points and their images
          ringfleet.core.prune:
            repository: "{{ ringfleet_prune_repository | default(prune_offsite.repository) | default('') }}"
            # As JSON, because Ansible would hide each value of a dictionary in all later output.
            environment: "{{ ringfleet_prune_environment | default(prune_offsite.environment) | default({}, true) | to_json }}"
            password: "{{ ringfleet_prune_password | default(prune_offsite.password) | default(omit, true) }}"
            fleet: "{{ ringfleet_prune_fleet | default(omit) }}"
            seal_key: "{{ prune_secret | ringfleet.core.derived_key('seal') if prune_has_secret else omit }}"
            lineage_key: "{{ prune_secret | ringfleet.core.derived_key('lineage') if prune_has_secret and prune_generation | int > 1 else omit }}"
            ring: "{{ member_ring }}"
            min_age: "{{ ringfleet_prune_min_age | default(omit) }}"
            read_data: "{{ ringfleet_prune_read_data | default(omit) }}"
            records: "{{ ringfleet_prune_records | default(omit, true) }}"
          register: prune_result
          delegate_to: localhost

        - name: Show the result
          ansible.builtin.debug:
            msg: "Snapshots {{ 'to remove' if ansible_check_mode else 'removed' }}: {{ prune_result.removed | length }}. Kept: {{ prune_result.kept }}."
