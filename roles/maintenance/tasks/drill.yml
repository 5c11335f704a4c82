---
- name: Drill
  block:
    - name: Try moves, ports and a failover with the fleet's own application
      ringfleet.core.drill:
        hosts: "{{ maintenance_drilled }}"
        port: "{{ ringfleet_drill_port | default(0) }}"
        fail: "{{ maintenance_drill_fails | default(true) }}"
      register: maintenance_drill
  always:
    - name: Show the steps of the drill
      ansible.builtin.debug:
        msg: "{{ maintenance_drill.lines + [maintenance_drill.summary] }}"
      when: maintenance_drill.lines is defined
