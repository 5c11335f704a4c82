# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The command "ringfleet compose up -d" must refuse when the Compose file of this host is older than that of the project's host.

The project has moved from h1 to h2. Somebody changes compose.yaml on h2 and deploys there, as docs/deploy.md allows: a new major version of the
database, or another volume. Later a pipeline runs "ringfleet compose up -d" on h1. Compose reads the old file of h1, so it puts the former image or
volume back. The command only says "Not sent, because h2 has its own version", and docs/deploy.md says "That version stays".
"""

from __future__ import annotations

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.errors import FilesError
from simulator.fixtures.project import FOLDER
from simulator.fixtures.project_data import UPLOADS, fleet_with_data

COMPOSE = FOLDER + '/compose.yaml'


def test_it_refuses():
    fleet = fleet_with_data()
    fleet['h1'].call('move.ask', name='shop', target='h2')
    fleet.run_until(lambda: fleet.row('shop').owner == 'h2' and not fleet.open_moves())
    fleet['h2'].host_files.edit(COMPOSE, 'services: db with postgres:18 and the volume db18')
    fleet.run(130)
    with pytest.raises(FilesError):
        fleet['h1'].call('compose.send', name='shop', host='h2', folder=FOLDER, named=[COMPOSE], used=[UPLOADS])
