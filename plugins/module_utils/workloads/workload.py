# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Groups the containers of a host into workloads. A workload is what moves as a whole: a Compose project, or a single container. Pure."""
from __future__ import annotations

import re
from dataclasses import dataclass, field

from ..engine.labels import is_false, is_true
from ..notation import unquoted, word
from ..names import (
    ALIAS,
    LABEL_AVOID,
    LABEL_DEPENDS_ON,
    LABEL_DOCKER,
    LABEL_EXCLUSIVE,
    LABEL_IMAGE_NAME,
    LABEL_LOG_ERRORS,
    LABEL_MANAGED,
    LABEL_MESH_CLIENTS,
    LABEL_MOVE,
    LABEL_PREFER,
    LABEL_PROJECT,
    LABEL_REQUIRE,
    LABEL_RESTART,
    LABEL_RESTART_UNHEALTHY,
    LABEL_SERVICE,
    LABEL_STANDBY_AFTER,
    LABEL_STANDBY_BEFORE,
    LABEL_STANDBY_FAILOVER,
    LABEL_TRY,
    LABEL_TRY_TIMEOUT,
    LABEL_VOLUMES,
    LABEL_WAL,
    LABEL_WAL_KEEP,
    USER_LABELS,
    is_compose_predecessor,
    is_compose_successor,
    is_one_off,
    replica_name,
)

# Labels that concern a single container. All others of ringfleet concern the whole workload.
_OF_CONTAINERS = (LABEL_LOG_ERRORS, LABEL_RESTART, LABEL_RESTART_UNHEALTHY, LABEL_VOLUMES, LABEL_DOCKER, LABEL_STANDBY_BEFORE, LABEL_STANDBY_AFTER,
                  LABEL_WAL, LABEL_WAL_KEEP, LABEL_MESH_CLIENTS, LABEL_TRY, LABEL_TRY_TIMEOUT)
# If a container of the project has one of these labels set, it applies to all of them.
_ANY = (LABEL_MANAGED, LABEL_EXCLUSIVE)
# Only in these does letter case matter.
_PATTERNS = (LABEL_REQUIRE, LABEL_PREFER, LABEL_AVOID)
_LEFTOVER = re.compile(r'\.leftover-([0-9a-f]{12})$')
_DOWN = ('exited', 'dead', 'removing')


@dataclass(frozen=True)
class Workload:
    """One copy of a workload on this host.

    ``id``: the engine's id of its first container by name, so a workload whose first container was recreated has a new id. ``state``: Docker's; it is up
    if any container is. ``labels``: of all containers together. ``containers``: their Summaries by name.
    ``conflicts``: labels on which the containers disagree, as sentences.
    """
    id: str
    name: str
    state: str
    image: str
    labels: dict = field(default_factory=dict)
    containers: tuple = ()
    conflicts: tuple = ()

    def inspected(self, engine):
        """The engine's inspects of its containers. Unlike Workloads.inspect, this does not list all containers again."""
        return [engine.inspect(each.id) for each in self.containers]

    @property
    def is_changing(self):
        """Whether Compose is replacing a container."""
        return bool(self._changing())

    def _changing(self):
        return {each.labels.get(LABEL_SERVICE) for each in self.containers
                if is_compose_successor(each.name, each.labels, each.state) or is_compose_predecessor(each.name, each.id, each.state)}

    def is_stopped_by_compose(self, container):
        """Whether Compose is replacing the service of one of its Summaries, or one with which that restarts."""
        return not self._changing().isdisjoint((container.labels.get(LABEL_SERVICE), *restarts_with(container.labels)))

    @property
    def networks(self):
        """Names of the networks of its containers."""
        return {name for each in self.containers for name in each.networks}


def restarts_with(labels):
    """The services whose replacement makes Compose stop a container, by its labels."""
    needed = (each.split(':') for each in labels.get(LABEL_DEPENDS_ON, '').split(','))
    return [each[0] for each in needed if each[-1] == 'true']


def group(summaries, replicated=(), host=''):
    """The Workloads of a host, from the Summaries of its containers. :param replicated: applications of which ``host`` has a replica."""
    found = {}
    for each in sorted(summaries, key=lambda each: each.name):
        project = '' if is_one_off(each.labels) else each.labels.get(LABEL_PROJECT, '')
        # The containers of a leftover copy keep the label of their project, so they are recognised by their names.
        leftover = _LEFTOVER.search(each.name) if project else None
        name = project + leftover.group(0) if leftover else project or each.name
        found.setdefault((replica_name(name, host) if name in replicated else name, project), []).append(each)
    return [_workload(name, containers) for (name, _project), containers in found.items()]


def _workload(name, containers):
    leftover = _LEFTOVER.search(name)
    first = next((each for each in containers if leftover and each.id.startswith(leftover.group(1))), containers[0])
    labels, conflicts = merged_labels({each.name: each.labels for each in containers})
    return Workload(first.id, name, _state(containers), ', '.join(sorted(set(map(_image, containers)))), labels, tuple(containers), conflicts)


def _image(summary):
    return summary.labels.get(LABEL_IMAGE_NAME, summary.image) if summary.image.startswith(ALIAS + ':') else summary.image


def _state(containers):
    states = [each.state for each in containers]
    for state in ('paused', 'restarting', 'running'):
        if state in states:
            return state
    return next((each for each in states if each in _DOWN), states[0])


def merged_labels(containers):
    """(the labels of all containers together, sentences about those on which they disagree). :param containers: {name: labels}, sorted by name."""
    labels, conflicts = {}, []
    for each in reversed(list(containers.values())):
        labels.update(each)
    for label in USER_LABELS:
        values = {unquoted(each[label]): each.get(LABEL_SERVICE, name) for name, each in containers.items() if label in each}
        meanings = values if label in _PATTERNS else set(map(word, values))
        # Different failover modes mean the default (runner/reconcile/failover_modes.py), which must not pin the workload.
        if len(meanings) < 2 or label in (*_OF_CONTAINERS, LABEL_STANDBY_FAILOVER):
            continue
        if label in _ANY:
            labels[label] = max(sorted(values), key=lambda value: (is_true(value), not is_false(value)))
        conflicts.append('its services disagree on the label %s: %s' % (
            label, ', '.join('%s has %s' % (service, value) for value, service in sorted(values.items()))))
    if len({each.get(LABEL_MOVE) for each in containers.values()}) > 1:
        # Its user has recreated some of the containers since the move.
        labels.pop(LABEL_MOVE, None)
    return labels, tuple(conflicts)
