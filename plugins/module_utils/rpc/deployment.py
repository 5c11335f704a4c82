# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What "ringfleet compose" and the watcher tell each other during a deployment. Pure.

docs/contributing/deployments.md shows the order.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from typing import Any, NamedTuple

from ..notation import word

# What the command has to do now: nothing, start the migrations and twins, run Compose, or end.
WAIT, START_TWINS, RUN_COMPOSE, EXIT = 'wait', 'start-twins', 'run-compose', 'exit'
# What it reports. The last three say how Compose has ended.
TWINS_STARTED = 'twins-started'
SUCCEEDED, FAILED, INTERRUPTED = ENDS = ('succeeded', 'failed', 'interrupted')
# Whether a deployment begins with a copy of the data.
AUTO, ALWAYS, NEVER = 'auto', 'always', 'never'
# Conditions of depends_on.
COMPLETED, HEALTHY = 'service_completed_successfully', 'service_healthy'
# Values of failure_action.
CONTINUE, PAUSE, ROLLBACK = ACTIONS = 'continue', 'pause', 'rollback'
# On a twin: the id of its deployment, and its service.
LABEL_DEPLOYMENT, LABEL_TWIN_OF = 'ringfleet.deployment', 'ringfleet.twin_of'


class Service(NamedTuple):
    """A service as the command's Compose files have it. It has no secret."""

    # Whether the command concerns it, and whether it stops or creates containers of it.
    is_selected: bool = True
    changes: bool = False
    # {service: its condition}
    depends_on: Mapping[str, str] = {}
    # None without that key.
    update_config: Mapping[str, Any] | None = None
    # It publishes a port, or is on a network of other projects.
    is_public: bool = False
    # For people.
    image: str = ''
    # Why its new version must not start beside the running one, for people; '' if it may.
    obstacle: str = ''
    # {name of a volume, or path on the host: whether it can write there}
    mounts: Mapping[str, bool] = {}
    # The value of the label ringfleet.share_volumes.
    share_volumes: str = ''


def services_of(sent: Mapping[str, Mapping[str, Any]]) -> dict[str, Service]:
    """The Services in a request. Ignores the keys of newer versions."""
    return {name: Service(**{key: each[key] for key in Service._fields if key in each})
            for name, each in sorted(sent.items())}


def failure_action(update_config: Mapping[str, Any]) -> tuple[str, str]:
    """The action that applies, and for an unknown one what to write. Compose accepts any text."""
    text = str(update_config.get('failure_action') or PAUSE)
    if word(text) in ACTIONS:
        return word(text), ''
    return PAUSE, 'failure_action is %r; write %s, %s or %s' % (text[:40], *ACTIONS)


def scale_of(service: Mapping[str, Any]) -> int:
    """The number of containers that the Compose files give a service."""
    return int(service.get('scale', service.get('deploy', {}).get('replicas', 1)))


def reachable(edges: Mapping[str, Iterable[str]], starts: Iterable[str]) -> set[str]:
    """The nodes that one or more edges lead to from ``starts``."""
    found: set[str] = set()
    left = list(starts)
    while left:
        new = set(edges.get(left.pop(), ())) - found
        found |= new
        left.extend(new)
    return found
