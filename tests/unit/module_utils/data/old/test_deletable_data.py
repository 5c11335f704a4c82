# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Two facts that allow a host to delete old data: it is sealed, and it is old enough. See data/test_ledger.py for its history."""

from __future__ import annotations

from types import SimpleNamespace
from unittest.mock import Mock

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.moves.migration.data import seals
from ansible_collections.ringfleet.core.plugins.module_utils.data.old.ages import Ages
from ansible_collections.ringfleet.core.plugins.module_utils.workloads.aside import Aside

ENDED, ENDED_MS = '1970-01-01T00:00:10Z', 10_000
SEALED = {'move': 'm1', 'at_ns': 10 * 10**9, 'parts': ['folder /srv/db']}


def container(ended=ENDED, **mounts):
    """An inspected container. :param mounts: {folder: whether it is writable}."""
    return {'State': {'FinishedAt': ended}, 'Mounts': [{'Source': '/srv/' + name, 'RW': each} for name, each in mounts.items()] or None}


def seal_after_removal(aside, containers, copied_at):
    workloads = Mock(inspect=lambda _ident: containers, remove=lambda ident: aside.plan('shop', ident, {'/srv/db': None}))
    workloads.data.aside = aside
    seals.remove(workloads, SimpleNamespace(id='m1', instance='copy', data=('folder /srv/db',)), copied_at)
    return aside.listed()['copy'].get('sealed')


@pytest.mark.parametrize('containers, copied_at, sealed', [
    pytest.param([container(db=True)], ENDED_MS, SEALED, id='copied at the end'),
    pytest.param([container(db=True)], ENDED_MS - 1, None, id='copied before the end'),
    pytest.param([container(db=True)], 0, None, id='the new copy was never healthy'),
    pytest.param([container(), container('1970-01-01T00:00:05Z', db=True), container(None)], ENDED_MS, SEALED, id='the last end counts'),
    pytest.param([container('0001-01-01T00:00:00Z', db=True)], ENDED_MS, None, id='never ran'),
    pytest.param([container(db=True, films=False)], ENDED_MS, None, id='some data is only read'),
    pytest.param([container(db=True), container(db=False)], ENDED_MS, SEALED, id='one container writes what another reads'),
])
def test_data_is_sealed_if_it_was_the_workloads_own_and_was_copied_after_its_end(files, clock, containers, copied_at, sealed):
    assert seal_after_removal(Aside(files, clock), containers, copied_at) == sealed


def test_a_removal_that_is_repeated_after_a_crash_seals_nothing(files, clock):
    aside = Aside(files, clock)
    aside.plan('shop', 'copy', {'/srv/db': None})
    assert seal_after_removal(aside, [container(db=True)], ENDED_MS) is None


def test_a_copy_ages_from_the_pass_that_first_sees_it(files):
    ages = Ages(files, step_s=60)
    assert ages.count(['a'], now=500) == {'a': 0}
    assert ages.count(['a', 'b'], now=530) == {'a': 30, 'b': 0}
    assert ages.count(['b'], now=535) == {'b': 5}
    assert ages.count(['a'], now=540) == {'a': 0}


@pytest.mark.parametrize('passed_s, saved_s', [(59, 0), (60, 60)])
def test_the_next_watcher_continues_with_the_last_saved_step(files, passed_s, saved_s):
    ages = Ages(files, step_s=60)
    for now in (500, 500 + passed_s):
        ages.count(['a'], now)
        ages.save()
    assert Ages(files, step_s=60).count(['a'], now=9000) == {'a': saved_s}
