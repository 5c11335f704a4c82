# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The control groups of a simulated host."""
from __future__ import annotations

from ansible_collections.ringfleet.core.plugins.module_utils.cluster.load.cgroup import Counters, read_text


class FakeCgroups:
    """The control groups of a host with half a core.

    ``cores`` and ``host_mib``: what the host itself uses. Each container adds the cores in its label ``simulator.cores`` and the bytes in
    ``simulator.memory``.
    Above 70 % of the capacity, processes wait for the CPU. To provide pressure files instead, set ``folder`` to a directory.
    """

    CAPACITY = 0.5
    MEMORY = 512 << 20

    def __init__(self, clock, engine):
        self._clock = clock
        self._engine = engine
        self._sums = {}
        self.cores = 0.1
        self.host_mib = 100
        self.memory = 10 << 20
        self.full = {'memory': 0.0, 'io': 0.0}
        self.memory_limit = 0
        self.folder = 'top'
        # {label: by how much the figures of containers differ from it now}
        self.factors = {}

    def of_process(self, pid):
        return {'': str(pid)}

    def top(self):
        return {'': self.folder}

    def _label_of(self, pid, label, otherwise):
        for box in self._engine.boxes.values():
            if str(box['State']['Pid']) == pid:
                return float(box['Config']['Labels'].get(label, otherwise)) * self.factors.get(label, 1)
        return 0.0

    def wanted(self):
        """Cores that the host and its containers need, even above the capacity."""
        return self.cores + sum(float(box['Config']['Labels'].get('simulator.cores', 0)) for box in self._engine.boxes.values()
                                if box['State']['Status'] == 'running')

    def _memory(self):
        return (self.host_mib << 20) + sum(int(box['Config']['Labels'].get('simulator.memory', 0)) for box in self._engine.boxes.values()
                                           if box['State']['Status'] == 'running')

    def text(self, path):
        if self.folder != 'top':
            return read_text(path)
        if not path.endswith('.pressure'):
            return None
        if path.endswith('cpu.pressure'):
            return 'some avg10=0 avg60=%d avg300=0' % (40 if self.wanted() > 0.7 * self.CAPACITY else 0)
        return 'full avg10=0 avg60=%.1f avg300=0' % self.full['memory' if 'memory' in path else 'io']

    def read(self, folders):
        who, now = folders[''], self._clock.monotonic()
        then, total = self._sums.get(who, (0.0, 0.0))
        rate = min(self.CAPACITY, self.wanted()) if who == self.folder else self._label_of(who, 'simulator.cores', self.cores)
        self._sums[who] = (now, total + (now - then) * rate)
        if who == self.folder:
            return Counters(cpu_s=self._sums[who][1], cpu_limit=self.CAPACITY, memory=self._memory(), memory_limit=self.MEMORY)
        return Counters(cpu_s=self._sums[who][1], memory=int(self._label_of(who, 'simulator.memory', self.memory)), memory_limit=self.memory_limit)
