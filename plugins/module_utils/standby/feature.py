# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Registers the standby copies: the data of workloads with the label ``ringfleet.standby``, copied to the backup hosts at regular times."""
from __future__ import annotations

from ..observability.prometheus import Gauge
from .api import StandbyApi
from .controller import StandbyCopier
from .data_api import DataApi
from .empty_starts import EmptyStarts
from .full_disks import FullDisks
from .moved_data import MovedData
from .proven_deletion import ProvenDeletion

_RUN_S, _CLEAN_S, _DISKS_S, _MOVED_S, _OLD_S = 5.0, 300.0, 30.0, 60.0, 20.0


def install(core):
    """Adds ``standby``."""
    jobs = core.pool('standby', 4)
    core.standby = StandbyCopier(core, jobs)
    core.loop.every(_RUN_S, 'standby copies', core.members.only(core.standby.run))
    core.loop.every(_CLEAN_S, 'old standby copies', core.members.only(core.standby.clean), jobs)
    core.own_problems.watch(core.standby.changed.problems)
    core.loop.status(lambda: sorted(core.standby.problems().values()))
    core.busy.append(lambda: ('a standby copy',) if core.standby.copying.all() else ())
    core.metrics.watch(lambda: _gauges(core))
    core.api.register(StandbyApi(core))
    core.api.register(DataApi(core, core.pool('old data', 2)))
    core.loop.every(_RUN_S, 'empty starts', EmptyStarts(core).run, core.pool('empty starts', 1))
    moved = MovedData(core)
    core.loop.every(_MOVED_S, moved.TASK, moved.run, core.pool('moved data', 1))
    core.loop.after('workloads', 'changes of moved data', moved.check)
    deletion = ProvenDeletion(core)
    core.loop.every(_OLD_S, 'old data', core.members.only(deletion.run), core.pool('proven deletion', 1))
    core.peer_api.register(deletion)
    disks = FullDisks(core.records.room, lambda: _paths(core), core.settings.disk_reserve)
    core.loop.every(_DISKS_S, 'disks', disks.check, core.pool('disks', 1))
    core.own_problems.watch(disks.problems)


def _paths(core):
    """Paths on the disks that must not fill up."""
    return [core.engine.about()['root'], core.settings.state_dir, *core.workloads.data.places.paths()]


def _gauges(core):
    now = core.clock.wall()
    yield Gauge('ringfleet_standby_copy_age_seconds', 'Age of the last copy of the data of a workload on this backup.', ('workload', 'backup'),
                tuple((key, max(0, now - at) / 1000.0) for key, at in sorted(core.standby.taken.all().items())))
    yield Gauge('ringfleet_standby_copy_failed', 'Whether the last copy of the data of a workload to this backup failed.', ('workload', 'backup'),
                tuple((key, 1) for key in sorted(core.standby.problems())))
