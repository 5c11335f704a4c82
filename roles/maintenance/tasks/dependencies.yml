---
# Sets maintenance_dependent: the managed applications of this host that take something from it.
- name: Find the managed applications
  ringfleet.core.workload_info:
  register: maintenance_managed

- name: Find what the applications take from this host
  ringfleet.core.workload_check:
    docker_socket: "{{ '' if ringfleet_witness | default(false) | bool else omit }}"
    members: "{{ maintenance_addresses }}"
    more_addresses: "{{ ringfleet_more_addresses | default([]) }}"
    ports: "{{ maintenance_managed.workloads | selectattr('owner') | selectattr('ports', 'defined') | map(attribute='ports') | flatten }}"
  register: maintenance_checked

- name: Keep the managed applications of this host
  ansible.builtin.set_fact:
    maintenance_dependent: "{{ maintenance_checked.workloads | selectattr('name', 'in', maintenance_own) | selectattr('dependencies') | list }}"
  vars:
    maintenance_own: >-
      {{ maintenance_managed.workloads | selectattr('owner', 'eq', inventory_hostname) | map(attribute='name') | map('regex_replace', '@.*', '') | list }}
