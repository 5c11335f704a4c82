---
# Before the switch of an upgrade. The fleet's watchers keep running, and ignore what is added to the ring.
- name: Add the tables and columns of the new program
  ansible.builtin.include_tasks: update_ring.yml
  when: inventory_hostname == ansible_play_batch[0]

- name: Give the new watcher its access
  ansible.builtin.import_tasks: admit.yml

- name: Try the new program
  vars:
    member_trial: /run/ringfleet-trial
  block:
    - name: Check that the new program starts and can read what is stored
      ringfleet.core.host_state:
        # Only a file that is written is validated.
        absent: ["{{ member_trial }}"]
        files:
          - "{{ member_secret_json | combine({'path': member_trial ~ '/secret.json', 'validate': member_main + ['--check-secrets', '%s']}) }}"
          - path: "{{ member_trial }}/watcher.json"
            content: "{{ member_watcher_config | combine({'secret_file': member_trial ~ '/secret.json'}) | to_json }}\n"
            mode: "0600"
            validate: "{{ member_main + ['--trial', '--config', '%s'] }}"
      vars:
        member_main: ["{{ member_new_python }}", -m, ringfleet.watcher.main]
  always:
    - name: Remove the files of the trial
      ringfleet.core.host_state:
        absent: ["{{ member_trial }}"]
