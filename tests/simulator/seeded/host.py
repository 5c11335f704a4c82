# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A host of a seed: the real watcher, as tasks on virtual time, and its guard. Each call takes time, can fail, and can be the last one before a crash."""
from __future__ import annotations

from dataclasses import replace

from ansible_collections.ringfleet.core.plugins.module_utils.cluster.detector.probes import TIMEOUT_S, Probe
from ansible_collections.ringfleet.core.plugins.module_utils.errors import RingfleetError

from simulator.crash_injection import Crash
from simulator.fake_guard import FakeGuard
from simulator.seeded.host_proxies import HostEngine, HostEvents, HostJobs, HostGuardFiles, HostTransfer, Log
from simulator.seeded.ring import DATA, PROBE, RingStore
from simulator.seeded.virtual_threads import VirtualLock
from simulator.fleet import SimulatedHost

# Shorter than the defaults, so that a virtual minute has room for more events.
SETTINGS = {'settle_s': 2.0, 'health_wait_s': 5.0, 'transfer_s': 20.0, 'recreate_s': 8.0, 'leftover_grace_s': 60.0, 'reread_s': 30.0,
            'lease_ttl_s': 15.0, 'standby_delay_s': 3.0}
# Shorter than a user can set it.
GRACE_S = 5.0
# As in guard/main.py.
_GUARD_POLL_S = 0.25
# Seconds that a call to the ring takes, usually and when it is slow; one call in 40 is slow.
_FAST_S, _SLOW_S, _SLOW_EVERY = 0.004, 0.6, 40
# Clients have timeouts, so no call takes longer than this, however slow its host is.
_LONGEST_S = 10.0
# Calls that every watcher makes every second. They do not count for the fuse, otherwise most crashes would hit them.
IDLE = frozenset(('put_heartbeat', 'put_loads', 'heartbeats', 'gossip', 'scan', 'loads', 'open_moves', 'events', 'containers', 'probe', 'about',
                  'ring_work'))
# Reads. The trace shows them only if they fail.
QUIET = frozenset(('put_heartbeat', 'put_loads', 'heartbeats', 'gossip', 'scan', 'read', 'loads', 'open_moves', 'events', 'move', 'containers',
                   'inspect', 'image', 'networks', 'placements', 'spec', 'probe', 'about', 'layer_size', 'admit', 'ring_work'))


