# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The inventory plugin with a real ring, and the permissions of its database role."""
from __future__ import annotations

import json
import os
import subprocess

import pytest
from ansible_collections.ringfleet.core.plugins.plugin_utils import ring_reader, trust
from ansible_collections.ringfleet.core.plugins.plugin_utils.certificates import authority
from lab import hosts, inventory


@pytest.fixture
def options():
    """Options of the plugin for a user who does not have the secret of the fleet."""
    return {'plugin': 'ringfleet.core.ring', 'contact_points': [hosts.address(1), hosts.address(2)], 'ca': authority(inventory.SECRET).pem,
            'password': trust.password(inventory.SECRET, 'ringfleet_reader'), 'timeout': 20}


def list_inventory(folder, options):
    """(inventory or None if ansible-inventory failed, its error output)."""
    path = folder / 'lab.ring.yml'
    path.write_text(json.dumps(options))
    done = subprocess.run(['ansible-inventory', '-i', str(path), '--list'], capture_output=True, text=True, check=False,
                          env=dict(os.environ, ANSIBLE_NOCOLOR='1', ANSIBLE_INVENTORY_ANY_UNPARSED_IS_FAILED='true'))
    return (json.loads(done.stdout) if done.returncode == 0 else None), done.stderr


def test_the_inventory_has_the_members_and_their_containers(fleet, name, tmp_path, options):
    fleet[1].run(name)
    fleet.wait_for_adoption(name)
    found, errors = list_inventory(tmp_path, options)
    assert found is not None, errors
    assert sorted(found['state_normal']['hosts']) == [host.name for host in fleet.hosts]
    assert found['runs_%s' % name.replace('-', '_')]['hosts'] == [fleet[1].name]
    variables = found['_meta']['hostvars'][fleet[1].name]
    assert variables['ansible_host'] == {'__ansible_unsafe': hosts.address(1)}
    assert variables['ring_load']['cpu_capacity'] > 0


def test_a_wrong_password_and_a_silent_ring_are_reported(fleet, tmp_path, options):
    found, errors = list_inventory(tmp_path, dict(options, password='wrong'))
    assert (found, 'refuses the user ringfleet_reader' in ' '.join(errors.split())) == (None, True)
    found, errors = list_inventory(tmp_path, dict(options, port=9, timeout=3))
    assert (found, 'does not answer' in ' '.join(errors.split())) == (None, True)
    found, errors = list_inventory(tmp_path, dict(options, port=9, timeout=3, strict_ring=False))
    assert found['_meta']['hostvars'] == {}


def test_the_database_role_can_neither_write_nor_read_accounts(fleet, options):
    session = ring_reader.open_ring(options['contact_points'], 9042, options['ca'], 'ringfleet_reader', options['password'], 20.0)
    try:
        assert ring_reader.read(session)['hosts']
        for query in ("INSERT INTO ringfleet.fleet (key, value) VALUES ('x', 'y')", 'SELECT * FROM system_auth.roles', 'TRUNCATE ringfleet.specs'):
            with pytest.raises(ring_reader.DriverException) as caught:
                session.execute(query)
            assert type(caught.value).__name__ == 'Unauthorized'
    finally:
        session.cluster.shutdown()
