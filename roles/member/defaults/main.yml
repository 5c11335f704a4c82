---
member_reachable: []
member_ring: ringfleet
member_datacenter: dc1
member_rack: rack1
member_facts: {}
member_more_addresses: []
member_virtual_ip: ""
member_virtual_ip_unicast: false
member_virtual_ip_command: []
member_witness: false
member_busybox: true
member_ca_certificate: ""
member_ca_key: ""
member_key_generation: 1
member_former_secret: ""
member_former_offsite: {}
member_rotation: {}

member_storage_port: 7000
member_native_port: 9042
member_jmx_port: 7199
member_ssh_port: 22
member_guard_port: 9043
member_tunnel_port: 9045
member_tunnel_range: 198.18.0.0/15
member_tunnel_encryption_port: 9046
member_metrics_address: 127.0.0.1
member_metrics_port: 9044

member_tokens: 16
member_heap: 512m
member_memory_max: 1536M
member_jvm_options: []
member_cassandra_settings: {}
member_repair_calendar: ""
member_hook_command: []
member_fence: {}
member_offsite: {}
member_notify: []
member_ping_url: ""
member_watcher_settings: {}
member_watcher_memory_max: 256M

member_packages:
  - cassandra-driver==3.30.1
  - certifi==2026.10.19.post1
  - cffi==2.1.1
  - charset-normalizer==3.5.3
  - click==8.5.1
  - cryptography==51.0.1
  - Deprecated==1.3.1
  - docker==7.2.0
  - geomet==1.1.0
  - idna==3.22
  - prometheus_client==0.27.0
  - pycparser==3.11
  - PyYAML==6.0.5
  - requests==2.34.2
  - urllib3==2.8.1
  - wrapt==2.5.2
member_notify_packages:
  - apprise==2.5.1
  - Markdown==3.10.3
  - oauthlib==4.0.1
  - requests-oauthlib==2.0.0
member_restic_archive: ""
member_restic_checksum: ""
member_restic_releases:
  x86_64:
    archive: https://github.com/restic/restic/releases/download/v0.18.1/restic_0.18.1_linux_amd64.bz2
    checksum: sha256:680838f19d67151adba227e1570cdd8af12c19cf1735783ed1ba928bc41f363d
  aarch64:
    archive: https://github.com/restic/restic/releases/download/v0.18.1/restic_0.18.1_linux_arm64.bz2
    checksum: sha256:87f53fddde38764095e9c058a3b31834052c37e5826d2acf34e18923c006bd45
member_wheels: ""
member_cache: ""

member_start_timeout: 180
member_join_timeout: 1800
member_max_skew: 2.0
member_min_memory_mb: 1500
member_min_disk_mb: 4096
member_systems:
  debian: ["12", "13"]
  ubuntu: ["22.04", "24.04", "26.04"]
