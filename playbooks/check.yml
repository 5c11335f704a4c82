---
# Shows what a fleet could do for the applications of these Docker hosts. Needs nothing on them and changes nothing.
# See docs/install.md#check-your-applications-first.
- name: Check the applications
  hosts: "{{ ringfleet_hosts | default('ringfleet') }}"
  gather_facts: false
  tasks:
    - name: Check the controller
      ansible.builtin.import_role:
        name: ringfleet.core.fleet
        tasks_from: controller

    - name: Check the applications of the host
      ringfleet.core.workload_check:
      register: check_result
      when: not ringfleet_witness | default(false) | bool

    - name: Show the result
      ansible.builtin.debug:
        msg: "{{ check_result.workloads | default([]) | map(attribute='text') | list or ['This host has no containers.'] }}"

    # On the next host, because a machine often cannot reach its own management board.
    - name: Test the fence agent of the host
      ringfleet.core.fence_check:
        agent: "{{ ringfleet_fence.agent | default('') }}"
        parameters: "{{ ringfleet_fence | dict2items | rejectattr('key', 'equalto', 'agent') | items2dict }}"
      delegate_to: "{{ (ansible_play_hosts * 2)[ansible_play_hosts.index(inventory_hostname) + 1] }}"
      when: ringfleet_fence | default({}) | length > 0
