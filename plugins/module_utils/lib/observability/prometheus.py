# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The watcher's metrics in Prometheus' text format. watcher/status/server.py serves them.

The loop updates all gauges once a second; counters and histograms are updated as things happen. A scrape runs on its own thread and reads only
these values, so it neither waits for the loop nor blocks it.
"""
from __future__ import annotations

from dataclasses import dataclass

try:
    import prometheus_client
    from prometheus_client.core import GaugeMetricFamily
except ImportError:  # pragma: no cover - the watcher's environment always has it
    prometheus_client = None

# Histogram buckets in seconds. A cycle takes well below 0.1 s on a quiet host; over 2 s it counts as an overrun.
_LOOP_S = (0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1.0, 2.0, 5.0, 15.0)
# A conditional write takes some 10 ms within a datacenter, and the client gives up after 1.5 s.
_STORE_S = (0.005, 0.02, 0.1, 0.5, 1.5, 5.0)


@dataclass(frozen=True)
class Gauge:
    """One metric. ``samples``: (label values, number) pairs."""
    name: str
    about: str
    labels: tuple
    samples: tuple


class Metrics:
    """The metrics of one watcher. ``store_answers``: whether the last call to the store was answered."""

    def __init__(self):
        # A creation time for every counter would double the size of a scrape.
        prometheus_client.disable_created_metrics()
        self.registry = prometheus_client.CollectorRegistry()
        self.store_answers = True
        self.scrapes = 0
        self._sources = []
        self._gauges = ()
        self._cycles = self._made(prometheus_client.Histogram, 'loop_seconds', 'Duration of a cycle of the loop.', buckets=_LOOP_S)
        self._overruns = self._made(prometheus_client.Counter, 'loop_overruns', 'Cycles of the loop that took over 2 s.')
        self._bugs = self._made(prometheus_client.Counter, 'bugs', 'Unexpected exceptions; the log has the details.')
        self._calls = self._made(prometheus_client.Histogram, 'store_call_seconds', 'Duration of calls to the store.', ('call',),
                                 buckets=_STORE_S)
        self._errors = self._made(prometheus_client.Counter, 'store_errors', 'Failed calls to the store, by kind of error.',
                                  ('kind',))
        self._decisions = self._made(prometheus_client.Counter, 'decisions', 'Decisions to move a workload or to leave it, by trigger.',
                                     ('trigger', 'outcome'))
        self._moves = self._made(prometheus_client.Counter, 'moves', 'Finished moves of which this host was the source or the coordinator.',
                                 ('trigger', 'outcome'))
        self._events = self._made(prometheus_client.Counter, 'events_heard', 'Received events, by kind.', ('kind',))
        self._hooks = self._made(prometheus_client.Counter, 'hook_runs', 'Runs of the hook command, by event.', ('event', 'outcome'))
        self.registry.register(self)
        prometheus_client.ProcessCollector(registry=self.registry)

    def _made(self, kind, name, about, labels=(), **more):
        return kind('ringfleet_' + name, about, labels, registry=self.registry, **more)

    def cycle(self, seconds):
        """Count a cycle of the loop."""
        self._cycles.observe(seconds)

    def overran(self):
        """Count a cycle that took too long."""
        self._overruns.inc()

    def bug(self):
        """Count an unexpected exception."""
        self._bugs.inc()

    def asked_store(self, call, seconds, error):
        """Count a call to the store. ``error``: the name of the exception that it raised, or ''."""
        self._calls.labels(call).observe(seconds)
        if error:
            self._errors.labels(error).inc()

    def decided(self, decision):
        """Count a Decision."""
        self._decisions.labels(decision.trigger, 'move' if decision.choice else 'stay').inc()

    def move_ended(self, trigger, outcome):
        """Count a move whose source has finished. ``outcome``: done, unhealthy, aborted or refused."""
        self._moves.labels(trigger, outcome).inc()

    def heard(self, events):
        """Count received events."""
        for each in events:
            self._events.labels(each.kind).inc()

    def hook_ran(self, event, outcome):
        """Count a run of the hook command. ``outcome``: done or failed."""
        self._hooks.labels(event, outcome).inc()

    def watch(self, gauges):
        """Add a source of gauges. :param gauges: () to Gauges. It runs in the loop every second, so it must not call the store or the engine."""
        self._sources.append(gauges)

    def measure(self):
        """Update all gauges. A scrape shows the last update."""
        self._gauges = tuple(gauge for source in self._sources for gauge in source())

    def collect(self):
        """The gauges, as the registry collects them at a scrape."""
        self.scrapes += 1
        yield GaugeMetricFamily('ringfleet_store_up', 'Whether the last call to the store was answered.', self.store_answers)
        for each in self._gauges:
            family = GaugeMetricFamily(each.name, each.about, labels=each.labels)
            for labels, number in each.samples:
                family.add_metric(labels, float(number))
            yield family

    def text(self):
        """The text that a scrape receives."""
        return prometheus_client.generate_latest(self.registry).decode('utf-8')

    def application(self):
        """The WSGI application that answers a scrape."""
        return prometheus_client.make_wsgi_app(self.registry)
