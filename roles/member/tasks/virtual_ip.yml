---
# Without its peers, keepalived would take the address.
- name: Wait until the watcher has listed the peers of keepalived
  ansible.builtin.wait_for:
    path: /var/lib/ringfleet/unicast-peers.conf
    timeout: 60
    msg: The watcher has not listed the peers of keepalived. Read journalctl -u ringfleet-watcher
  when: member_virtual_ip != '' and member_virtual_ip_unicast | bool and not member_witness and not ansible_check_mode

# A witness never has the address: programs that run on each host outside the fleet, such as a proxy, do not answer there.
- name: Start keepalived for the virtual IP address
  ringfleet.core.host_state:
    files:
      - path: /etc/ringfleet/keepalived.conf
        content: "{{ member_keepalived_config }}"
    units:
      - name: ringfleet-address.service
        content: "{{ lookup('ansible.builtin.template', 'ringfleet-address.service.j2') }}"
        config: "{{ member_keepalived_config }}"
  when: member_virtual_ip != '' and not member_witness
  vars:
    member_keepalived_config: "{{ lookup('ansible.builtin.template', 'keepalived.conf.j2') }}"

- name: Remove the virtual IP address
  ringfleet.core.host_state:
    stopped: [ringfleet-address.service]
    absent: [/etc/systemd/system/ringfleet-address.service, /etc/ringfleet/keepalived.conf]
  when: member_virtual_ip == '' or member_witness
