---
# Takes rotate_step on this host, unless an earlier run has.
- name: Ask the ring whether the step is due
  ansible.builtin.include_role:
    name: ringfleet.core.member
    tasks_from: rotation
  vars:
    member_command: turn
    member_due: "{{ rotate_step }}"

- name: Remember the answer
  ansible.builtin.set_fact:
    rotate_turn: "{{ member_rotated }}"

- name: Take the step
  when: rotate_turn.is_due
  block:
    # As an upgrade does, or as join does if the fleet cannot be healthy before.
    - name: Install the keys of the step, and restart what has changed
      ansible.builtin.include_role:
        name: ringfleet.core.maintenance
        tasks_from: "{{ 'upgrade' if rotate_has_spare and fleet_answer.hosts is defined else 'install' }}"
      vars:
        member_rotation: "{{ rotate_turn.rotation }}"
        # An interrupted run may have restarted a ring node just now.
        maintenance_before: 180
      when: rotate_step in ['trust', 'switch', 'retire']

    - name: Seal the rows, or copy the points
      ansible.builtin.include_role:
        name: ringfleet.core.member
        tasks_from: rotation
      vars:
        member_command: "{{ rotate_step }}"
      when: rotate_step in ['seal', 'copy']

    - name: Remember the points that were given up
      ansible.builtin.set_fact:
        rotate_abandoned: "{{ member_rotated.abandoned }}"
      when: rotate_step == 'copy'

    - name: Record the step
      ansible.builtin.include_role:
        name: ringfleet.core.member
        tasks_from: rotation
      vars:
        member_command: finish
        member_due: "{{ rotate_step }}"
