---
# Runs member_command of the module rotation for the playbook rotate, with the keys of this role.
- name: "Run the rotation's command {{ member_command }}"
  ringfleet.core.rotation:
    command: "{{ member_command }}"
    request: "{{ member_key_request | combine({'abandon': member_abandon, 'step': member_due | default('')}) | to_json }}"
  register: member_rotated
