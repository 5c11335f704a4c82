# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Playbooks for maintenance: reboot and failover plan; and the weekly repair."""
from __future__ import annotations

# The hosts of the lab are containers, which stay down after a reboot. This restarts them instead.
RESTART = """
- name: Restart the host
  ansible.builtin.command:
    argv: [docker, restart, -t, "60", "{{ inventory_hostname }}"]
  delegate_to: localhost
  changed_when: true

- name: Wait until the host can be reached
  ansible.builtin.wait_for_connection:
    timeout: 120
"""


def host_info(fleet, name):
    return next(each for each in fleet[1].call('host.info')['hosts'] if each['host'] == name)


def test_a_planned_reboot_moves_nothing(fleet, name, tmp_path):
    fleet[3].run(name, '--restart', 'always')
    fleet.wait_for_adoption(name)
    before, started = fleet.row(name), fleet[3].inspect(name)['State']['StartedAt']
    (tmp_path / 'restart.yml').write_text(RESTART, encoding='utf-8')
    options = ('-e', 'ringfleet_target=%s' % fleet[3].name, '-e', 'maintenance_restart=%s' % (tmp_path / 'restart.yml'))
    code, output = fleet.playbook('reboot', *options, '--check')
    assert (code, '%s would be rebooted' % fleet[3].name in output) == (0, True), output
    assert fleet[3].inspect(name)['State']['StartedAt'] == started
    code, output = fleet.playbook('reboot', *options)
    assert code == 0, output
    fleet.until(lambda: fleet[3].inspect(name)['State']['StartedAt'] != started, 'the container to be started again')
    after = fleet.row(name)
    assert (after['owner'], after['epoch'], after['instance']) == (fleet[3].name, before['epoch'], before['instance'])
    fleet.assert_runs_once(name)
    assert (host_info(fleet, fleet[3].name)['state'], host_info(fleet, fleet[3].name)['maintenance_until']) == ('normal', 0)


def test_the_failover_plan_fails_for_a_pinned_container_unless_that_is_accepted(fleet, name):
    fleet[3].run(name, '-v', '/srv:/srv')
    fleet.wait_for_adoption(name)
    fleet.until(lambda: fleet.row(name)['pinned'], 'the reason why it cannot move')
    options = ('-e', 'ringfleet_target=%s' % fleet[3].name)
    code, output = fleet.playbook('failover_plan', *options)
    text = ' '.join(output.split())
    assert (code != 0, '%s: %s waits: ' % (fleet[3].name, name) in text) == (True, True), output
    code, output = fleet.playbook('failover_plan', *options, '-e', 'ringfleet_accept=%s' % name)
    assert (code, set(fleet.changes(output).values())) == (0, {0}), output
    assert fleet.row(name)['owner'] == fleet[3].name


def test_every_member_knows_when_a_host_repaired_its_data(fleet):
    assert 'ringfleet-repair.timer' in fleet[3].sh('systemctl', 'list-timers', '--all', '--no-legend')
    fleet[3].sh('systemctl', 'start', 'ringfleet-repair.service')
    fleet.until(lambda: (host_info(fleet, fleet[3].name)['repair']['age_s'] or 3600) < 600, 'the repair to be reported')
