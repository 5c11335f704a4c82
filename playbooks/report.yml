---
# Saves the page about the fleet as a file on the controller. See docs/monitor.md#the-live-page.
- name: Check the variables and find a member that answers
  hosts: "{{ ringfleet_hosts | default('ringfleet') }}"
  gather_facts: false
  any_errors_fatal: true
  vars:
    fleet_playbook: report
  tasks:
    - name: Check the variables
      ansible.builtin.import_role:
        name: ringfleet.core.fleet

    - name: Find a member that answers
      ansible.builtin.import_role:
        name: ringfleet.core.fleet
        tasks_from: speaker

- name: Save the page
  hosts: "{{ ringfleet_hosts | default('ringfleet') }}"
  gather_facts: false
  tasks:
    - name: Get the page
      ringfleet.core.fleet_page:
      register: report_page
      when: inventory_hostname == fleet_speaker

    - name: Save the page on the controller
      ansible.builtin.copy:
        content: "{{ report_page.html }}"
        dest: "{{ ringfleet_report | default('ringfleet-report.html', true) }}"
        mode: "0644"
      delegate_to: localhost
      diff: false
      vars:
        ansible_become: false
      when: inventory_hostname == fleet_speaker
