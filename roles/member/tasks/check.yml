---
- name: Check the host
  ringfleet.core.host_check:
    address: "{{ member_address }}"
    more_addresses: "{{ member_more_addresses }}"
    virtual_ip: "{{ member_virtual_ip }}"
    witness: "{{ member_witness }}"
    peers: "{{ member_peers }}"
    reachable: "{{ member_reachable or member_hosts.keys() | list }}"
    peer_ports: "{{ [member_storage_port, member_native_port, member_ssh_port, member_guard_port] }}"
    ssh_port: "{{ member_ssh_port }}"
    own_ports: "{{ [member_storage_port, member_native_port] }}"
    tunnel_port: "{{ member_tunnel_port }}"
    tunnel_range: "{{ member_tunnel_range }}"
    tunnel_encryption_port: "{{ member_tunnel_encryption_port if member_tunnel_port | int else 0 }}"
    ring: "{{ member_ring }}"
    datacenter: "{{ member_datacenter }}"
    rack: "{{ member_rack }}"
    tokens: "{{ member_cassandra_settings.num_tokens | default(member_tokens) }}"
    authority: "{{ member_root | ringfleet.core.ca_certificate(member_ca_certificate, member_ca_key) }}"
    generation: "{{ member_key_generation }}"
    membership: "{{ 'rotating' if member_rotation else 'left' if inventory_hostname in member_left else 'usual' }}"
    systems: "{{ member_systems }}"
    memory_mb: "{{ member_min_memory_mb }}"
    disk_mb: "{{ member_min_disk_mb }}"
  register: member_checked
  vars:
    member_left: "{{ member_known | selectattr('state', 'equalto', 'left') | map(attribute='host') }}"
