---
# Runs when all hosts have the new watcher. See plugins/module_utils/migrations/main.py.
- name: Migrate what is stored about this host
  ringfleet.core.ring_admin:
    command: migrate
    config: "{{ member_ring_config | combine({'host': inventory_hostname}) }}"
    passwords: "{{ member_passwords }}"
    program: "{{ member_ringadmin }}"
  when: member_upgrade.migrates

- name: Raise the protocol of the fleet
  ringfleet.core.ring_admin:
    command: settle
    config: "{{ member_ring_config }}"
    passwords: "{{ member_passwords }}"
    program: "{{ member_ringadmin }}"
  when: inventory_hostname == ansible_play_batch[0]
