---
# Passes the variables of the fleet to the roles.
member_hosts: "{{ fleet_members }}"
member_reachable: "{{ ansible_play_hosts }}"
# Created at the first run, if the inventory has none. A condition, because the arguments of the filter "default" are always evaluated.
member_secret: "{{ ringfleet_secret if ringfleet_secret | default('', true) else lookup('ansible.builtin.password', fleet_secret_file, length=48) }}"
member_key_generation: "{{ ringfleet_key_generation | default(1) }}"
member_former_secret: "{{ ringfleet_former_secret | default('', true) }}"
member_abandon: "{{ ringfleet_abandon | default(false) | bool }}"
member_former_offsite: "{{ ringfleet_former_offsite | default({}, true) }}"
fleet_secret_file: "{{ inventory_dir | default(lookup('ansible.builtin.env', 'PWD'), true) }}/ringfleet-secret"
member_cassandra_archive: "{{ ringfleet_cassandra_archive | default(fleet_cassandra.archive, true) }}"
member_cassandra_checksum: "{{ ringfleet_cassandra_checksum | default(fleet_cassandra.checksum, true) }}"
fleet_cassandra:
  archive: "https://archive.apache.org/dist/cassandra/{{ fleet_cassandra_version }}/apache-cassandra-{{ fleet_cassandra_version }}-bin.tar.gz"
  checksum: "{{ fleet_cassandra_checksums[fleet_cassandra_version] | first }}"
# Inventories that set only the archive or only the checksum rely on 5.0.8 for the other, unless they name 5.0.9.
fleet_cassandra_version: >-
  {{ '5.0.9' if '5.0.9' in ringfleet_cassandra_archive | default('5.0.9', true) | basename
                and ringfleet_cassandra_checksum | default('', true) | lower in [''] + fleet_cassandra_checksums['5.0.9'] else '5.0.8' }}
fleet_cassandra_checksums:
  5.0.9:
    - sha256:eee1460b47ebe188a29521207230617f22aad7f9e1674f5ea454f10c8f344d61
    - "sha512:\
      beaf3df6342ef1a0ccc83fa80214f250b32c35cfbb1af591b00e3fd539eef091\
      5bc3b89f0e7ae73f6d50cbb03f6075c4e4cf32d3c46ff9c33f745542fcc925df"
  5.0.8:
    - "sha512:\
      06b7af18c8f41dc13dbfdae186d565a5f91e71ea413c3c5373aec8a4e5074c6d\
      ee5632a0e5e98c21665f08f7291d7ca384f61a323c02610c6bca51e074b5a0c4"
member_ca_certificate: "{{ ringfleet_ca_certificate | default('') }}"
member_ca_key: "{{ ringfleet_ca_key | default('') }}"
member_ring: "{{ ringfleet_ring | default('ringfleet') }}"
member_datacenter: "{{ ringfleet_datacenter | default('dc1') }}"
member_rack: "{{ ringfleet_rack | default('rack1') }}"
member_facts: "{{ ringfleet_facts | default({}) }}"
member_more_addresses: "{{ ringfleet_more_addresses | default([]) }}"
member_witness: "{{ ringfleet_witness | default(false) | bool }}"
member_busybox: "{{ ringfleet_drill | default(true) | bool }}"
member_virtual_ip: "{{ ringfleet_virtual_ip | default('') }}"
member_virtual_ip_unicast: "{{ ringfleet_virtual_ip_unicast | default(false) | bool }}"
member_virtual_ip_command: "{{ ringfleet_virtual_ip_command | default([]) }}"
member_storage_port: "{{ ringfleet_storage_port | default(7000) | int }}"
member_native_port: "{{ ringfleet_native_port | default(9042) | int }}"
member_ssh_port: "{{ ringfleet_ssh_port | default(22) | int }}"
member_guard_port: "{{ ringfleet_guard_port | default(9043) | int }}"
member_tunnel_port: "{{ ringfleet_tunnel_port | default(9045) | int }}"
member_tunnel_range: "{{ ringfleet_tunnel_range | default('198.18.0.0/15') | trim }}"
member_tunnel_encryption_port: "{{ ringfleet_tunnel_encryption_port | default(9046) | int }}"
member_metrics_address: "{{ ringfleet_metrics_address | default('127.0.0.1') }}"
member_metrics_port: "{{ ringfleet_metrics_port | default(9044) | int }}"
member_hook_command: "{{ ringfleet_hook_command | default([]) }}"
member_fence: "{{ ringfleet_fence | default({}) }}"
member_offsite: "{{ ringfleet_offsite | default({}) }}"
member_notify: "{{ ringfleet_notify | default([]) | select | list }}"
member_ping_url: "{{ ringfleet_ping_url | default('', true) }}"
member_restic_archive: "{{ ringfleet_restic_archive | default('') }}"
member_restic_checksum: "{{ ringfleet_restic_checksum | default('') }}"
member_watcher_settings: "{{ ringfleet_settings | default({}) }}"
member_repair_calendar: "{{ ringfleet_repair_calendar | default('') }}"
member_wheels: "{{ ringfleet_wheels | default('') }}"
member_cache: "{{ ringfleet_cache | default('') }}"

uninstall_group: "{{ ringfleet_hosts | default('ringfleet') }}"
uninstall_ring: "{{ ringfleet_ring | default('ringfleet') }}"
uninstall_confirm: "{{ ringfleet_uninstall_confirm | default('') }}"
uninstall_purge: "{{ ringfleet_purge | default(false) | bool }}"
