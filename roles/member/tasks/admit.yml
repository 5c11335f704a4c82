---
# Its password belongs to the key that this machine made when it joined. So a machine that is lost does not know the password of another one that gets
# its name later.
- name: Read the key of this host
  ansible.builtin.slurp:
    src: "{{ member_ssh_key }}.pub"
  register: member_host_key
  # In check mode, a new host has none.
  failed_when: member_host_key is failed and not ansible_check_mode

# Before the watcher gets the password. An interrupted run leaves it the old one, which is still valid.
- name: Let the watcher log in to the ring
  ringfleet.core.ring_admin:
    command: admit
    config: "{{ member_access | combine({'host': inventory_hostname}) }}"
    passwords: "{{ member_passwords | combine({'host': member_watcher_secrets.store_password}) }}"
    program: "{{ member_ringadmin }}"
  when: not ansible_check_mode

- name: Let the present password open the restore points of this host
  ringfleet.core.rotation:
    command: adopt
    request: "{{ member_key_request | to_json }}"
  when: member_is_rotated
