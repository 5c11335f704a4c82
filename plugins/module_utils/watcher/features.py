# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The features of a watcher. Each one registers its tasks, API methods, metrics and status in ``install(core)``.

To add a feature, create its folder and list it here, after the features whose services it uses.
"""
from __future__ import annotations

from ..balance import feature as balance
from ..cluster import feature as cluster
from ..compose import feature as compose
from ..detector import feature as detector
from ..drain import feature as drain
from ..drill import feature as drill
from ..exit import feature as exit_
from ..failover import feature as failover
from ..images import feature as images
from ..leases import feature as leases
from ..locks import feature as locks
from ..mesh import feature as mesh
from ..migration import feature as migration
from ..monitoring import feature as monitoring
from ..power import feature as power
from ..reconcile import feature as reconcile
from ..rehearsal import feature as rehearsal
from ..replacement import feature as replacement
from ..replicas import feature as replicas
from ..restarts import feature as restarts
from ..ring import feature as ring
from ..shared_networks import feature as shared_networks
from ..standby import feature as standby
from ..status import feature as status
from ..surroundings import feature as surroundings
from ..tunnel import feature as tunnel
from .core import Core

FEATURES = (
    cluster, locks, detector, ring, monitoring, leases, surroundings, reconcile, restarts, mesh, tunnel, shared_networks, migration, replacement, images,
    standby, rehearsal, replicas, failover, power, drain, exit_, balance, compose, drill, status)


def build(outside, wake):
    """Returns a watcher.core.Core with all features.

    :param outside: watcher.core.Outside. :param wake: called to start the next cycle of the loop at once.
    """
    core = Core(outside, wake)
    for feature in FEATURES:
        feature.install(core)
    return core
