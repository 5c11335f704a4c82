---
# For upgrade --check: the ports and applications that firewalls, users and other dependencies on their hosts will hold back.
- name: Find the managed applications
  ringfleet.core.workload_info:
  register: maintenance_managed

- name: Find what the applications take from this host
  ringfleet.core.workload_check:
    docker_socket: "{{ '' if ringfleet_witness | default(false) | bool else omit }}"
    members: "{{ maintenance_addresses }}"
    ports: "{{ maintenance_managed.workloads | selectattr('owner') | selectattr('ports', 'defined') | map(attribute='ports') | flatten }}"
  register: maintenance_checked

- name: Keep the managed applications of this host
  ansible.builtin.set_fact:
    maintenance_dependent: "{{ maintenance_checked.workloads | selectattr('name', 'in', maintenance_own) | selectattr('dependencies') | list }}"
  vars:
    maintenance_own: >-
      {{ maintenance_managed.workloads | selectattr('owner', 'eq', inventory_hostname) | map(attribute='name') | map('regex_replace', '@.*', '') | list }}

- name: Compare this host with what the applications of the others need
  ringfleet.core.workload_check:
    docker_socket: ""
    members: "{{ maintenance_addresses }}"
    others: >-
      {{ ansible_play_hosts | difference([inventory_hostname]) | map('extract', hostvars) | map(attribute='maintenance_dependent', default=[]) | flatten }}
  register: maintenance_compared

- name: Show the ports and applications that the upgrade affects
  ansible.builtin.debug:
    msg: "{{ maintenance_lines }}"
  when: maintenance_lines | length > 0
  vars:
    maintenance_pins: |
      {% for each in maintenance_dependent %}
      {% for one in each.dependencies if one.pins %}
      {{ each.name }}: will stay on this host: {{ one.text }}
      {% endfor %}
      {% endfor %}
    maintenance_lines: "{{ (maintenance_pins or '').splitlines() | select | list + maintenance_compared.refusals }}"
