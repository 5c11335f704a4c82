---
# Before a new ring is created, so that the secret and the generation can still be corrected.
- name: Look in the ring, on the host and in the repository outside
  ringfleet.core.rotation:
    command: find
    request: "{{ member_key_request | to_json }}"
  register: member_search

- name: Use what any host has found
  ansible.builtin.set_fact:
    member_found_lineage: >-
      {{ ansible_play_batch | map('extract', hostvars) | map(attribute='member_search.lineage', default='') | select | first | default('') }}

- name: Refuse to go on without the former keys
  ansible.builtin.fail:
    msg: >-
      Neither a host nor the repository outside knows a rotation of the ring {{ member_ring }} to generation {{ member_key_generation }} with this
      ringfleet_secret{{ ' (' ~ member_search.failure ~ ')' if member_search.failure else '' }}. Correct these variables or ringfleet_offsite. For a new
      fleet without the former restore points, choose a new secret and remove ringfleet_key_generation.
  when: member_found_lineage == '' and not ansible_check_mode
