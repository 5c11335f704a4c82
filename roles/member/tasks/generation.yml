---
# A new host cannot tell by itself that the inventory is outdated, and the members may not be part of this run.
- name: Read the generation of the keys on the member that has answered
  ansible.builtin.command:
    argv: [sed, -n, 's/^    "generation": \([0-9]*\).*/\1/p', "{{ member_secret_file }}"]
  delegate_to: "{{ item }}"
  loop: "{{ (member_asked.results | default([]) | selectattr('hosts', 'defined') | map(attribute='item') | list)[-1:] }}"
  register: member_generations
  run_once: true
  changed_when: false
  # A host that has left may still answer, but has no keys.
  failed_when: false
  check_mode: false

- name: Refuse an inventory with former keys
  ansible.builtin.fail:
    msg: >-
      Nothing was changed. The inventory is outdated: it has generation {{ member_key_generation }} of the keys, and the fleet has {{ member_present }}.
      Use the ringfleet_key_generation and ringfleet_secret of the last rotation.
  when: member_present | int > member_key_generation | int
  vars:
    member_present: "{{ member_generations.results | map(attribute='stdout', default='') | first | default('') }}"
