---
member_address: "{{ member_hosts[inventory_hostname] }}"
member_peers: "{{ member_hosts | dict2items | rejectattr('key', 'equalto', inventory_hostname) | items2dict }}"
member_known: "{{ member_asked.results | default([]) | selectattr('hosts', 'defined') | map(attribute='hosts') | last | default([]) }}"

member_secret_file: /etc/ringfleet/secret.json
member_data_dir: /var/lib/ringfleet/node
member_native_dir: /opt/ringfleet/native
member_config_dir: /etc/ringfleet/node
member_home: "/opt/ringfleet/cassandra-{{ member_cassandra_checksum.split(':') | last | truncate(12, true, '') }}"
member_python: /opt/ringfleet/venv/bin/python
member_venv:
  path: "/opt/ringfleet/venv-{{ member_program.key }}"
  source: "{{ member_program.path }}"
  python: true
  link: /opt/ringfleet/venv
# The playbook upgrade passes its plan, see the filter upgrade_plan.
member_upgrade: {}
# In an upgrade, the new program is used before the link leads to it.
member_new_python: "{{ member_venv.path ~ '/bin/python' if member_stages | default(false) else member_python }}"
# In check mode, a missing Java has not been installed.
member_java: "{{ member_checked.java or {'path': '/usr/bin/java', 'version': 17} }}"
# The ring node is new to the ring, or was removed from it while the host was down.
member_joins: "{{ not member_checked.joined or (member_removal | default({})).removed | default(false) }}"
# A rotation restarts each node only once, in its last step.
member_restarts: >-
  {{ member_checked.joined and 'ringfleet-node.service' in member_installed.outdated and not (member_has_both_keys and member_checked.node_running) }}
member_restic_release: "{{ member_restic_releases[member_checked.architecture] | default({'archive': '', 'checksum': ''}) }}"
member_restic_source: "{{ member_restic_archive or member_restic_release.archive }}"
member_restic_digest: "{{ member_restic_checksum or ('' if member_restic_archive else member_restic_release.checksum) }}"
member_needs_restic: >-
  {{ member_restic_source != '' and not member_witness and not member_checked.restic and member_watcher_settings.history_percent | default(1) | float > 0 }}
member_restic:
  path: "/opt/ringfleet/restic-{{ ((member_restic_digest or member_restic_source) | hash('sha256'))[:12] }}"
  source: "{{ member_restic_source }}"
  checksum: "{{ member_restic_digest }}"
  program: restic
  link: /opt/ringfleet/restic
  # Without it, "ringfleet status" says what is missing.
  optional: true
member_nodetool: /opt/ringfleet/bin/ringfleet-nodetool
member_jmx_user: ringfleet
member_jmx_password_file: "{{ member_config_dir }}/jmx.password"
# For this start only: /run is empty after the next boot.
member_first_start: /run/systemd/system/ringfleet-node.service.d/first_start.conf
# The watcher's defaults.
member_repaired_file: /var/lib/ringfleet/repaired
member_guard_orders: /var/lib/ringfleet/guard/orders.json
member_guard_receipt: /run/ringfleet-guard/receipt.json

# All keys and passwords of a generation derive from its root. See docs/contributing/secrets.md.
member_root: "{{ member_secret | ringfleet.core.for_generation(member_key_generation) }}"
member_former_root: "{{ (member_former_secret or member_secret) | ringfleet.core.for_generation([member_key_generation | int - 1, 1] | max) }}"
member_is_rotated: "{{ member_key_generation | int > 1 }}"
member_step: "{{ member_rotation.step | default('') }}"
member_has_both_keys: "{{ member_step in ['trust', 'switch'] }}"
member_ssh_key: "/etc/ringfleet/ssh/id_ed25519{{ '-%d' % (member_key_generation | int) if member_is_rotated else '' }}"
member_former_ssh_keys: >-
  {{ ['/etc/ringfleet/ssh/id_ed25519'] | product([''] + range(2, member_key_generation | int) | map('regex_replace', '^', '-') | list, ['', '.pub'])
     | map('join') | list if member_is_rotated and not member_has_both_keys else [] }}
