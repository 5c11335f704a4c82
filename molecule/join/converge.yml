---
# The first run of this scenario creates the ring in two steps, because one host fails in between. Later runs skip this.
- name: Let the creation of the ring fail on one host
  hosts: ringfleet[-1]
  gather_facts: false
  vars:
    drop_in: /run/systemd/system/ringfleet-node.service.d/broken.conf
  tasks:
    - name: Check whether the host is a member
      ansible.builtin.stat:
        path: /var/lib/ringfleet/node/joined
      register: joined

    - name: Join while the ring node of this host cannot start
      when: not joined.stat.exists
      block:
        - name: Create the folder of the broken setting
          ansible.builtin.file:
            path: "{{ drop_in | dirname }}"
            state: directory
            mode: "0755"

        - name: Break the ring node
          ansible.builtin.copy:
            content: "[Service]\nExecStartPre=/bin/false\n"
            dest: "{{ drop_in }}"
            mode: "0644"

        - name: Join
          ansible.builtin.command:
            argv: [ansible-playbook, -i, "{{ ansible_inventory_sources[-1] }}", ringfleet.core.join]
          delegate_to: localhost
          vars:
            ansible_connection: local
          register: failed_join
          changed_when: true
          failed_when: failed_join.rc == 0 or 'journalctl -u ringfleet-node.service' not in failed_join.stderr

        - name: Repair the ring node
          ansible.builtin.file:
            path: "{{ drop_in }}"
            state: absent

- name: Join the hosts
  ansible.builtin.import_playbook: ringfleet.core.join

- name: Start containers as a user would
  hosts: ringfleet[0]
  gather_facts: false
  tasks:
    - name: Start a container that moves without downtime
      community.docker.docker_container:
        name: shop
        image: rflab-web:1
        pull: never
        env:
          GREETING: "it's \"quoted\" & $odd"
          SHOP_PASSWORD: planted-molecule-secret
        labels:
          ringfleet.managed: "true"
          ringfleet.mode: start-first
        healthcheck:
          test: [CMD, wget, -q, -O, /dev/null, "http://127.0.0.1/"]
          interval: 1s
        restart_policy: unless-stopped

    - name: Start a container that publishes a port
      community.docker.docker_container:
        name: wiki
        image: rflab-web:1
        pull: never
        published_ports:
          - "8081:80"
        labels:
          ringfleet.managed: "true"
        restart_policy: always

    - name: Start a container that the fleet must ignore
      community.docker.docker_container:
        name: private
        image: rflab-web:1
        pull: never
