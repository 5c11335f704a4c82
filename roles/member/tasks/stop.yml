---
# Stops all services of a host that has left the fleet. Its containers and the state of its watcher stay.
- name: Stop and disable the services
  ringfleet.core.host_state:
    stopped:
      - ringfleet-address.service
      - ringfleet-watcher.service
      - ringfleet-away.service
      - ringfleet-disks.service
      - ringfleet-guard.service
      - ringfleet-localhost.service
      - ringfleet-mesh.service
      - ringfleet-repair.timer
      - ringfleet-node.service
    without_placeholders: true

- name: Set the data of the ring node aside
  ansible.builtin.include_tasks: set_aside.yml
