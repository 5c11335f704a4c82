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
      - ringfleet-disks.service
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

# Those of a host that has lost its power stay for hours, and userdel refuses a user with processes. Not by the user alone: a container may have the same id.
- name: End the SSH sessions of other hosts
  ansible.builtin.command:
    argv: [pkill, -u, ringfleet, -f, "^sshd(-session)?: ringfleet(@| |$)"]
  register: uninstall_sessions
  changed_when: uninstall_sessions.rc == 0
  # There may be no session, or no such user. The next task reports a session that stays.
  failed_when: false
  when: uninstall_purge | bool

- name: Delete the users
  ansible.builtin.user:
    name: "{{ item }}"
    state: absent
  loop: "{{ ['ringfleet', 'ringfleet-node'] if uninstall_purge | bool else [] }}"
  # The commands of those sessions end a moment later.
  register: uninstall_user
  until: uninstall_user is not failed
  retries: 10
  delay: 2
