---
# All selected hosts run these steps together. The run may end after any of them, and the next run continues. See docs/contributing/upgrades.md.
- name: Install the new program beside the fleet's
  ansible.builtin.include_role:
    name: ringfleet.core.member
    tasks_from: prepare
  vars: &upgrade
    member_upgrade: "{{ maintenance_upgrade }}"

- name: Switch
  when: ansible_play_batch | map('extract', hostvars, 'member_stages') is any
  block:
    - name: Try the new program
      ansible.builtin.include_role:
        name: ringfleet.core.member
        tasks_from: trial
      vars: *upgrade

    - name: Wait for open deployments, restores and moves, and pause the fleet
      ringfleet.core.upgrade_step:
        step: pause
        standing_by: "{{ maintenance_upgrade.standing_by }}"
      when: inventory_hostname == ansible_play_batch[0]

    - name: Switch to the new program
      ansible.builtin.include_role:
        name: ringfleet.core.member
        tasks_from: switch
      vars: *upgrade

    - name: Take all hosts back
      when: maintenance_failed | length > 0
      vars:
        maintenance_all: "{{ ansible_play_batch | map('extract', hostvars) }}"
        maintenance_failed: >-
          {{ maintenance_all | selectattr('member_switched', 'failed') | list + maintenance_all | selectattr('member_switched', 'unreachable') | list }}
      block:
        - name: Close the upgrade
          ansible.builtin.include_tasks: close.yml
          vars:
            maintenance_goes_back: true
          when: member_switched is not unreachable

        - name: Report the host that has failed
          ansible.builtin.fail:
            msg: >-
              The switch has failed on {{ maintenance_failed[0].inventory_hostname }}: {{ maintenance_failed[0].member_switched.msg }}
              Nothing was migrated. {{ maintenance_still_open or 'The fleet runs its former program.' }}
          run_once: true
          vars:
            maintenance_expected: "{{ ansible_play_batch }}"

- name: End the switch
  when: not ansible_check_mode
  block:
    - name: Migrate
      ansible.builtin.include_role:
        name: ringfleet.core.member
        tasks_from: migrate
      vars: *upgrade

    - name: Resume the fleet
      ringfleet.core.upgrade_step:
        step: resume
      when: inventory_hostname == ansible_play_batch[0]

    - name: End the way back
      ringfleet.core.host_state:
        way_back: end