member_lineage: "{{ member_rotation.lineage | default(member_found_lineage | default('')) }}"
member_former_keys: "{{ member_lineage | ringfleet.core.former_keys(member_root | ringfleet.core.derived_key('lineage'), member_ring) }}"
# The keys of the next ten generations, by which a new ring recognises an outdated inventory.
member_later_keys: >-
  {% set found = [] %}{% for each in range(member_key_generation | int + 1, member_key_generation | int + 11) -%}
  {% set root = member_secret | ringfleet.core.for_generation(each) -%}
  {% set _ = found.append({'seal': root | ringfleet.core.derived_key('seal'), 'lineage': root | ringfleet.core.derived_key('lineage')}) -%}
  {% endfor %}{{ found }}
member_key_request:
  config: "{{ member_ring_config | combine({'host': inventory_hostname, 'storage_port': member_storage_port}) }}"
  generation: "{{ member_key_generation | int }}"
  keys:
    admin: "{{ member_passwords.admin }}"
    seal: "{{ member_root | ringfleet.core.derived_key('seal') }}"
    lineage: "{{ member_root | ringfleet.core.derived_key('lineage') }}"
  former:
    admin: "{{ member_passwords.former }}"
    seal: "{{ member_former_root | ringfleet.core.derived_key('seal') }}"
    lineage: "{{ member_former_root | ringfleet.core.derived_key('lineage') }}"
  earlier: >-
    {% set found = [] %}{% for each in range(1, member_key_generation | int) -%}
    {% set _ = found.append(member_secret | ringfleet.core.for_generation(each) | ringfleet.core.derived_key('seal')) %}{% endfor %}{{ found }}
  authority: "{{ member_certificate.ca }}"
  certificate: "{{ member_certificate.key }}{{ member_certificate.certificate }}"
  offsite: "{{ member_offsite }}"
  former_offsite: "{{ member_former_offsite }}"
  step: "{{ member_step }}"
  lineage: "{{ member_lineage }}"
  docker_url: "{{ member_watcher_config.docker_url | default('unix:///var/run/docker.sock') }}"

member_certificate: "{{ member_root | ringfleet.core.host_certificate(inventory_hostname, member_address, member_ca_certificate, member_ca_key) }}"

# All members have the same seeds. After a power cut of the whole fleet, nodes that are seeds can start without others.
member_seeds: "{{ (member_hosts.values() | list)[:3] }}"

