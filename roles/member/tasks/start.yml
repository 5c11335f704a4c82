---
# Starts or restarts what prepare.yml has installed.
- name: Start the ring node
  ansible.builtin.import_tasks: ring.yml
  when: not ansible_check_mode

- name: Start the watcher
  ansible.builtin.import_tasks: watcher.yml

- name: Share the virtual IP address
  ansible.builtin.import_tasks: virtual_ip.yml
