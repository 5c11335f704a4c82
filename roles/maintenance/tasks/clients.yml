---
# While a member still passes on all ports for all clients, and without the tunnel if that is closed.
- name: Find what the applications depend on
  ansible.builtin.import_tasks: dependencies.yml

- name: Compare the firewall rules for IPv6
  ringfleet.core.workload_check:
    docker_socket: ""
    members: "{{ maintenance_addresses }}"
    others: >-
      {% set found = [] %}
      {%- for each in ansible_play_hosts | difference([inventory_hostname]) | map('extract', hostvars) | map(attribute='maintenance_dependent', default=[])
          | flatten -%}
      {% set _ = found.append({'name': each.name, 'dependencies': each.dependencies | selectattr('kind', 'eq', 'firewall for IPv6') | list}) -%}
      {% endfor %}{{ found }}
  register: maintenance_compared

- name: Keep what this host would refuse
  ansible.builtin.set_fact:
    maintenance_refused: "{{ maintenance_compared.refusals | map('replace', 'this host', inventory_hostname, 1) | list }}"

- name: Refuse to cut clients off
  ansible.builtin.fail:
    msg: >-
      Nothing was changed. The upgrade would cut clients off. {{ maintenance_cut | join('. ') }}. To upgrade applications as they are, name them in
      ringfleet_accept, separated by commas.
  when:
    - inventory_hostname == fleet_speaker
    - maintenance_cut | length > 0
  vars:
    maintenance_all: "{{ ansible_play_hosts | map('extract', hostvars) }}"
    maintenance_cut: >-
      {{ fleet_answer.hosts | ringfleet.core.cut_clients(
           workloads=maintenance_managed.workloads, accept=ringfleet_accept | default(''),
           checked=maintenance_all | map(attribute='maintenance_dependent', default=[]) | flatten,
           refusals=maintenance_all | map(attribute='maintenance_refused', default=[]) | flatten,
           settings={'tunnel_port': member_tunnel_port, 'tunnel_encryption_port': member_tunnel_encryption_port} | combine(member_watcher_settings)) }}
