---
- name: Remove the services and the files of ringfleet
  ringfleet.core.host_state:
    stopped: "{{ uninstall_units }}"
    without_placeholders: true
    absent: "{{ uninstall_files + (uninstall_data if uninstall_purge | bool else []) }}"
  vars:
    uninstall_units:
      - ringfleet-address.service
      - ringfleet-watcher.service
      - ringfleet-away.service
      - ringfleet-guard.service
      - ringfleet-localhost.service
      - ringfleet-mesh.service
      - ringfleet-repair.timer
      - ringfleet-node.service
    uninstall_files: >-
      {{ uninstall_units | map('regex_replace', '^', '/etc/systemd/system/') | list
         + ['/etc/systemd/system/ringfleet-repair.service', '/etc/systemd/system/ringfleet-ring-view.service', '/usr/local/bin/ringfleet',
            '/etc/ssh/sshd_config.d/ringfleet.conf', '/etc/needrestart/conf.d/ringfleet.conf'] }}
    uninstall_data: [/var/lib/ringfleet, /etc/ringfleet, /opt/ringfleet]

- name: Delete the users
  ansible.builtin.user:
    name: "{{ item }}"
    state: absent
  loop: "{{ ['ringfleet', 'ringfleet-node'] if uninstall_purge | bool else [] }}"
