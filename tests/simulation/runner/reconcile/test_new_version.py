# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A new version of a container whose spec cannot be stored, or is not stored yet."""
from __future__ import annotations

import random

import pytest
from simulator.fixtures.redeploy import MANAGED, NEWER, deploy, states
from simulator.fixtures.host_down import die, fleet_of

# Random data, so that the sealed spec is larger than 1 MiB in spite of compression.
LARGE = '%x' % random.Random(1).getrandbits(12 << 20)


@pytest.fixture
def fleet():
    made = fleet_of(3)
    assert made.row('web').spec_hash
    return made


@pytest.mark.parametrize('more, is_stored', [({'Privileged': True}, True), ({'ExtraHosts': [LARGE]}, False)], ids=['pinned', 'too large'])
def test_the_previous_version_is_not_recreated_if_the_new_one_is_pinned_or_could_not_be_stored(fleet, more, is_stored):
    made = deploy(fleet, 'h1', **more)
    fleet.run(5)
    assert (fleet.row('web').instance, bool(fleet.row('web').spec_hash)) == (made, is_stored)
    fleet['h1'].up = False
    fleet['h1'].engine.boxes.clear()
    fleet['h1'].boot()
    fleet['h1'].up = True
    fleet.run(60)
    assert states(fleet) == []
    assert 'missing: web (%s' % ('it depends on its host' if is_stored else 'its spec was never stored') in fleet['h1'].watcher.loop.message


def test_the_previous_version_is_failed_over_if_the_new_one_was_not_stored_yet(fleet):
    """A version exists only after its spec is stored, because other hosts could not create it before."""
    host = fleet['h1']
    host.fuse.at = ('put_spec', 'before')
    before = fleet.row('web')
    deploy(fleet, 'h1', dict(MANAGED, **NEWER))
    fleet.run_until(lambda: host.crashes)
    die(fleet, 'h1')
    assert (fleet.row('web').spec_hash, fleet.row('web').change) == (before.spec_hash, 'new containers')
    fleet.run(60)
    owner = fleet.row('web').owner
    assert (owner in ('h2', 'h3'), (owner, 'running') in states(fleet)) == (True, True)
