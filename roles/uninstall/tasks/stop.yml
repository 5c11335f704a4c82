---
- name: Stop the watcher and the guard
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
