---
# Makes the fleet run the projects of ringfleet_projects, or those of ringfleet_only. See docs/git.md.
- name: Check the variables and find a member that answers
  hosts: "{{ ringfleet_hosts | default('ringfleet') }}"
  gather_facts: false
  any_errors_fatal: true
  vars:
    fleet_playbook: deploy
  tasks:
    - name: Check the variables
      ansible.builtin.import_role:
        name: ringfleet.core.fleet

    - name: Find a member that answers
      ansible.builtin.import_role:
        name: ringfleet.core.fleet
        tasks_from: speaker

- name: Deploy the projects
  hosts: "{{ ringfleet_hosts | default('ringfleet') }}"
  gather_facts: false
  tasks:
    - name: Deploy the projects
      ansible.builtin.include_role:
        name: ringfleet.core.maintenance
        tasks_from: deploy
      # A host that is down must not fail the run.
      when: fleet_answer.hosts is defined
