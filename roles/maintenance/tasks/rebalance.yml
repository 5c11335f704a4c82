---
# Runs on the member that answers for the fleet.
- name: Balance the load
  block:
    - name: Balance the load
      ringfleet.core.rebalance:
        max_moves: "{{ ringfleet_max_moves | default(5) | int }}"
        timeout: "{{ ringfleet_move_timeout | default(900) | ringfleet.core.seconds }}"
      register: maintenance_balanced
  always:
    - name: Show the result
      ansible.builtin.debug:
        msg: "{{ maintenance_lines.splitlines() | map('trim') | select | list }}"
      when: maintenance_balanced.moves is defined
      vars:
        maintenance_lines: |
          {% for host, load in maintenance_balanced.before.items() %}
          {% set then = maintenance_balanced.after[host] %}
          {% if load.cpu is none %}
          {{ host }}: load unknown
          {% else %}
          {{ host }}: CPU {{ (100 * load.cpu) | round | int }} % -> {{ (100 * then.cpu) | round | int }} %, memory {{
             (100 * load.memory) | round | int }} % -> {{ (100 * then.memory) | round | int }} %
          {% endif %}
          {% endfor %}
          difference between the hosts: {{ (100 * maintenance_balanced.spread_before) | round(1) }} -> {{
             (100 * maintenance_balanced.spread_after) | round(1) }} points
          {% for each in maintenance_balanced.moves %}
          {{ each.name }}: {{ each.source }} -> {{ each.target }}, gains {{ (100 * each.gain) | round | int }} points: {{ each.outcome }}{{
             ' (' ~ each.note ~ ')' if each.note else '' }}
          {% else %}
          no move would help enough
          {% endfor %}
          {{ 'no container moves, because the fleet is paused (' ~ maintenance_balanced.paused ~ ')' if maintenance_balanced.paused else '' }}
