# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The result of a pass of the reconciler (runner/reconcile/controller.py): this host's managed workloads, and the rows of the fleet."""
from __future__ import annotations

import zlib
from dataclasses import dataclass, field

from ..lib.problems import kinds
from ..lib.problems.problem import Problem
from .workload_status import OURS
from ..engine.labels import check_protection, contradiction, is_managed, unknown
from ..errors import LabelError
from ..model import RUNNING
from ..names import LABEL_MANAGED, LABEL_MOVE, has_leftover_name, is_one_off


def managed_of(summaries, placements):
    """The managed workloads of this host: (Workloads, {name: problem}).

    These are the workloads with the label ``ringfleet.managed``, except containers of ``docker compose run``, and without the label those that the
    index names, copies that moves created, and leftover copies that gave up their name.

    :param summaries: the Workloads of this host. :param placements: {name: Placement} of this host.
    """
    found, problems = [], {}
    for summary in summaries:
        if any(summary.name == each.name for each in found):
            problems[summary.name] = Problem(
                kinds.NAME_CONFLICT, 'There are a container and a Compose project with the name %s, and only one of them is managed' % summary.name,
                'Rename one')
            continue
        if has_leftover_name(summary.name, summary.id):
            found.append(summary)
            continue
        placement, labelled = placements.get(summary.name), LABEL_MANAGED in summary.labels and not is_one_off(summary.labels)
        if not labelled and LABEL_MOVE not in summary.labels and (placement is None or placement.instance != summary.id):
            continue
        # A typing error must not take the lease and the restarts from what the fleet has.
        is_wanted = placement is not None
        try:
            is_wanted = is_managed(summary.labels) or not labelled
            if is_wanted:
                check_protection(summary.labels)
                if problem := contradiction(summary.labels):
                    problems[summary.name] = Problem(kinds.LABEL_INVALID, problem)
        except LabelError as exc:
            problems[summary.name] = Problem(kinds.LABEL_INVALID, exc.message, exc.remedy)
        if is_wanted:
            found.append(summary)
    return found, problems


def with_unknown(problems, summaries):
    """The problems, and for every workload of the host, managed or not, the ``ringfleet.*`` labels that ringfleet does not know.

    Leftover copies are left out: nobody corrects their labels.
    """
    found = dict(problems)
    for summary in summaries:
        containers = () if has_leftover_name(summary.name, summary.id) else summary.containers
        sentences = tuple(each for container in containers for each in unknown(container.name, container.labels, summary.labels))
        if sentences:
            before, text = problems.get(summary.name), '; '.join(sentences)
            found[summary.name] = Problem(before.kind, '%s; %s' % (str(before).rstrip('.'), text)) if before else Problem(kinds.LABEL_INVALID, text)
    return found


@dataclass(frozen=True)
class Snapshot:
    """``rows`` has all containers of the fleet by name. The other fields are about the containers of this host: ``managed`` has Workloads, ``missing``
    names, and ``arriving`` names of those that it is about to adopt. ``statuses``, ``pinned`` (why they cannot move) and ``data`` (why a
    failover has to wait for this host) have texts by name, and ``devices`` has those that another host must have for them. The workloads named in
    ``uninspected`` are missing in these three until their inspection has ended. ``profiles``: network.surroundings.survey.Profile by name.
    ``unstored``: why the present version has no stored specification, by name. ``problems``: a Problem by name.
    """
    rows: dict = field(default_factory=dict)
    statuses: dict = field(default_factory=dict)
    managed: tuple = ()
    problems: dict = field(default_factory=dict)
    missing: tuple = ()
    pinned: dict = field(default_factory=dict)
    data: dict = field(default_factory=dict)
    arriving: tuple = ()
    devices: dict = field(default_factory=dict)
    uninspected: frozenset = frozenset()
    profiles: dict = field(default_factory=dict)
    unstored: dict = field(default_factory=dict)
    # {name: Inspection.lacks_data}. It lasts during the next inspection.
    lacks_data: dict = field(default_factory=dict)
    # The workloads whose label ringfleet.standby.failover does not count.
    refused_modes: frozenset = frozenset()

    def versions_of(self, host):
        """HostLoad.versions of a host."""
        return zlib.crc32(' '.join(sorted(row.spec_hash for row in self.rows.values() if row.owner == host and row.desired_state == RUNNING)).encode())


def inspected_in(before, inspector, managed, statuses, rows):
    """The fields ``pinned``, ``data``, ``devices``, ``uninspected``, ``unstored``, ``lacks_data`` and ``profiles`` of a Snapshot, by name.

    :param before: the last Snapshot. :param inspector: runner.reconcile.inspector.Inspector.
    """
    found = {each.name: inspector.of(each) for each in managed if statuses.get(each.name) == OURS and not rows[each.name].move}
    # A workload that is moving is not inspected. It still has its data.
    data = {name: each for name, each in before.data.items() if statuses.get(name) == OURS and rows[name].move}
    data.update({name: each.data for name, each in found.items() if each is not None and each.data})
    devices = {name: each for name, each in before.devices.items() if statuses.get(name) == OURS and rows[name].move}
    devices.update({name: each.devices for name, each in found.items() if each is not None and each.devices})
    profiles = {name: each.profile for name, each in found.items() if each is not None and each.profile}
    pinned = {name: each.pinned + inspector.surroundings.pinned.get(name, ()) for name, each in found.items() if each is not None}
    return {'pinned': {name: each for name, each in pinned.items() if each}, 'data': data, 'devices': devices, 'profiles': profiles,
            'unstored': {name: each.unstored for name, each in found.items() if each is not None and each.unstored},
            'lacks_data': {name: before.lacks_data.get(name, ()) if each is None else each.lacks_data for name, each in found.items()},
            'uninspected': frozenset(name for name, each in found.items() if each is None)}


def missing_in(rows, summaries, host):
    """Names of the workloads that a host owns and does not have, sorted. :param summaries: its Workloads."""
    present = {each.id for workload in summaries for each in workload.containers}
    return tuple(sorted(row.name for row in rows.values() if row.owner == host and row.instance not in present and not row.move))
