---
- name: Refuse unknown variables and wrong types
  ansible.builtin.fail:
    msg: "Nothing was changed on any host. {{ fleet_problems | join('; ') }}"
  when: fleet_problems | length > 0
  vars:
    # Only the playbook deploy needs the secrets of the projects.
    fleet_names: >-
      {{ query('ansible.builtin.varnames', '^ringfleet_(?!projects$)') | difference(['ringfleet_target'] if fleet_playbook | default('') else []) }}
    fleet_given: "{{ dict(fleet_names | zip(query('ansible.builtin.vars', *fleet_names))) }}"
    fleet_known: "{{ fleet_variables | combine(fleet_playbook_variables[fleet_playbook | default(fleet_next_playbook) | default('')] | default({})) }}"
    fleet_target: "{{ {'ringfleet_target': fleet_selected} if fleet_selected else {} }}"
    fleet_problems: "{{ fleet_given | combine(fleet_target) | ringfleet.core.variable_problems(fleet_known) }}"

# Otherwise the failure of one host would switch off another.
- name: Refuse a fence agent that several hosts share
  ansible.builtin.fail:
    msg: "Nothing was changed on any host. {{ fleet_alike | join(', ') }} have the same ringfleet_fence. Give each host its own ip or plug."
  when:
    - ringfleet_fence | default({}) | length > 0
    - fleet_alike | length > 1
  vars:
    fleet_alike: >-
      {{ groups[fleet_group] | map('extract', hostvars) | selectattr('ringfleet_fence', 'defined')
         | selectattr('ringfleet_fence', 'equalto', ringfleet_fence) | map(attribute='inventory_hostname') | list }}

- name: Remember the selected hosts
  ansible.builtin.set_fact:
    fleet_targets: "{{ fleet_selected }}"
  when: fleet_playbook | default('') != ''
