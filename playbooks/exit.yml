---
# Removes the host in ringfleet_target from the fleet permanently. See docs/operate.md#remove-a-host.
- name: Check the variables and find a member that answers
  hosts: "{{ ringfleet_hosts | default('ringfleet') }}"
  gather_facts: false
  any_errors_fatal: true
  vars:
    fleet_playbook: exit
  tasks:
    - name: Check the variables
      ansible.builtin.import_role:
        name: ringfleet.core.fleet

    - name: Find a member that answers
      ansible.builtin.import_role:
        name: ringfleet.core.fleet
        tasks_from: speaker

    # Otherwise one member would be drained, and another would lose its ring node.
    - name: Refuse a host whose machine is another member
      ansible.builtin.fail:
        msg: "Nothing was changed. {{ inventory_hostname }} is a member as {{ fleet_answer.observer }}. Give it that name in the inventory."
      when:
        - inventory_hostname in fleet_targets
        - not ringfleet_dead | default(false) | bool
        - fleet_answer.observer | default(inventory_hostname) != inventory_hostname

- name: Remove the host from the fleet
  hosts: "{{ ringfleet_hosts | default('ringfleet') }}"
  gather_facts: false
  any_errors_fatal: true
  vars_files:
    - fleet/roles.yml
  tasks:
    - name: Drain the host, remove its ring node, and mark it as left
      ansible.builtin.include_role:
        name: ringfleet.core.leave
        tasks_from: exit
      when: inventory_hostname == fleet_speaker

- name: Stop its services
  hosts: "{{ ringfleet_hosts | default('ringfleet') }}"
  gather_facts: false
  vars_files:
    - fleet/roles.yml
  tasks:
    - name: Stop or remove ringfleet on the host
      when:
        - inventory_hostname in fleet_targets
        - not ringfleet_dead | default(false) | bool
        - not ansible_check_mode
      block:
        - name: Stop the services
          ansible.builtin.include_role:
            name: ringfleet.core.member
            tasks_from: stop
          when: not ringfleet_purge | default(false) | bool

        # With the password, the encryption key and the certificate, anyone who gets this machine could read and change the ring.
        - name: Delete the secrets of the fleet
          ringfleet.core.host_state:
            absent: [/etc/ringfleet/secret.json, /etc/ringfleet/tls, /etc/ringfleet/ssh, /etc/ringfleet/former, /etc/ringfleet/former.partial]
          when: not ringfleet_purge | default(false) | bool

        - name: Delete all files of ringfleet
          ansible.builtin.include_role:
            name: ringfleet.core.uninstall
            tasks_from: remove
          when: ringfleet_purge | default(false) | bool
