---
# Runs on the member that answers for the fleet. Starts nothing unless the other hosts have room for everything.
- name: Plan the moves
  block:
    - name: Plan the moves of all hosts together
      ringfleet.core.drain:
        host: "{{ fleet_targets[0] }}"
        together: "{{ fleet_targets }}"
        partial: "{{ ringfleet_partial | default(false) | bool }}"
      check_mode: true
      register: leave_plan
      changed_when: false
  always:
    - name: Show the plan
      ansible.builtin.debug:
        msg: "{{ leave_lines.splitlines() | map('trim') | select | list }}"
      when: leave_plan.departures is defined
      vars:
        leave_lines: |
          {% for each in leave_plan.departures %}
          {{ each.host }}: {{ each.name }} {{ '-> ' ~ each.target if each.target else 'stays' }} ({{ each.reason }})
          {% for one in each.candidates %}
          {{ each.host }}: {{ each.name }}: {{ one.host }} {{
             'excluded: ' ~ one.excluded | join(', ') if one.excluded else 'has the score %.3f' | format(one.A) }}
          {% endfor %}
          {% else %}
          no container has to move
          {% endfor %}
          {% for host, load in leave_plan.before.items() %}
          {% set then = leave_plan.after[host] %}
          {% if load.cpu is none %}
          {{ host }}: load unknown
          {% else %}
          {{ host }}: CPU {{ (100 * load.cpu) | round | int }} % -> {{ (100 * then.cpu) | round | int }} %, memory {{
             (100 * load.memory) | round | int }} % -> {{ (100 * then.memory) | round | int }} %
          {% endif %}
          {% endfor %}

- name: Drain
  ringfleet.core.drain:
    host: "{{ item }}"
    together: "{{ fleet_targets }}"
    partial: "{{ ringfleet_partial | default(false) | bool }}"
    deadline: "{{ ringfleet_drain_deadline | default(3600) | ringfleet.core.seconds }}"
  loop: "{{ fleet_targets }}"
  # After a failure, do not start with the next host: the containers that stay use the room that was planned.
  loop_control:
    label: "{{ item }}"
    break_when: leave_drained is failed or leave_drained is unreachable
  register: leave_drained
