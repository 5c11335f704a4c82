# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Containers redeployed on another host: the status of both copies, and when the old host counts as down for good."""
from __future__ import annotations

from dataclasses import replace

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.cluster import takeover
from ansible_collections.ringfleet.core.plugins.module_utils.model import WorkloadRow, HostRow, Placement
from ansible_collections.ringfleet.core.plugins.module_utils.runner.reconcile import adoption

NEW = adoption.LocalWorkload('web', 'new', True, '', 'web:2', 5, replaces=True)
ROW = WorkloadRow('web', 'h2', 3, 'old', 'its spec', 'web:1', locked_by='ada', locked_until=9, nonce='n')
DB = replace(NEW, exclusive=True)
LEASED = replace(ROW, exclusive=True)
MARKED = takeover.taken_over(LEASED, DB, 'h1')


@pytest.mark.parametrize('here, row, status', [
    (NEW, ROW, 'replacement'), (replace(NEW, replaces=False), ROW, 'duplicate'), (replace(NEW, running=False), ROW, 'duplicate'),
    (replace(NEW, move='m'), ROW, 'copy of a move'), (NEW, replace(ROW, move='m'), 'replacement'), (NEW, LEASED, 'duplicate'),
    (DB, LEASED, 'replacement'), (DB, ROW, 'duplicate'), (NEW, replace(ROW, owner='h1', move='m'), 'moving'), (DB, MARKED, 'ours'),
    (replace(DB, instance='newest'), MARKED, 'replacement'), (replace(DB, instance='newest', replaces=False), MARKED, 'moving'),
    (NEW, replace(ROW, owner=''), 'adopt')])
def test_the_status_of_a_container_redeployed_on_another_host(here, row, status):
    assert adoption.status_of(here, row, 'h1') == status


@pytest.mark.parametrize('row, status', [(MARKED, 'replaced'), (replace(MARKED, move=''), 'leftover copy'), (replace(MARKED, previous='h3'), 'leftover copy'),
                                         (replace(MARKED, move='m'), 'leftover copy')])
def test_the_status_of_the_copy_on_the_old_host(row, status):
    assert adoption.status_of(replace(DB, instance='old'), row, 'h2', Placement('h2', 'web', 'old', 3)) == status


def test_the_row_of_the_new_version_keeps_nothing_of_the_old_one():
    assert takeover.taken_over(ROW, NEW, 'h1') == WorkloadRow('web', 'h1', 4, 'new', image='web:2', previous='h2', priority=5, nonce='n',
                                                              revision=1, data_since=1)
    again = takeover.taken_over(MARKED, replace(DB, instance='newest'), 'h1')
    assert (again.epoch, again.instance, again.previous, again.move, again.move_to) == (5, 'newest', 'h2', 'replace-5-newest', 'h1')


@pytest.mark.parametrize('host, down', [
    (None, False), (HostRow('h2', 'normal'), False), (HostRow('h2', 'down', lease_ttl_s=30.0), False), (HostRow('h2', 'left'), True),
    (HostRow('h2', 'normal', lease_ttl_s=30.0, lease_expired=True), True)])
def test_a_host_is_down_for_good_only_if_its_lease_expired_or_it_left(host, down):
    assert takeover.is_down(host) is down
