---
# The new version does not know the moves of the old one. It would adopt a container that a move has just stopped as stopped by its user.
- name: Read the pause of the fleet
  ringfleet.core.fleet:
  register: maintenance_fleet

- name: Pause the fleet
  ringfleet.core.fleet:
    paused: true
    reason: "{{ maintenance_pause }}"
  when: maintenance_fleet.pause.reason == ''

- name: Wait until no application is moving
  ringfleet.core.move_info:
    open: true
  register: maintenance_moves
  until: maintenance_moves.moves | default([true]) | length == 0
  retries: "{{ maintenance_after // 2 }}"
  delay: 2
