---
maintenance_command: /usr/local/bin/ringfleet
# The file that restarts the host. Tests replace it.
maintenance_restart: restart.yml
# The file that upgrades the host. Tests replace it.
maintenance_install: install.yml
# What it runs of the role member.
maintenance_part: main
# Differs after each boot.
maintenance_boot_file: /proc/sys/kernel/random/boot_id
# Seconds to wait for a healthy fleet before a host is changed, and after an upgrade.
maintenance_before: 20
maintenance_after: 300
# The longest time for which the host of an interrupted run counts as being restarted.
maintenance_upgrade_timeout: 900
maintenance_reboot_timeout: "{{ ringfleet_reboot_timeout | default(900) | ringfleet.core.seconds }}"

# After close.yml: a sentence about the hosts in maintenance_expected on which it has not worked, or ''.
maintenance_still_open: >-
  {% set closed = ansible_play_hosts | map('extract', hostvars) | selectattr('maintenance_resumed.changed', 'defined')
     | rejectattr('maintenance_back.msg', 'defined') | rejectattr('maintenance_resumed.msg', 'defined') | map(attribute='inventory_hostname') -%}
  {% set others = maintenance_expected | difference(closed) | sort -%}
  {{ 'The upgrade may still be open on %s, so failovers may be off. Run this again for all hosts.' % (others | join(', ')) if others else '' }}

# A member that watches over this host, another one if possible.
maintenance_witness: "{{ ((maintenance_answering | difference([inventory_hostname]) | sort) + [inventory_hostname]) | first }}"
maintenance_answering: >-
  {{ maintenance_group | intersect(ansible_play_hosts_all) | map('extract', hostvars) | selectattr('fleet_answer', 'defined')
     | selectattr('fleet_answer.hosts', 'defined') | map(attribute='inventory_hostname') }}
maintenance_addresses: >-
  {{ fleet_members.values() | list
     + maintenance_group | map('extract', hostvars) | map(attribute='ringfleet_more_addresses', default=[]) | flatten | select('search', ':') | list }}
maintenance_group: "{{ groups[ringfleet_hosts | default('ringfleet')] }}"

# For deploy.yml: lists of projects, and the folder to which their sources are relative.
maintenance_chosen: "{{ [ringfleet_only | default([], true)] | flatten | map('string') | map('split', ',') | flatten | map('trim') | select | unique }}"
maintenance_forced: "{{ [ringfleet_force | default([], true)] | flatten | map('string') | map('split', ',') | flatten | map('trim') | select | unique }}"
maintenance_sources: "{{ ringfleet_sources | default(inventory_dir, true) | default('.', true) | expanduser | realpath }}"
