---
# A login needs a quorum, so the first of several stopped nodes would wait for ever. start_node.yml then waits for each.
- name: Check that the ring has not removed this node
  ringfleet.core.ring_admin:
    command: removed
    config: "{{ member_ring_config }}"
    passwords: "{{ member_passwords }}"
    program: "{{ member_ringadmin }}"
  register: member_removal

- name: Start the stopped nodes
  ringfleet.core.host_state:
    units:
      - name: ringfleet-node.service
  when: not member_removal.removed
