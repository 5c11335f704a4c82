---
# Takes the access to the ring from the host member_leaving_host, which has left for good. Runs on a member that stays.
- name: Take its access to the ring
  ringfleet.core.ring_admin:
    command: expel
    config: "{{ member_access | combine({'host': member_leaving_host, 'leaving': member_leaving}) }}"
    passwords: "{{ member_passwords }}"
    program: "{{ member_ringadmin }}"
  register: member_expelled
  # The program of an older version does not know this command.
  failed_when: member_expelled is failed and 'invalid choice' not in member_expelled.msg

- name: Warn that its password is still valid
  ansible.builtin.debug:
    msg: >-
      WARNING: {{ member_leaving_host }} can still log in to the ring, because all hosts share one password until each of them has the present version. Run
      the playbook ringfleet.core.upgrade.
  when: member_expelled.shared | default('invalid choice' in member_expelled.msg | default(''))
