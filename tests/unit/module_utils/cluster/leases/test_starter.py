# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""An exclusive container does not start without the source of a mount, because Docker would create an empty folder."""
from __future__ import annotations

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.lib.outcome import GO, refuse
from ansible_collections.ringfleet.core.plugins.module_utils.model import WorkloadRow

GONE = '/srv/db does not exist any more. Restore it, or check whether its disk is mounted'


@pytest.fixture(params=[{'Type': 'bind'}, {'Type': 'volume', 'Name': 'rows', 'Driver': 'local'}], ids=['folder', 'volume'])
def mounted(request, host, db):
    """The id of an armed container that has run with /srv/db. The folder is gone, and the ledger has no record of it."""
    host.engine.boxes[db]['Mounts'] = [{**request.param, 'Source': '/srv/db', 'Destination': '/data', 'RW': True}]
    return db


@pytest.mark.parametrize('start', [
    lambda host, ident: host.starter.resume(host.store.read(WorkloadRow, 'db'), [ident], ())[0],
    lambda host, ident: host.starter.start_at_once('db', ident)], ids=['resume', 'at once'])
def test_a_start_is_refused_until_the_source_of_a_mount_is_back(host, mounted, start):
    host.engine.stop(mounted, 1)
    assert (start(host, mounted), host.state()) == (refuse(GONE), 'exited')
    host.records.write('/srv/db/rows', 'x')
    assert (start(host, mounted), host.state()) == (GO, 'running')


@pytest.mark.usefixtures('mounted')
def test_a_crashed_container_stays_down_and_the_missing_source_is_reported(host, watcher):
    watcher.exit()
    watcher.run(30)
    assert (host.state(), list(map(str, watcher.controller.problems()))) == ('exited', ['db does not run: ' + GONE])
