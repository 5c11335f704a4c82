# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What "restore --only" takes back, and what stands against it. Pure."""

from __future__ import annotations

from collections.abc import Collection, Sequence
from dataclasses import dataclass, replace

from ...data.history.points import Point, streams_of, streams_text
from ...data.standby.folders import name_of
from ...errors import HistoryError
from ...lib.texts import listed
from ...names import LABEL_SERVICE
from ...workloads.data import data_in
from ...workloads.relocated import Request, relocated_mounts

_INSIST = 'To restore it all the same, add --force.'


@dataclass(frozen=True)
class Part:
    """``names``: of its Data in a point. ``containers``: those that mount it, and are replaced."""

    names: tuple[str, ...]
    containers: tuple[str, ...]
    # For people: the data that goes back, and that which stays.
    restored: tuple[str, ...]
    staying: tuple[str, ...]


def part_of(request: Request, services: Collection[str], point: Point, head: Point,
            insists: bool) -> Part:
    """:param request: the present one. :param head: of the timeline. :raises HistoryError."""
    service = {each['name']: (each['config'].get('Labels') or {}).get(LABEL_SERVICE, each['name'])
               for each in request['containers']}
    if unknown := sorted(set(services).difference(service.values())):
        raise HistoryError('%s has no service %s' % (request['name'], listed(unknown)),
                           'It has %s.' % ', '.join(sorted(set(service.values()))))
    if not point.has_data:
        raise HistoryError('Point %s has no data' % point.id, 'Choose another one with --to.')
    data = {name_of(each): each for each in data_in(request) if not each.read_only}
    # {container: {the name of Data: whether it can write there}}
    used: dict[str, dict[str, bool]] = {name: {} for name in service}
    for each in request['containers']:
        for mount in relocated_mounts(request, each, lambda one, _below: (
                name_of(one) if one else '')):
            if (name := mount.get('Source', '')) in data:
                used[each['name']][name] = used[each['name']].get(name) or not mount['ReadOnly']
    names = {name for each, found in used.items() if service[each] in services
             for name, writes in found.items() if writes}
    if not names:
        raise HistoryError('%s has no data of its own' % listed(sorted(services)))
    users = {each for each, found in used.items() if names & found.keys()}
    if (others := sorted({service[each] for each in users}.difference(services))) and not insists:
        shared = min(name for each in users if service[each] in others
                     for name in names.intersection(used[each]))
        raise HistoryError('%s also uses %s' % (listed(others), data[shared]),
                           'Name all of them with --only. ' + _INSIST)
    if not insists and (point.branch != head.branch or point.step < head.active_since):
        raise HistoryError(
            'The data of point %s is from before the present version, which may have migrated it'
            % point.id, 'Leave out --only to get the version of that point too. ' + _INSIST)
    return Part(tuple(sorted(names)), _with_borrowers(request, users), *(
        tuple(str(each) for name, each in sorted(data.items()) if (name in names) == goes_back)
        for goes_back in (True, False)))


def _with_borrowers(request: Request, names: set[str]) -> tuple[str, ...]:
    """A container would lose the network that it shares with one that is replaced."""
    for each in request['containers']:
        host = each['config']['HostConfig']
        if any(str(host.get(key)).partition('container:')[2] in names
               for key in ('NetworkMode', 'IpcMode', 'PidMode')):
            names = names | {each['name']}
    return tuple(sorted(names))


def with_streams_of(point: Point, containers: Sequence[str]) -> Point:
    """The point without the logs of other databases."""
    return replace(point, streams=streams_text(
        [each for each in streams_of(point) if each.container in containers]))
