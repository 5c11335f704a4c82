# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The facts of this host that placement labels can refer to: rack, datacenter, architecture, and those set by the user."""
from __future__ import annotations

from ..engine.devices.names import DEVICES, as_fact
from ..engine.interface import architecture_of
from ..errors import EngineError
from ..names import WITNESS


class HostAttributes:
    """The facts of this host.

    :param settings: Settings with rack, datacenter and facts. :param engine: for its architecture, which is read once.
    """

    def __init__(self, settings, engine):
        self._settings = settings
        self._engine = engine
        self._architecture = ''
        self._devices = {}

    def known(self):
        """{name: text} of the facts known so far. ``architecture`` is missing until the engine has answered once."""
        facts = dict(self._settings.facts, rack=self._settings.rack, datacenter=self._settings.datacenter)
        if not self._settings.docker_url:
            facts[WITNESS] = 'yes'
        if not self._architecture:
            try:
                devices = self._engine.about().get('devices')
                self._devices = {DEVICES: as_fact(devices)} if devices else {}
                self._architecture = architecture_of(self._engine)
            except EngineError:
                # Register without it: a host is a member even while its engine is down. The next pass tries again.
                return facts
        return dict(facts, **self._devices, architecture=self._architecture)
