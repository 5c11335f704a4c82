---
# Everything on the host except for the membership in the ring. The ring node and the watcher are started later.
- name: Install the program and the ring node
  ringfleet.core.host_state:
    cache: "{{ member_cache }}"
    users:
      - { name: ringfleet-node, home: "{{ member_data_dir }}" }
      # sshd runs the forced command with the user's shell.
      - { name: ringfleet, home: /var/lib/ringfleet/transfer, shell: /bin/sh }
    folders:
      - { path: /opt/ringfleet }
      - { path: /opt/ringfleet/bin }
      - { path: "{{ member_native_dir }}", owner: ringfleet-node, group: ringfleet-node, mode: "0700" }
      - { path: /etc/needrestart }
      - { path: /etc/needrestart/conf.d }
      - { path: /etc/ringfleet }
      - { path: /etc/ringfleet/tls }
      - { path: /etc/ringfleet/ssh, mode: "0700" }
      - { path: "{{ member_config_dir }}", group: ringfleet-node, mode: "0750" }
      - { path: /var/lib/ringfleet }
      - { path: "{{ member_data_dir }}", owner: ringfleet-node, group: ringfleet-node, mode: "0750" }
      - { path: "{{ member_guard_orders | dirname }}" }
      - { path: /var/lib/ringfleet/transfer, group: ringfleet, mode: "0750" }
      - { path: /var/lib/ringfleet/transfer/incoming, owner: ringfleet, group: ringfleet, mode: "0700" }
    archives: "{{ member_archives + ([member_restic] if member_needs_restic else []) }}"
    links:
      - { path: "{{ member_home }}/lib/agent-jamm", target: "jamm-*.jar" }
    ssh_keys:
      - { path: "{{ member_ssh_key }}", comment: "ringfleet {{ inventory_hostname }}" }
    absent: "{{ [] if member_step == 'trust' else ['/etc/ringfleet/tls/next.pem'] }}"
    way_back: "{{ omit if member_upgrade.migrates | default(false) else 'end' }}"
    files: "{{ member_files + ([] if member_stages | default(false) else member_program_files) }}"
    units: "{{ ([] if member_stages | default(false) else member_program_units) + member_units }}"
  register: member_installed
  vars:
    member_authorities: "{{ member_certificate.ca ~ (member_rotation.authority if member_has_both_keys else '') }}"
    member_archives:
      - "{{ member_venv | combine({'link': ''} if member_stages | default(false) else {}) }}"
      - path: "{{ member_home }}"
        source: "{{ member_cassandra_archive }}"
        checksum: "{{ member_cassandra_checksum }}"
        strip_components: 1
    # A host that joins an existing ring gets its seeds in start_node.yml.
    member_current_seeds: "{{ member_seeds if member_checked.joined or member_creates_ring else member_checked.seeds }}"
    member_files:
      - path: /etc/ringfleet/tls/ca.pem
        content: "{{ member_authorities }}"
      # The node keeps its certificate until all hosts trust the new authority.
      - path: "/etc/ringfleet/tls/{{ 'next' if member_step == 'trust' else 'node' }}.pem"
        secret: "{{ member_certificate.key }}{{ member_certificate.certificate }}{{ member_certificate.ca }}"
        group: ringfleet-node
        mode: "0640"
      # First the password, then nodetool, then the node's options: nodetool works wherever a run ends. A node that asks for no password ignores it.
      - path: "{{ member_jmx_password_file }}"
        secret: "{{ member_jmx_user }} {{ member_root | ringfleet.core.derived_password('jmx@' ~ inventory_hostname) }}\n"
        group: ringfleet-node
        mode: "0640"
      - path: "{{ member_nodetool }}"
        content: "{{ lookup('ansible.builtin.template', 'ringfleet-nodetool.j2') }}"
        mode: "0755"
      - path: "{{ member_config_dir }}/cassandra.yaml"
        content: "{{ lookup('ansible.builtin.template', 'cassandra.yaml.j2', template_vars={'member_seeds': member_current_seeds}) }}"
        group: ringfleet-node
        mode: "0640"
      - path: "{{ member_config_dir }}/cassandra-rackdc.properties"
        content: "{{ lookup('ansible.builtin.template', 'cassandra-rackdc.properties.j2') }}"
        group: ringfleet-node
        mode: "0640"
      - path: "{{ member_config_dir }}/jvm.args"
        content: "{{ lookup('ansible.builtin.template', 'jvm.args.j2') }}"
        group: ringfleet-node
        mode: "0640"
      - path: "{{ member_config_dir }}/hosts"
        content: "{{ lookup('ansible.builtin.template', 'hosts.j2') }}"
        group: ringfleet-node
        mode: "0640"
      - path: "{{ member_config_dir }}/logback.xml"
        content: "{{ lookup('ansible.builtin.template', 'logback.xml.j2') }}"
        group: ringfleet-node
        mode: "0640"
      - path: "{{ member_config_dir }}/logback-tools.xml"
        content: "{{ lookup('ansible.builtin.template', 'logback-tools.xml.j2') }}"
        group: ringfleet-node
        mode: "0640"
      - path: "{{ member_config_dir }}/logging.properties"
        content: "{{ lookup('ansible.builtin.template', 'logging.properties.j2') }}"
        group: ringfleet-node
        mode: "0640"
      - path: /etc/ssh/sshd_config.d/ringfleet.conf
        content: "{{ lookup('ansible.builtin.template', 'sshd.conf.j2') }}"
        validate: [/usr/sbin/sshd, -t, -f, "%s"]
        reload: "{{ member_checked.ssh_unit }}"
      - path: /etc/systemd/system/ringfleet-repair.service
        content: "{{ lookup('ansible.builtin.template', 'ringfleet-repair.service.j2') }}"
      - path: /etc/systemd/system/ringfleet-ring-view.service
        content: "{{ lookup('ansible.builtin.template', 'ringfleet-ring-view.service.j2') }}"
      - path: /etc/needrestart/conf.d/ringfleet.conf
        content: "{{ lookup('ansible.builtin.template', 'needrestart.conf.j2') }}"
    member_units:
      - name: ringfleet-repair.timer
        content: "{{ lookup('ansible.builtin.template', 'ringfleet-repair.timer.j2') }}"
      - name: ringfleet-node.service
        content: "{{ lookup('ansible.builtin.template', 'ringfleet-node.service.j2') }}"
        # Without the seeds, which a running node does not need.
        config: >-
          {{ member_certificate.certificate ~ member_authorities ~ lookup('ansible.builtin.template', 'jvm.args.j2')
             ~ lookup('ansible.builtin.template', 'cassandra-rackdc.properties.j2')
             ~ lookup('ansible.builtin.template', 'cassandra.yaml.j2', template_vars={'member_seeds': []}) }}
        start: false
