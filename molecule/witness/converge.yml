---
- name: Empty the first host, because a witness runs no applications
  hosts: ringfleet
  gather_facts: false
  tasks:
    - name: Remove the containers of the scenario join
      community.docker.docker_container:
        name: "{{ item }}"
        state: absent
        stop_timeout: 1
      loop: [shop, wiki]

    - name: Wait until the fleet has released them
      ringfleet.core.workload_info:
      register: left
      until: left.workloads | selectattr('owner', 'eq', groups.ringfleet[0]) | length == 0
      retries: 60
      delay: 2
      when: inventory_hostname == groups.ringfleet[0]

- name: Undo what Docker has set on the future witness
  hosts: ringfleet[0]
  gather_facts: false
  tasks:
    - name: Turn IP forwarding off unless the host is a witness already
      ansible.builtin.shell: >-
        grep -q '"docker_url": ""' /etc/ringfleet/watcher.json || sysctl net.ipv4.ip_forward=0
      register: forwarding
      changed_when: forwarding.stdout != ''

- name: Make the first host a witness
  ansible.builtin.import_playbook: ringfleet.core.join
  vars:
    ringfleet_witness: "{{ inventory_hostname == groups.ringfleet[0] }}"

- name: Stop Docker on the witness
  hosts: ringfleet[0]
  gather_facts: false
  tasks:
    - name: Stop Docker
      ansible.builtin.systemd_service:
        name: "{{ item }}"
        state: stopped
        enabled: false
      loop: [docker.socket, docker.service]

- name: Start containers
  hosts: ringfleet[1]
  gather_facts: false
  tasks:
    - name: Start them
      community.docker.docker_container:
        name: "witness-{{ item }}"
        image: rflab-web:1
        pull: never
        published_ports: ["{{ 8060 + item }}:80"]
        restart_policy: always
        labels:
          ringfleet.managed: "true"
      loop: [1, 2]

- name: Move one of them
  hosts: ringfleet[0]
  gather_facts: false
  tasks:
    - name: Wait until the fleet can move them
      ringfleet.core.workload_info:
      register: known
      until: known.workloads | selectattr('name', 'match', 'witness-') | selectattr('spec_hash') | length == 2
      retries: 60
      delay: 1

    - name: Move the first one
      ringfleet.core.migrate:
        name: witness-1
        host: "{{ groups.ringfleet[2] }}"
