---
# Runs when all hosts have the new watcher. See plugins/module_utils/migrations/main.py.
- name: Migrate what is stored
  vars:
    member_migrations: ["{{ member_python }}", -m, ringfleet.migrations.main]
  block:
    - name: Migrate what is stored about this host
      ringfleet.core.ring_admin:
        command: migrate_host
        config: "{{ member_ring_config | combine({'host': inventory_hostname}) }}"
        passwords: "{{ member_passwords }}"
        program: "{{ member_migrations }}"
      when: member_upgrade.migrates

    - name: Raise the protocol of the fleet
      ringfleet.core.ring_admin:
        command: migrate
        config: "{{ member_ring_config }}"
        passwords: "{{ member_passwords }}"
        program: "{{ member_migrations }}"
      when: inventory_hostname == ansible_play_batch[0]
