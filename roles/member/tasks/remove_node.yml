---
# Removes the ring node at member_leaving from the ring. Runs on a member that stays. There must not be more copies than remaining nodes, so their number
# is lowered first. Everything else is done afterwards, when one node can repair all data.
- name: Lower the number of copies
  ansible.builtin.include_tasks: copies.yml
  vars:
    member_change: lower
    member_change_config: {leaving: "{{ member_leaving }}", dead: "{{ member_leaving_dead | bool }}"}

# The others stop sending to a host that has left. Its keepalived would then take the address.
- name: Stop keepalived on the host that leaves
  ringfleet.core.host_state:
    stopped: [ringfleet-address.service]
  delegate_to: "{{ member_leaving_host }}"
  when:
    - member_virtual_ip_unicast | default(false) | bool
    - not member_leaving_dead

- name: Remove the node, which hands over its data
  ansible.builtin.command:
    cmd: "{{ member_nodetool }} decommission"
  delegate_to: "{{ member_leaving_host }}"
  changed_when: true
  when:
    - member_copies.there
    - not member_leaving_dead

# The other nodes refuse this until they consider the node down, some 20 s after its end.
- name: Remove a dead node
  ansible.builtin.command:
    cmd: "{{ member_nodetool }} removenode {{ member_copies.host_id }}"
  register: member_removed
  until: member_removed.rc == 0
  retries: 12
  delay: 5
  changed_when: true
  when:
    - member_copies.there
    - member_leaving_dead

- name: Repair the ring and set the usual number of copies
  ansible.builtin.include_tasks: copies.yml
  vars:
    member_change: lower
    member_change_config: {leaving: "{{ member_leaving }}", gone: true}
