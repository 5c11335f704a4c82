---
- name: Refuse projects that are unknown or invalid
  ansible.builtin.fail:
    msg: "Nothing was deployed. {{ maintenance_problems | join(' ') }}"
  when: maintenance_problems | length > 0
  vars:
    maintenance_problems: "{{ ringfleet_projects | default(none) | ringfleet.core.project_problems(maintenance_chosen, maintenance_forced) }}"

- name: Ask where the applications run
  ringfleet.core.workload_info:
  register: maintenance_running
  when: inventory_hostname == fleet_speaker

- name: Deploy the projects and report the result
  block:
    # Any member could pass a project on. Its own host saves that hop, and the hosts work at the same time.
    # "default(omit)" would also leave out a value that names an undefined variable.
    - name: Deploy the projects of this host
      ringfleet.core.project:
        name: "{{ item }}"
        src: "{{ [maintenance_sources, maintenance_project.src | expanduser] | path_join if 'src' in maintenance_project else omit }}"
        folder: "{{ maintenance_project.folder if 'folder' in maintenance_project else omit }}"
        state: "{{ maintenance_project.state if 'state' in maintenance_project else omit }}"
        env: "{{ maintenance_project.env if 'env' in maintenance_project else omit }}"
        registries: "{{ maintenance_project.registries if 'registries' in maintenance_project else omit }}"
        build: "{{ maintenance_project.build if 'build' in maintenance_project else omit }}"
        images: "{{ maintenance_project.images if 'images' in maintenance_project else omit }}"
        files: "{{ maintenance_project.files if 'files' in maintenance_project else omit }}"
        include: "{{ maintenance_project.include if 'include' in maintenance_project else omit }}"
        profiles: "{{ maintenance_project.profiles if 'profiles' in maintenance_project else omit }}"
        refresh: "{{ ringfleet_refresh | default(omit) }}"
        trial: "{{ ringfleet_trial if ringfleet_trial | default('') else maintenance_project.trial if 'trial' in maintenance_project else omit }}"
        force: "{{ item in maintenance_forced }}"
      loop: "{{ maintenance_chosen or ringfleet_projects | list }}"
      when: inventory_hostname == maintenance_owners.get(item, fleet_speaker)
      register: maintenance_deployed
      vars:
        maintenance_project: "{{ ringfleet_projects[item] }}"
        maintenance_owners: >-
          {{ hostvars[fleet_speaker].maintenance_running.workloads | selectattr('owner', 'in', maintenance_answering) | items2dict('name', 'owner') }}
  always:
    - name: Show the result
      ansible.builtin.debug:
        msg: "{{ [maintenance_lines, maintenance_unlisted | map('regex_replace', '$', ' runs, but ringfleet_projects does not list it.') | list] | flatten }}"
      when: inventory_hostname == fleet_speaker
      vars:
        maintenance_lines: >-
          {{ maintenance_answering | map('extract', hostvars) | map(attribute='maintenance_deployed', default={}) | map(attribute='results', default=[])
             | flatten | selectattr('msg', 'defined') | selectattr('name', 'defined') | map(attribute='msg') | map('regex_findall', '.+') | flatten }}
        maintenance_unlisted: >-
          {{ maintenance_running.workloads | selectattr('owner') | map(attribute='name') | map('split', '@') | map('first')
             | difference(ringfleet_projects | list) | sort }}
