---
# Checks the host and installs. The ring node and the watcher keep running as they are.
- name: Check the names of the hosts
  ansible.builtin.import_tasks: identity.yml

- name: Compare the keys with those of the fleet
  ansible.builtin.import_tasks: generation.yml

- name: Check the host
  ansible.builtin.import_tasks: check.yml

# Before Java is installed, so that a missing wheel leaves the host unchanged.
- name: Pack the program on the controller
  ansible.builtin.set_fact:
    member_program: >-
      {{ lookup('ringfleet.core.program', python=member_checked.python, architecture=member_checked.architecture,
                packages=member_packages + (member_notify_packages if member_notify else []), wheels=member_wheels, cache=member_cache) }}

- name: Determine whether the program waits for the switch of an upgrade
  ansible.builtin.set_fact:
    member_stages: "{{ member_upgrade != {} and not ansible_check_mode and (member_upgrade.migrates or member_checked.program != member_venv.path) }}"

- name: Determine who creates or joins a ring
  ansible.builtin.import_tasks: plan.yml

- name: Install Java
  ansible.builtin.include_tasks: java.yml
  when: not member_checked.java

- name: Install BusyBox, from which drills make their image
  ansible.builtin.apt:
    name: busybox-static
    install_recommends: false
    update_cache: true
  # Without it, the drill says what is missing.
  failed_when: false
  when: member_busybox and not member_witness and not member_checked.busybox and member_checked.system[0] in member_systems

- name: Install ringfleet
  ansible.builtin.import_tasks: install.yml

- name: Check that a new ring does not get former keys
  ansible.builtin.include_tasks: outdated.yml
  when: member_creates_ring and not ansible_check_mode

- name: Find the former keys of a rotated fleet
  ansible.builtin.include_tasks: lineage.yml
  when: member_is_rotated and not member_rotation
