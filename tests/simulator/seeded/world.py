# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The fleet of one seed. All chance comes from one ``random.Random``, so a seed always gives the same run."""
from __future__ import annotations

import hashlib
import json
import random
import re

from ansible_collections.ringfleet.core.plugins.module_utils.cluster.config import PAUSE
from ansible_collections.ringfleet.core.plugins.module_utils.cluster.host_states import LEFT
from ansible_collections.ringfleet.core.plugins.module_utils.errors import RingfleetError
from ansible_collections.ringfleet.core.plugins.module_utils.model import WorkloadRow, FleetRow, HostRow
from ansible_collections.ringfleet.core.plugins.module_utils.names import LABEL_PROJECT
from simulator.fake_store import Tables

from simulator.clock import VirtualTime
from simulator.seeded.host import QUIET, SeededHost
from simulator.invariants.safety import SafetyRules
from simulator.seeded.ring import Links
from simulator.invariants.reachability import Reachability
from simulator.seeded.virtual_threads import Tasks
from simulator.seeded.trace import short


_LEFTOVER = re.compile(r'\.leftover-[0-9a-f]{12}$')


class SeededFleet:
    """Hosts h1 to hN and their ring.

    :param verbose: keep all lines of the trace, not only their hash.
    """

    def __init__(self, seed, size, verbose=False):
        self.chance = random.Random(seed)
        self.time = VirtualTime()
        self.tasks = Tasks(self.time, self.chance)
        self.tables = Tables()
        self.files, self.repositories, self.services = {}, {}, None
        self.uncommitted = {}
        self.outage = 0
        # The share of the datagrams that are lost.
        self.udp_loss = (0.0, 0.0, 0.0, 0.3, 1.0)[seed % 5]
        self.latest_s = 10.0
        self.hosts = {}
        self.links = Links(self.hosts, seed)
        self.reachability = Reachability(self)
        self.safety = SafetyRules(self)
        self.verbose = verbose
        self.lines = []
        self._hash = hashlib.sha256()
        self._nonces = 0
        for number in range(1, size + 1):
            name = 'h%d' % number
            self.hosts[name] = SeededHost(self, name, number)
        self.by_address = {host.address: host for host in self.hosts.values()}

    def probe(self, address, port):
        """Not used: SeededHost has its own."""
        raise NotImplementedError

    def new_nonce(self):
        self._nonces += 1
        return 'n%d' % self._nonces

    def __getitem__(self, name):
        return self.hosts[name]

    def members(self):
        """The hosts that have not left the fleet."""
        rows = self.tables.rows[HostRow]
        return [host for host in self.hosts.values() if host.name not in rows or rows[host.name].state != LEFT]

    def cut(self, links):
        """Break these links."""
        self.reachability.before_change()
        self.links.sever(links)

    def mend(self, links):
        """Repair these links."""
        self.reachability.before_change()
        self.links.mend(links)

    def is_paused(self):
        """Whether the fleet is paused."""
        row = self.tables.rows[FleetRow].get(PAUSE)
        return row is not None and json.loads(row.value or '{}').get('reason', '') != ''

    # -- the trace --------------------------------------------------------------------------------------------------

    def trace(self, who, text):
        """Add a line to the trace. The hash covers all lines."""
        line = '%9.3f %s %s' % (self.time.now - 1000.0, who, text)
        self._hash.update(line.encode())
        if self.verbose:
            self.lines.append(line)

    def trace_call(self, who, name, args, columns, result):
        """Add a call and its result to the trace."""
        failed = isinstance(result, RingfleetError)
        if name in QUIET and not failed:
            return
        words = [short(each) for each in args] + ['%s=%s' % (key, short(value)) for key, value in sorted((columns or {}).items())]
        said = '%s: %s' % (type(result).__name__, result.message) if failed else short(result)
        self.trace(who, '%s(%s) -> %s' % (name, ', '.join(words), said))

    def log(self, who, text):
        """Add a log line of a watcher to a verbose trace. It is not part of the hash."""
        if self.verbose:
            self.lines.append('%9.3f %s   log: %s' % (self.time.now - 1000.0, who, text))

    def hash(self):
        """The hash of the trace so far."""
        return self._hash.hexdigest()

    # -- state --------------------------------------------------------------------------------------------------------

    def row(self, name):
        return self.tables.rows[WorkloadRow].get(name)

    def copies(self, name):
        """[(host, container)] of all containers with this name, even on hosts that are down."""
        return [(host, box) for host in self.hosts.values() for box in host.engine.boxes.values() if box['Name'] == '/' + name]

    @staticmethod
    def together(host, box):
        """The containers of the copy to which a container belongs, by name. The id of the first one is the id of the copy."""
        project, leftover = box['Config']['Labels'].get(LABEL_PROJECT), _LEFTOVER.search(box['Name'])
        if not project:
            return [box]
        return sorted((each for each in host.engine.boxes.values() if each['Config']['Labels'].get(LABEL_PROJECT) == project
                       and (_LEFTOVER.search(each['Name']) or [''])[0] == (leftover or [''])[0]), key=lambda each: each['Name'])

    def ask(self, host, method, /, **params):
        """Call a method of a watcher, as a user does. Errors only appear in the trace."""
        if not host.alive or not host.up:
            return

        def call():
            try:
                host.call(method, **params)
            except RingfleetError as exc:
                self.trace(host.name, '%s was refused: %s' % (method, exc.message))

        self.tasks.spawn(host.name, call)

    def run(self, seconds):
        self.tasks.run(self.time.now + seconds)
