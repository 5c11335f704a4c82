# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A fleet is upgraded to a version with its protocol, one host first, and then to the next protocol. A container keeps running.

Newer tables cannot be downgraded, so the fleet must be uninstalled after this test. test_2_uninstall.py does that."""
from __future__ import annotations

from chaos.ring import Ring

from ansible_collections.ringfleet.core.plugins.module_utils.version import PROTOCOL

from life import newer


def versions(fleet):
    """{host: version in its heartbeat} of all members."""
    return {each['host']: each['heartbeat']['version'] for each in fleet[3].call('host.info')['hosts'] if each['state'] != 'left'}


def test_an_upgrade_host_by_host_keeps_containers_running(fleet, name, tmp_path):
    collections = newer.make(tmp_path / 'newer', '8.0.0')
    fleet[1].run(name)
    fleet.wait_for_adoption(name)
    before, older = fleet[1].inspect(name), versions(fleet)
    first = fleet[1].name
    code, output = fleet.playbook('upgrade', '-e', 'ringfleet_target=%s' % first, collections=collections)
    assert code == 0, output
    fleet.until(lambda: versions(fleet) == dict(older, **{first: '8.0.0'}), 'the first host to report the new version')
    after = fleet[1].inspect(name)
    assert (after['Id'], after['State']['StartedAt']) == (before['Id'], before['State']['StartedAt'])

    # Hosts of different versions can move a container to each other.
    for source, target in ((fleet[1], fleet[2]), (fleet[2], fleet[1])):
        result = source.module('migrate', name=name, host=target.name)
        assert not result['failed'], result
        fleet.until(lambda target=target: fleet.row(name)['owner'] == target.name and not fleet.row(name)['move'], 'the end of the move')
        fleet.assert_runs_once(name)

    collections = newer.make(tmp_path / 'next', '9.0.0', PROTOCOL + 1)
    code, output = fleet.playbook('upgrade', '-e', 'ringfleet_target=%s' % first, collections=collections)
    assert (code != 0, 'all hosts switch together' in output) == (True, True), output
    code, output = fleet.playbook('upgrade', collections=collections)
    assert code == 0, output
    fleet.until(lambda: set(versions(fleet).values()) == {'9.0.0'}, 'all hosts to report the new version')
    fleet.assert_runs_once(name)
    ring = Ring([host.name for host in fleet.hosts], tmp_path)
    try:
        assert ring.rows('fleet', 'key')['schema']['value'] == str(PROTOCOL + 1)
        # The table can also have rows of hosts from the contract tests.
        heartbeats = ring.rows('heartbeats', 'host')
        assert {heartbeats[host.name][newer.COLUMN] for host in fleet.hosts} == {'hello'}
    finally:
        ring.close()
    code, output = fleet.playbook('upgrade', '-e', 'ringfleet_target=%s' % first, collections=collections)
    assert (code, set(fleet.changes(output).values())) == (0, {0}), output
    # The older collection refuses to run and changes nothing.
    code, output = fleet.playbook('upgrade')
    assert (code != 0, 'Use the newer collection' in ' '.join(output.split())) == (True, True), output
