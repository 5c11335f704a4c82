---
# Starts or restarts the ring node of one host while all others run. A new node gets its data from the others.
- name: Check that no other ring node is down
  ringfleet.core.ring_admin:
    command: others
    config: "{{ member_ring_config | combine({'timeout': 30}) }}"
    passwords: "{{ member_passwords }}"
    program: "{{ member_ringadmin }}"
  when: member_checked.joined and member_checked.node_running

- name: Let the other ring nodes accept the address of a host that has left
  ringfleet.core.ring_admin:
    command: readmit
    config: "{{ member_ring_config | combine({'storage_port': member_storage_port, 'timeout': 60}) }}"
    passwords: "{{ member_passwords }}"
    program: "{{ member_ringadmin }}"
  when: not member_checked.node_running

- name: Check whether the ring removed this node while it was down
  ringfleet.core.ring_admin:
    command: removed
    config: "{{ member_ring_config }}"
    passwords: "{{ member_passwords }}"
    program: "{{ member_ringadmin }}"
  register: member_removal
  when: member_checked.joined and not member_checked.node_running

- name: Set the data of the removed node aside
  ansible.builtin.include_tasks: set_aside.yml
  when: member_removal.removed | default(false)

# A member may have got the address of a host that had left before this one. The watcher writes the rules again.
- name: Remove the old rules of its packet filter
  ansible.builtin.command:
    cmd: "{{ member_python }} -m ringfleet.network.mesh.netfilter"
  changed_when: true
  when: member_removal.removed | default(false)

- name: Start the node of a new member
  ansible.builtin.include_tasks: join_ring.yml
  when: member_joins

- name: Restart the node of a member
  ringfleet.core.host_state:
    units:
      - name: ringfleet-node.service
  when: not member_joins

- name: Wait until the node is up
  ringfleet.core.ring_admin:
    command: wait
    config: "{{ member_ring_config | combine({'timeout': member_join_timeout if member_joins else member_start_timeout}) }}"
    passwords: "{{ member_passwords }}"
    program: "{{ member_ringadmin }}"
  register: member_up

- name: Check that the nodes see each other again
  ringfleet.core.ring_admin:
    command: split
    config: "{{ member_ring_config | combine({'timeout': 30}) }}"
    passwords: "{{ member_passwords }}"
    program: "{{ member_ringadmin }}"
  register: member_seen
  when: member_checked.joined and member_checked.node_running

# The others saw each other before the restart. So this node is one side of the split, and no quorum depends on it.
- name: End a split that the restart has left
  when: member_seen.split | default(false)
  block:
    - name: Restart the node once more
      ansible.builtin.systemd_service:
        name: ringfleet-node.service
        state: restarted

    - name: Wait until the node is up again
      ringfleet.core.ring_admin:
        command: wait
        config: "{{ member_ring_config }}"
        passwords: "{{ member_passwords }}"
        program: "{{ member_ringadmin }}"

- name: Record the membership
  ringfleet.core.host_state:
    absent: ["{{ member_first_start }}"]
    files:
      - { path: "{{ member_data_dir }}/host_id", content: "{{ member_up.host_id }}\n" }
      - { path: "{{ member_data_dir }}/joined", content: "{{ member_ring }}\n" }
      - path: "{{ member_config_dir }}/cassandra.yaml"
        content: "{{ lookup('ansible.builtin.template', 'cassandra.yaml.j2') }}"
        group: ringfleet-node
        mode: "0640"

- name: Update the ring before the next node joins
  ansible.builtin.include_tasks: update_ring.yml
  when: member_joins
