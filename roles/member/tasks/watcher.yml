---
- name: Give the watcher its access
  ansible.builtin.import_tasks: admit.yml

- name: Start the watcher
  ringfleet.core.host_state:
    absent: "{{ member_former_ssh_keys }}"
    files:
      - "{{ member_secret_json | combine({'validate': [member_python, '-m', 'ringfleet.watcher.main', '--check-secrets', '%s']}) }}"
      - "{{ member_watcher_json | combine({'validate': [member_python, '-m', 'ringfleet.watcher.main', '--check', '--config', '%s']}) }}"
    units: ["{{ member_watcher_unit }}"]
  register: member_watcher

- name: Wait until the host is a full member
  ringfleet.core.join:
    host: "{{ inventory_hostname }}"
  register: member_joined

- name: Remember what has changed, for the drill
  ansible.builtin.set_fact:
    member_is_new: "{{ not member_checked.joined }}"
    member_changed: >-
      {{ not member_checked.joined or member_stages | default(false) or member_installed is changed or member_watcher is changed or member_joined is changed }}
