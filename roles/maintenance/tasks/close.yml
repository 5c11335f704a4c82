---
# Ends an upgrade that cannot be completed. Runs on all members that may answer.
- name: Close the upgrade
  ignore_unreachable: true
  timeout: 240
  block:
    - name: Go back to the former program
      ringfleet.core.upgrade_step:
        step: back
      register: maintenance_back
      # The other hosts need their failovers all the same.
      ignore_errors: true  # noqa: ignore-errors
      when: maintenance_goes_back

    # On each host, because any of them may be lost.
    - name: Resume the fleet
      ringfleet.core.upgrade_step:
        step: resume
      register: maintenance_resumed
      ignore_errors: true  # noqa: ignore-errors