# A minute of the week that follows from the host's name, so that hosts do not repair at the same time.
member_repair_minute: "{{ (inventory_hostname | hash('sha256'))[:8] | int(base=16) % (7 * 24 * 60) }}"
member_repair_time: >-
  {{ ['Mon', 'Tue', 'Wed', 'Thu', 'Fri', 'Sat', 'Sun'][(member_repair_minute | int) // 1440] }}
  {{ '%02d:%02d' | format((member_repair_minute | int) % 1440 // 60, (member_repair_minute | int) % 60) }}

member_ringadmin: ["{{ member_new_python }}", -m, ringfleet.ringadmin.main]
member_passwords:
  admin: "{{ member_root | ringfleet.core.derived_password('ringfleet_admin') }}"
  watcher: "{{ member_root | ringfleet.core.derived_password('ringfleet_watcher') }}"
  reader: "{{ member_root | ringfleet.core.derived_password('ringfleet_reader') }}"
  former: "{{ member_former_root | ringfleet.core.derived_password('ringfleet_admin') if member_is_rotated else '' }}"
# Programs of older versions know no generation.
member_access: "{{ member_ring_config | combine({'generation': member_key_generation | int} if member_is_rotated else {}) }}"
member_ring_config:
  address: "{{ member_address }}"
  contact_points: "{{ member_peers.values() | list }}"
  port: "{{ member_native_port }}"
  datacenter: "{{ member_datacenter }}"
  ring: "{{ member_ring }}"
  timeout: "{{ member_start_timeout | int }}"

member_guard_modules: [main, contact, fence, freezer, orders, processes]
member_guard_files: "{{ member_guard_modules | map('regex_replace', '^(.*)$', role_path ~ '/../../plugins/module_utils/guard/\\1.py') }}"
member_guard_code: "{{ query('ansible.builtin.file', *member_guard_files) | join }}"
# The own ring node comes first, because it is the nearest. Three others are enough to find the ring, so that a larger fleet restarts no watcher.
member_watcher_config: >-
  {{ {'host': inventory_hostname, 'address': member_address, 'more_addresses': member_more_addresses, 'virtual_ip': member_virtual_ip,
      'virtual_ip_unicast': member_virtual_ip_unicast | bool,
      'virtual_ip_command': [member_virtual_ip_command] | flatten | map('string') | list,
      'datacenter': member_datacenter, 'rack': member_rack, 'facts': member_facts,
      'contact_points': [member_address] + (member_peers.values() | list)[:3],
      'storage_port': member_storage_port, 'native_port': member_native_port, 'ssh_port': member_ssh_port, 'guard_port': member_guard_port,
      'tunnel_port': member_tunnel_port, 'tunnel_encryption_port': member_tunnel_encryption_port, 'tunnel_range': member_tunnel_range,
      'metrics_address': member_metrics_address, 'metrics_port': member_metrics_port,
      'hook_command': member_hook_command, 'ring': member_ring, 'ca_file': '/etc/ringfleet/tls/ca.pem'}
     | combine({'docker_url': ''} if member_witness else {}, {'ssh_key_file': member_ssh_key} if member_is_rotated else {}, member_watcher_settings) }}
member_public_key: "{{ (member_host_key.content | default('') | b64decode).split()[:2] | join(' ') }}"
member_watcher_secrets: "{{ member_usual_secrets | combine(member_rotated_secrets if member_is_rotated else {}) }}"
member_rotated_secrets:
  store_user: "ringfleet_watcher@{{ inventory_hostname }}/{{ member_key_generation | int }}"
  lineage: "{{ member_lineage }}"
  first_key: "{{ member_former_keys | first | default('') }}"
  former_key: "{{ member_former_keys[-1] if member_has_both_keys else '' }}"
  writes_former: "{{ member_step == 'trust' }}"
member_usual_secrets:
  generation: "{{ member_key_generation | int }}"
  store_user: "ringfleet_watcher@{{ inventory_hostname }}"
  store_password: "{{ member_root | ringfleet.core.derived_password('ringfleet_watcher@' ~ inventory_hostname ~ ' ' ~ member_public_key) }}"
  seal_key: "{{ member_root | ringfleet.core.derived_key('seal') }}"
  fence: "{{ member_fence }}"
  offsite: "{{ member_offsite }}"
  notify: "{{ member_notify }}"
  ping_url: "{{ member_ping_url }}"

# These name the program or are read by it, so an upgrade changes them together with the link.
member_program_files:
  - path: /usr/local/bin/ringfleet
    content: "{{ lookup('ansible.builtin.template', 'ringfleet.j2') }}"
    mode: "0755"
member_program_units:
  - name: ringfleet-guard.service
    content: "{{ lookup('ansible.builtin.template', 'ringfleet-guard.service.j2') }}"
    config: "{{ member_guard_code }}"
  - name: ringfleet-away.service
    content: "{{ lookup('ansible.builtin.template', 'ringfleet-away.service.j2') }}"
  - name: ringfleet-disks.service
    content: "{{ lookup('ansible.builtin.template', 'ringfleet-disks.service.j2') }}"
  - name: ringfleet-mesh.service
    content: "{{ lookup('ansible.builtin.template', 'ringfleet-mesh.service.j2') }}"
  - name: ringfleet-localhost.service
    content: "{{ lookup('ansible.builtin.template', 'ringfleet-localhost.service.j2') }}"
member_secret_json:
  path: /etc/ringfleet/secret.json
  secret: "{{ member_watcher_secrets | to_nice_json }}\n"
  mode: "0600"
member_watcher_json:
  path: /etc/ringfleet/watcher.json
  content: "{{ member_watcher_config | to_nice_json }}\n"
  mode: "0600"
member_watcher_unit:
  name: ringfleet-watcher.service
  content: "{{ lookup('ansible.builtin.template', 'ringfleet-watcher.service.j2') }}"
  config: "{{ [member_watcher_config, member_watcher_secrets | to_json | hash('sha256'), member_program.key] | to_json }}"

member_tls:
  keystore: /etc/ringfleet/tls/node.pem
  truststore: /etc/ringfleet/tls/ca.pem
  ssl_context_factory:
    class_name: org.apache.cassandra.security.PEMBasedSslContextFactory
member_tls_server:
  internode_encryption: all
  require_client_auth: true
  require_endpoint_verification: true

# cassandra.yaml without the seeds. Everything else has Cassandra's default.
member_base:
  cluster_name: "{{ member_ring }}"
  num_tokens: "{{ member_tokens }}"
  allocate_tokens_for_local_replication_factor: 3
  partitioner: org.apache.cassandra.dht.Murmur3Partitioner
  endpoint_snitch: GossipingPropertyFileSnitch
  listen_address: "{{ member_address }}"
  rpc_address: "{{ member_address }}"
  storage_port: "{{ member_storage_port }}"
  start_native_transport: true
  native_transport_port: "{{ member_native_port }}"
  data_file_directories: ["{{ member_data_dir }}/data"]
  commitlog_directory: "{{ member_data_dir }}/commitlog"
  hints_directory: "{{ member_data_dir }}/hints"
  saved_caches_directory: "{{ member_data_dir }}/saved_caches"
  cdc_raw_directory: "{{ member_data_dir }}/cdc_raw"
  # For some 20 s a replica that has failed is still asked. Each read that times out makes the node prefer another replica.
  # The default of 100 ms takes 0.15 % of a core.
  dynamic_snitch_update_interval: 500ms
  read_request_timeout: 1s
  range_request_timeout: 1s
  # By default, the age of a message is measured from the sender's clock. If that is behind, all its messages are dropped as expired.
  internode_timeout: false
  # A granted lease must survive a power cut on every replica that acknowledged it.
  commitlog_sync: batch
  # By default, a node whose disk was full once keeps running without serving. If it exits instead, systemd restarts it.
  commit_failure_policy: die
  disk_failure_policy: die
  commitlog_segment_size: 16MiB
  commitlog_total_space: 512MiB
  # Only v2 stays linearizable while nodes join and leave.
  paxos_variant: v2
  authenticator:
    class_name: PasswordAuthenticator
  authorizer: CassandraAuthorizer
  role_manager: CassandraRoleManager
  # Without a quorum, nobody can log in after a cached entry has expired. Changes are still noticed within the update interval. After that
  # interval, a node reads the permissions of each table in use again. Each read takes as much CPU time as a request of the watcher.
  roles_validity: 24h
  roles_update_interval: 1m
  permissions_validity: 24h
  permissions_update_interval: 1m
  credentials_validity: 24h
  credentials_update_interval: 5s
  auth_cache_warming_enabled: true
  server_encryption_options: "{{ member_tls | combine(member_tls_server) }}"
  client_encryption_options: "{{ member_tls | combine({'enabled': true, 'optional': false, 'require_client_auth': false}) }}"
  # The fleet's data is small. The memory is for the containers.
  memtable_heap_space: 32MiB
  memtable_offheap_space: 32MiB
  # The default takes 1 MiB for each table with its first write.
  memtable_allocation_type: offheap_objects
  memtable_flush_writers: 1
  file_cache_size: 64MiB
  networking_cache_size: 32MiB
  key_cache_size: 8MiB
  counter_cache_size: 0MiB
  concurrent_reads: 8
  concurrent_writes: 8
  concurrent_counter_writes: 2
  concurrent_compactors: 1
  concurrent_materialized_view_builders: 1
  native_transport_max_threads: 32
  native_transport_max_request_data_in_flight: 32MiB
  native_transport_max_request_data_in_flight_per_ip: 16MiB
  internode_application_send_queue_reserve_endpoint_capacity: 32MiB
  internode_application_send_queue_reserve_global_capacity: 64MiB
  internode_application_receive_queue_reserve_endpoint_capacity: 32MiB
  internode_application_receive_queue_reserve_global_capacity: 64MiB
  trickle_fsync: true
