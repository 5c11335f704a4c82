---
# Sets member_switched. A host that fails or is lost must not end the run, because the others have to go back.
- name: Switch to the new program
  ringfleet.core.host_state:
    way_back: begin
    archives: ["{{ member_venv }}"]
    files: "{{ member_program_files + [member_secret_json, member_watcher_json] }}"
    units: "{{ member_program_units + [member_watcher_unit] }}"
  register: member_switched
  timeout: 240
  ignore_unreachable: true
  ignore_errors: true  # noqa: ignore-errors