class SeededHost(SimulatedHost):
    """A host whose calls take time and can fail. faults.py sets the attributes.

    ``alive``: it has power. ``frozen``: number of faults that freeze the whole host, with its containers and its guard. ``watcher_frozen``: number of
    faults that freeze only the watcher. ``has_orders``: the guard has received orders, so it runs periodically from then on. ``guard_ran``: the guard has run
    since the host started or thawed. ``draining``: a user wants the host drained. ``given_up``: a user removes the host from the fleet, because it never
    returns.
    """

    def __init__(self, fleet, name, number):
        self.frozen = 0
        self.watcher_frozen = 0
        self.guard_ran = True
        self.has_orders = False
        self.draining = self.given_up = False
        self.node_down = 0
        self.node_generation = 1
        self.engine_down = 0
        self.engine_mute = 0
        self.reads_fail = self.writes_lost = self.answers_lost = 0.0
        self.slow = 1.0
        self.fuse_left = self.on_fuse = None
        self.at_claim = {}
        self.restart_after = 1.0
        self.disturbed_at = 0.0
        self.hears = {}
        self.serving = None
        self.starts = 0
        self.more_settings = {}
        super().__init__(fleet, name, number)
        self.boots = 1
        self.engine.files = self.host_files.content

    # -- overrides of SimulatedHost -----------------------------------------------------------------------------------

    def boot(self):
        """Start the watcher in a task of its own."""
        if self.starts == 0:
            # The constructor calls this before the fleet is complete. run.py starts the watchers later.
            self.starts = 1
            return
        if not self.alive:
            return
        self.starts += 1
        self.fleet.tasks.kill(self.name)
        self.watcher_frozen = 0
        if self.frozen:
            self.fleet.tasks.freeze(self.name)
        self.up = True
        self.settings = {**SETTINGS, **self.more_settings}
        super().boot()
        self.fleet.trace(self.name, 'the watcher starts')
        self.serving = self.fleet.tasks.spawn(self.name, self._serve, self.fleet.chance.random() * 0.5)
        for name, call in self.watcher.loop.threads.items():
            self.fleet.tasks.spawn(self.name, lambda name=name, call=call: self._repeat(name, call), self.fleet.chance.random() * 0.5)

    def make_store(self):
        return RingStore(self.fleet, self)

    def outside(self, settings):
        chance = self.fleet.chance
        return replace(
            super().outside(replace(settings, data_grace_s=GRACE_S)), engine=HostEngine(self), transfer=HostTransfer(self),
            pool=lambda name, size: HostJobs(self, size), engine_events=HostEvents(self), post=HostGuardFiles(self), log=Log(self),
            lock=lambda: VirtualLock(self.fleet.tasks), new_id=lambda clock: '%012x-%012x' % (clock.wall(), chance.getrandbits(48)))

    def wake(self):
        if self.serving is not None:
            self.fleet.tasks.wake(self.serving)

    def _serve(self):
        loop = self.watcher.loop
        while True:
            pause = loop.cycle()
            self.sleep(max(0.002, min(pause, 1.0)))

    def _repeat(self, name, call):
        """Repeat a call that the watcher runs on a thread of its own."""
        while True:
            pause = call()
            # Without exclusive containers the lease is not urgent. Fewer rounds make the simulation faster.
            self.sleep(max(0.002, pause if name != 'lease' or self.has_orders else 4 * pause))

    def orders_written(self):
        """The watcher has written orders. From the first time on the guard runs periodically."""
        self.fleet.safety.exclusive.ordered(self)
        if not self.has_orders:
            self.has_orders = True
            self.fleet.tasks.at(self.fleet.time.now + self.fleet.chance.random() * _GUARD_POLL_S, self.run_guard)

    def run_guard(self):
        """Run the guard, and schedule its next round. Only a fault of the whole host stops it, not a fault of the watcher."""
        self.fleet.tasks.at(self.fleet.time.now + _GUARD_POLL_S, self.run_guard)
        if self.alive and not self.frozen and self.guard.up:
            self.guard.step()
            self.guard_ran = True
            self.fleet.safety.check_exclusive()

    # -- calls ------------------------------------------------------------------------------------------------------

    @property
    def node_up(self):
        """Whether the ring node of this host runs."""
        return self.alive and not self.frozen and not self.node_down

    def sleep(self, seconds):
        """Let virtual time pass for the calling task."""
        self.fleet.tasks.sleep(seconds)

    def do(self, name, args, call, columns=None, before_s=None, after_s=None):
        """Make a call to the store or the engine. It takes time, appears in the trace, and may crash the watcher before or after it took effect."""
        quiet, fleet = name in QUIET, self.fleet
        self._burn(name)
        chance = fleet.chance.random
        span = min(_LONGEST_S, self.slow * (_SLOW_S * chance() if chance() * _SLOW_EVERY < 1 else _FAST_S * chance()))
        self.sleep(span if before_s is None else before_s * (0.5 + chance()))
        try:
            result = call()
        except RingfleetError as exc:
            fleet.trace_call(self.name, name, args, columns, exc)
            raise
        if not quiet:
            fleet.trace_call(self.name, name, args, columns, result)
            self.sleep(span if after_s is None else after_s)
            self._burn(name)
        return result

    def engine_answers(self):
        """End one fault that loses answers of the engine."""
        self.engine_mute -= 1

    def set_fuse(self, calls, action):
        """Call ``action()`` after this many steps. Each call has two steps, one before and one after it takes effect."""
        self.fuse_left, self.on_fuse = calls, action

    def _burn(self, name):
        if name not in IDLE and self.count_call():
            # If the fuse froze the host, the call continues here after the thaw.
            self.sleep(0.0)

    def count_call(self):
        """Count a call for the fuse. Returns True if the fuse went off and the watcher survived. Raises Crash if it did not."""
        if self.fuse_left is None:
            return False
        self.fuse_left -= 1
        if self.fuse_left > 0:
            return False
        self.fuse_left = None
        self.on_fuse()
        if not self.up:
            raise Crash(self.name)
        return True

    def before_claim(self, kind):
        """The watcher is about to take over a row of this kind from another host. It may freeze at this point."""
        freeze = self.at_claim.pop(kind, None)
        if freeze is not None:
            freeze()
            self.sleep(0.0)

    def probe(self, address, port):
        fleet = self.fleet
        there = fleet.by_address[address]
        self.sleep(self.slow * 0.001)
        if there.alive and not there.frozen and fleet.links.both(PROBE, self.name, there.name):
            return Probe(0.5 * self.slow, there.name, there.boot_id, **there.guard.answer(self))
        self.sleep(TIMEOUT_S)
        return Probe(error='no answer')

    def delivers_to(self, there):
        fleet = self.fleet
        return not (there.frozen or there.watcher_frozen) and fleet.links.open(PROBE, self.name, there.name) and fleet.chance.random() >= fleet.udp_loss

    def reaches(self, address):
        """Whether an image can be sent to the host with this address."""
        there = self.fleet.by_address[address]
        return there.alive and not there.frozen and self.fleet.links.both(DATA, self.name, there.name)

    # -- faults -------------------------------------------------------------------------------------------------------

    def crash(self):
        """Kill the watcher. systemd starts it again after ``restart_after`` seconds."""
        self.fleet.trace(self.name, 'the watcher is killed')
        self.crashes += 1
        self.disturbed()
        self.up = False
        self.fleet.tasks.kill(self.name)
        self.fleet.tasks.at(self.fleet.time.now + self.restart_after, self.boot_if_down)

    def boot_if_down(self):
        if self.alive and not self.up:
            self.boot()

    def die(self):
        """Switch the host off. Its disks keep their data."""
        if not self.alive:
            return
        self.disturbed()
        self.alive = self.up = False
        self.fleet.tasks.kill(self.name)
        self.guard_ran = not self.has_orders
        self.engine.halt()
        self.engine.queue.clear()
        self.engine.first_event = 0

    def power_on(self, disks):
        """Switch the host on. Returns the ids of the copies that were lost with its disks.

        :param disks: 'old', 're-imaged', or 'empty' if the disk with Docker's folder was replaced.
        """
        self.disturbed()
        self.alive = True
        self.node_generation += 1
        self.boots += 1
        self.boot_id = 'boot %d' % self.boots
        self.clock.boot()
        if disks == 'empty':
            self.fleet.safety.deleted.update((self.name, volume) for volume in self.engine.volumes)
            self.fleet.safety.forget_rows(self, '/var/lib/docker')
            self.engine.volumes.clear()
            self.host_files.delete('/var/lib/docker')
        if disks != 'old':
            lost = set(self.engine.boxes)
            self.engine.boxes.clear()
            self.engine.images.clear()
            self.guard = FakeGuard(self)
        else:
            lost = set()
            self.engine.come_up()
            self.guard.up = True
            self.guard.boot()
        return lost

    def disturbed(self):
        """A fault of this host is about to begin or to end."""
        self.fleet.reachability.before_change()
        self.disturbed_at = self.fleet.time.now

    def freeze(self, whole):
        self.disturbed()
        self.frozen += whole
        self.guard_ran = self.guard_ran and not (whole and self.has_orders)
        self.watcher_frozen += not whole
        self.fleet.tasks.freeze(self.name)

    def thaw(self, whole):
        self.disturbed()
        self.frozen = max(0, self.frozen - whole)
        self.watcher_frozen = max(0, self.watcher_frozen - (not whole))
        if not self.frozen and not self.watcher_frozen:
            self.fleet.tasks.thaw(self.name)
