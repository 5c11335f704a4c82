---
# After the loss of all hosts, only their disks and the repository outside know of a rotation.
- name: Look for a later rotation on the host and in the repository outside
  ringfleet.core.rotation:
    command: outdated
    request: "{{ member_key_request | combine({'later': member_later_keys}) | to_json }}"
  register: member_outdated

- name: Refuse to create a ring with former keys
  ansible.builtin.fail:
    msg: >-
      No ring was created. A rotation has replaced the keys of this inventory. On {{ member_knowing[0].inventory_hostname }},
      {{ member_knowing[0].member_outdated.evidence }}. Use the ringfleet_key_generation and ringfleet_secret of the last rotation. For a new fleet, choose a
      new secret.
  when: member_knowing | length > 0
  vars:
    member_knowing: >-
      {{ ansible_play_batch | map('extract', hostvars) | selectattr('member_outdated.evidence', 'defined') | selectattr('member_outdated.evidence') | list }}

- name: Warn that the repository outside was not checked
  ansible.builtin.debug:
    msg: "WARNING: The repository outside cannot tell whether a rotation has replaced the keys of this inventory: {{ member_outdated.failure }}"
  when: member_outdated.failure != ''
