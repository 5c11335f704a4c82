---
- name: Create the ring
  ansible.builtin.include_tasks: create_ring.yml
  when: member_creates_ring

- name: Start members that need each other
  ansible.builtin.include_tasks: start_together.yml
  when: member_restarts and not member_checked.node_running and member_stopped | length > 1
  vars:
    member_stopped: "{{ ansible_play_batch | map('extract', hostvars, 'member_checked') | selectattr('joined') | rejectattr('node_running') | list }}"

# Otherwise only one node may start or stop at a time. The loops give each host its own include, so that the hosts take turns.
# Members that are down come first, because no other node may stop while one is down.
- name: Start members that are down
  ansible.builtin.include_tasks: start_node.yml
  loop: "{{ [inventory_hostname] if member_restarts and not member_checked.node_running else [] }}"

- name: Restart members with a new configuration
  ansible.builtin.include_tasks: start_node.yml
  loop: "{{ [inventory_hostname] if member_restarts and member_checked.node_running else [] }}"

- name: Add new nodes to the ring
  ansible.builtin.include_tasks: start_node.yml
  loop: "{{ [] if member_checked.joined or member_creates_ring else [inventory_hostname] }}"

# systemd restarts a broken node forever, so its unit may have looked healthy.
- name: Check that the node accepts clients
  ringfleet.core.ring_admin:
    command: listens
    config: "{{ member_ring_config }}"
    passwords: "{{ member_passwords }}"
    program: "{{ member_ringadmin }}"
  when: member_checked.joined and not member_restarts

- name: Let the node read its certificates again
  ansible.builtin.command:
    cmd: "{{ member_nodetool }} reloadssl"
  changed_when: true
  when: member_has_both_keys

# The watchers need the tables of their version.
- name: Update the ring
  ansible.builtin.include_tasks: update_ring.yml
  when: not member_creates_ring and inventory_hostname == ansible_play_batch[0]
