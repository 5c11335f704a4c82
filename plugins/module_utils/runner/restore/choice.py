# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which restore points does a request mean? Pure."""

from __future__ import annotations

import re
from collections.abc import Sequence
from dataclasses import dataclass
from datetime import tzinfo

from ...data.history.points import Point, deployments
from ...errors import HistoryError
from ...lib.moments import moment_of
from ...lib.timestamps import time_of

_LATEST = ('', 'latest', 'last', 'newest', 'now')
_SEE = '"ringfleet history %s" shows what there is.'


@dataclass(frozen=True)
class Choice:
    """``point`` has the containers, and the data if it has any. ``version`` has their Compose files
    as they were deployed; the files in a later point may already be those of the next version.
    ``deployed_at``: wall-clock millisecond of the deployment that a rollback undoes, or 0.
    """

    point: Point
    version: Point | None = None
    deployed_at: int = 0


def for_restore(name: str, points: Sequence[Point], to: str, now: int, zone: tzinfo) -> Choice:
    """The point with an id, or the newest one up to a time.

    :param points: of the application, oldest first. :raises HistoryError: there is none.
    """
    usable = [each for each in points if each.is_complete]
    if not usable:
        raise HistoryError(
            'Application %s has no restore point%s' % (name, ' with data' if points else ''),
            'The label ringfleet.standby gives an application a history.')
    text = to.strip().lower()
    if text in _LATEST:
        found = usable
    elif re.fullmatch('[0-9a-f]{4,8}', text):
        found = [each for each in points if each.release and each.id.startswith(text)]
        if len(found) != 1:
            raise HistoryError('Application %s has %s point %s' % (
                name, 'more than one' if found else 'no', text), _SEE % name)
    else:
        moment = moment_of(to, now, zone)
        found = [each for each in usable if each.taken_at <= moment]
        if not found:
            raise HistoryError('Application %s has no point from before %s; its oldest is from %s'
                               % (name, time_of(moment), time_of(usable[0].taken_at)), _SEE % name)
    point = found[-1]
    runs = [run for run in deployments(points) if run[0].release == point.release]
    earlier = [run for run in runs if run[0].taken_at <= point.taken_at] or runs[:1]
    return Choice(point, earlier[-1][0] if earlier else None)


def for_rollback(name: str, points: Sequence[Point], release: str, with_data: bool) -> Choice:
    """The version before the one with a ``release``, and its last data if that is wanted.

    :raises HistoryError: there is none.
    """
    runs = deployments(points)
    former = [run for run in runs if run[0].release != release]
    if not former:
        raise HistoryError('No former version of application %s is known' % name, _SEE % name)
    version = former[-1][0]
    deployed_at = 0 if former[-1] is runs[-1] else runs[-1][0].taken_at
    if not (with_data and version.needs_data):
        return Choice(version, version, deployed_at)
    data = [each for each in points if each.has_data and each.release == version.release]
    if not data:
        raise HistoryError('No point has the data of the former version of %s' % name,
                           'Roll back without its data. The label ringfleet.standby keeps it.')
    return Choice(data[-1], version, deployed_at)
