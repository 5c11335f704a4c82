# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A database that crashes right after its deployment must be a problem in "ringfleet status".

The user deploys a new version of a database that is alone in its project, with restart "no", as docs/failures.md asks. It ends with status 1
before the watcher has stored it, for example with "database files are incompatible with server" or a wrong setting. Or Docker cannot start it,
because its port is taken. Nobody has stopped it.
docs/reference.md: "it should run and does not. After a minute it is a problem in ringfleet status on every host".
"""

from __future__ import annotations

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.errors import EngineError
from simulator.fake_guard import exit_process
from simulator.fake_images import image_of
from simulator.fixtures.standby import LABELS, fleet_with, state


@pytest.mark.parametrize('how', ['it exits with 1', 'Docker cannot start it'])
def test_it_is_reported(how):
    fleet = fleet_with()
    engine = fleet['h1'].engine
    engine.add_image(image_of('db:2'))
    engine.remove_running('db')
    if how == 'it exits with 1':
        exit_process(engine, engine.run('db', 'db:2', LABELS, Binds=['rows:/var/lib/db']), 1)
    else:
        engine.refuses_start.add('db')
        with pytest.raises(EngineError):
            engine.run('db', 'db:2', LABELS, Binds=['rows:/var/lib/db'])
    fleet.run(600)
    status = fleet['h1'].call('fleet.status')
    assert state(fleet['h1']) == 'running' or status['problems'], 'db is %s, desired state %s; %s' % (
        state(fleet['h1']), fleet.row('db').desired_state, status['headline'])
