---
# All nodes of a new ring start at the same time, with tokens that do not overlap. An interrupted run can be repeated: nothing is created twice.
- name: Refuse to create the ring without the hosts that failed meanwhile
  ansible.builtin.fail:
    msg: >-
      The ring was not created, because a new ring needs all hosts of the inventory, and {{ member_failed | join(', ') }} failed. Solve the problem there,
      and run this again.
  when: member_failed != []
  vars:
    member_failed: "{{ member_hosts.keys() | difference(ansible_play_batch) }}"

- name: Create the ring
  any_errors_fatal: true
  block:
    - name: Start all ring nodes
      ringfleet.core.host_state:
        files:
          - path: "{{ member_first_start }}"
            content: |
              [Service]
              Environment="JDK_JAVA_OPTIONS={{ member_options | join(' ') }}"
        units:
          - name: ringfleet-node.service
      vars:
        member_options:
          - -Dcassandra.auto_bootstrap=false
          - "-Dcassandra.initial_token={{ member_hosts.keys() | list | ringfleet.core.initial_tokens(inventory_hostname, member_token_count) | join(',') }}"
          # Every node knows the default superuser, with which the first administrator is created.
          - "-Dcassandra.system_auth.default_rf={{ member_hosts | length }}"
          - -Dcassandra.superuser_setup_delay_ms=2000
        member_token_count: "{{ member_cassandra_settings.num_tokens | default(member_tokens) }}"

    # On each host, because only that host knows why its node has failed.
    - name: Wait until the ring nodes accept clients
      ringfleet.core.ring_admin:
        command: listens
        config: "{{ member_ring_config }}"
        passwords: "{{ member_passwords }}"
        program: "{{ member_ringadmin }}"

    - name: Create the users and the tables
      ringfleet.core.ring_admin:
        command: create
        config: "{{ member_ring_config }}"
        passwords: "{{ member_passwords }}"
        program: "{{ member_ringadmin }}"
      register: member_created
      when: inventory_hostname == ansible_play_batch[0]

    - name: Repair the ring after an interrupted creation
      ansible.builtin.include_tasks: repair.yml
      vars:
        member_copies: "{{ member_created }}"
      when: inventory_hostname == ansible_play_batch[0] and member_created.repair

    - name: Record the membership
      ringfleet.core.host_state:
        absent: ["{{ member_first_start }}"]
        files:
          - { path: "{{ member_data_dir }}/host_id", content: "{{ hostvars[ansible_play_batch[0]].member_created.host_ids[member_address] }}\n" }
          - { path: "{{ member_data_dir }}/joined", content: "{{ member_ring }}\n" }
