---
# All hosts of the play run these steps together. Only the last task changes anything.
- name: Refuse a fleet that is not complete
  ansible.builtin.fail:
    msg: "Nothing was changed. {{ rotate_problems | join(' ') }}"
  when: rotate_problems | length > 0
  vars:
    rotate_unreachable: >-
      {{ ansible_play_hosts_all | select('in', fleet_members) | map('extract', hostvars) | selectattr('fleet_answer.unreachable', 'defined')
         | selectattr('fleet_answer.unreachable') | map(attribute='inventory_hostname') | list }}
    rotate_down: "{{ rotate_present | selectattr('liveness.status', 'equalto', 'down') | map(attribute='host') | union(rotate_unreachable) | sort }}"
    rotate_outside: "{{ fleet_members.keys() | difference(ansible_play_hosts_all) | difference(rotate_down) | sort }}"
    rotate_older: "{{ rotate_present | rejectattr('heartbeat.version', 'equalto', rotate_version) | map(attribute='host') | difference(rotate_down) }}"
    rotate_unused: "{{ rotate_present | rejectattr('state', 'equalto', 'normal') | map(attribute='host') | difference(rotate_down) | sort }}"
    rotate_secret: "{{ ringfleet_secret | default('', true) | trim }}"
    rotate_reasons:
      # Otherwise the fleet would get a new secret that nobody knows of.
      - >-
        {{ 'The inventory has no ringfleet_secret. Set it to the secret that the fleet should have.'
           if not rotate_secret and (member_former_secret or fleet_secret_file is not file) else '' }}
      - >-
        {{ 'ringfleet_secret equals ringfleet_former_secret. Choose a new secret, or remove the former one to keep it.'
           if rotate_secret and rotate_secret == member_former_secret | trim else '' }}
      - >-
        {{ 'Drained or joining: %s. Bring each back with "ringfleet undrain", or remove it with the playbook ringfleet.core.exit.'
           % (rotate_unused | join(', ')) if rotate_unused else '' }}
      - "{{ 'All members change their keys together. Run this without ringfleet_target.' if fleet_targets else '' }}"
      - >-
        {{ 'Down or unreachable: %s. Repair each, or remove it with the playbook ringfleet.core.exit and "-e ringfleet_target=%s -e ringfleet_dead=true".'
           % (rotate_down | join(', '), rotate_down[0]) if rotate_down else '' }}
      - >-
        {{ 'Members that are not part of this run: %s. Run this without --limit, or remove them with the playbook ringfleet.core.exit.'
           % (rotate_outside | join(', ')) if rotate_outside else '' }}
      - >-
        {{ 'Members without version %s of this collection: %s. Upgrade them with the former inventory first, or use the collection of their version.'
           % (rotate_version, rotate_older | sort | join(', ')) if rotate_older else '' }}
    rotate_problems: "{{ rotate_reasons | select | list }}"

- name: Note what the inventory says about this host
  ansible.builtin.set_fact:
    # In the order of the inventory, whose first hosts are the seeds.
    fleet_members: "{{ dict(rotate_names | zip(rotate_names | map('extract', fleet_members))) }}"  # noqa: var-naming[no-role-prefix]
    rotate_has_docker: "{{ inventory_hostname in fleet_members and not member_witness }}"
    rotate_fingerprint: >-
      {{ member_secret | ringfleet.core.for_generation(member_key_generation) | ringfleet.core.derived_key('compare ' ~ member_ca_certificate) }}
  vars:
    rotate_names: "{{ rotate_group | select('in', fleet_members) | list }}"

- name: Refuse hosts with different secrets
  ansible.builtin.fail:
    msg: Nothing was changed. The members have different values of ringfleet_secret, ringfleet_key_generation or ringfleet_ca_certificate.
  when: fleet_members | map('extract', hostvars, 'rotate_fingerprint') | unique | length > 1

- name: Check the secret, the generation and the repositories
  ansible.builtin.include_role:
    name: ringfleet.core.member
    tasks_from: rotation
  vars:
    member_command: check
  when: inventory_hostname in fleet_members

- name: Refuse hosts with different repositories outside
  ansible.builtin.fail:
    msg: Nothing was changed. The members have or read different repositories outside, and only one would be copied. Give all the same ringfleet_offsite.
  when: rotate_keepers | map(attribute='member_rotated.source') | unique | length > 1

- name: Choose the host that acts for the fleet
  ansible.builtin.set_fact:
    rotate_leader: "{{ rotate_keepers[0].inventory_hostname }}"
    rotate_had_ended: "{{ fleet_members | map('extract', hostvars, ['member_rotated', 'has_ended']) is all }}"
    rotate_steps: "{{ [] if ansible_check_mode else rotate_remaining }}"

- name: Check that each member can be changed
  ansible.builtin.include_role:
    name: ringfleet.core.member
    tasks_from: "{{ rotate_check }}"
  loop: "{{ ['identity', 'check'] if inventory_hostname in fleet_members and not member_rotated.has_begun else [] }}"
  loop_control:
    loop_var: rotate_check
  vars:
    member_rotation: { step: trust }

- name: Begin
  when: inventory_hostname == rotate_leader
  block:
    - name: Check that the fleet can do without one host at a time
      ringfleet.core.fleet_health:
        timeout: 60
      when: rotate_has_spare and not member_rotated.has_begun

    - name: Warn of an authority that stays
      ansible.builtin.debug:
        msg: "WARNING: ringfleet_ca_key is the former one, so the ring will still accept the former certificates."
      when: member_rotated.keeps_authority

    - name: Show the steps
      ansible.builtin.debug:
        msg: "{{ rotate_remaining | map('extract', rotate_texts) | list or rotate_nothing }}"
      changed_when: ansible_check_mode and rotate_remaining | length > 0
      vars:
        rotate_nothing: None. To change the keys again, set ringfleet_key_generation to {{ member_key_generation | int + 1 }}.

    - name: Record the rotation, and change the password of the ring's administrator
      ansible.builtin.include_role:
        name: ringfleet.core.member
        tasks_from: rotation
      vars:
        member_command: begin
      when: rotate_steps | length > 0
