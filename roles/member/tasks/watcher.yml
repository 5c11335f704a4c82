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
  register: member_admitted
  when: not ansible_check_mode

- name: Let the present password open the restore points of this host
  ringfleet.core.rotation:
    command: adopt
    request: "{{ member_key_request | to_json }}"
  when: member_is_rotated

- name: Start the watcher
  ringfleet.core.host_state:
    absent: "{{ member_former_ssh_keys }}"
    files:
      - path: /etc/ringfleet/secret.json
        secret: "{{ member_watcher_secrets | to_nice_json }}\n"
        mode: "0600"
        validate: ["{{ member_python }}", -m, ringfleet.watcher.main, --check-secrets, "%s"]
      - path: /etc/ringfleet/watcher.json
        content: "{{ member_watcher_config | to_nice_json }}\n"
        mode: "0600"
        validate: ["{{ member_python }}", -m, ringfleet.watcher.main, --check, --config, "%s"]
    units:
      - name: ringfleet-watcher.service
        content: "{{ lookup('ansible.builtin.template', 'ringfleet-watcher.service.j2') }}"
        config: "{{ [member_watcher_config, member_watcher_secrets | to_json | hash('sha256'), member_program.key] | to_json }}"
  register: member_watcher

- name: Wait until the host is a full member
  ringfleet.core.join:
    host: "{{ inventory_hostname }}"
  register: member_joined

- name: Remember what has changed, for the drill
  ansible.builtin.set_fact:
    member_is_new: "{{ not member_checked.joined }}"
    member_changed: "{{ not member_checked.joined or member_installed is changed or member_watcher is changed or member_joined is changed }}"

- name: Drop the password that older versions share once no host needs it
  ringfleet.core.ring_admin:
    command: settle
    config: "{{ member_ring_config }}"
    passwords: "{{ member_passwords }}"
    program: "{{ member_ringadmin }}"
  when: member_admitted.shared | default(false)
