---
# For upgrade --check: the ports and applications that firewalls, users and other dependencies on their hosts will hold back.
- name: Find what the applications depend on
  ansible.builtin.import_tasks: dependencies.yml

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
