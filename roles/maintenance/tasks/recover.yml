---
- name: Bring the applications back, and report on each
  block:
    - name: Restore each application
      ringfleet.core.recover:
        names: "{{ ringfleet_applications | default([], true) }}"
        to: "{{ ringfleet_to | default('latest', true) }}"
      register: maintenance_recovery

  always:
    - name: Show the result of each application
      ansible.builtin.debug:
        msg: "{{ maintenance_recovery.lines }}"
      when: maintenance_recovery.lines is defined
