---
rotate_texts:
  trust: "trust: each watcher restarts with new keys for the ring, SSH, the tunnel, the page and restore points, and accepts both generations"
  switch: "switch: each ring node gets its new certificate, and each watcher restarts to seal and sign with the new key"
  seal: "seal: the former logins are dropped, and the stored configuration is sealed with the new key"
  retire: "retire: each ring node and watcher restarts without the former keys"
  copy: "copy: the restore points outside are copied to their new place, if there are any"
rotate_group: "{{ groups[ringfleet_hosts | default('ringfleet')] }}"
rotate_present: "{{ hostvars[fleet_speaker].fleet_answer.hosts | rejectattr('state', 'equalto', 'left') | list }}"
rotate_program: "{{ lookup('ansible.builtin.file', role_path ~ '/../../plugins/module_utils/version.py') }}"
rotate_version: >-
  {{ (rotate_program | regex_search("VERSION = '[0-9.]+'")).split("'")[1] }}
# Smaller fleets cannot do without a host, and never fail over.
rotate_has_spare: "{{ fleet_members | length > 2 }}"
rotate_keepers: "{{ fleet_members | map('extract', hostvars) | selectattr('rotate_has_docker') | list }}"
rotate_remaining: "{{ fleet_members | map('extract', hostvars, ['member_rotated', 'steps']) | flatten | unique }}"
