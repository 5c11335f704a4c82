# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Registers the copying of images ahead to backup hosts, and the pulling of images from other hosts."""
from __future__ import annotations

from collections import Counter

from ..cluster.versions import all_have
from ..observability.prometheus import Gauge
from .controller import ImagePrefetcher
from .peer_pull import PeerPull

# Period of the task if copying images ahead is switched off.
_OFF_S = 3600.0
_WITHOUT_NAME_SINCE = '1.7.0'


def install(core):
    """Adds ``peer_pull`` and ``images``."""
    core.peer_pull = PeerPull(core.store, core.engine, core.clock, core.transfer, core.members.hosts,
                              lambda: core.detector.backups().get(core.host, ()), core.new_id, core.settings, lambda: all_have(core, _WITHOUT_NAME_SINCE))
    core.images = ImagePrefetcher(core, core.pool('images', 2))

    def run():
        if core.settings.prefetch_s:
            core.images.run()

    core.loop.every(lambda: core.images.period_s or _OFF_S, 'images', run)
    core.loop.status(lambda: [core.images.message()])
    core.busy.append(lambda: ('a transfer of images',) if core.images.streams else ())
    core.metrics.watch(lambda: _gauges(core.images))
    core.peer_api.register(core.peer_pull)


def _gauges(images):
    missing = Counter(backup for _image, backup, _why in images.missing)
    yield Gauge('ringfleet_images_to_prefetch', 'Images that containers of this host need and this backup does not have.', ('backup',),
                tuple(((backup,), missing[backup]) for backup in images.backups))
