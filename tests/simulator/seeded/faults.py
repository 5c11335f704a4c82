# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Carries out the faults of a scenario. user_actions.py does the same for what users do."""
from __future__ import annotations

from dataclasses import replace

from simulator.fake_images import image_of
from simulator.seeded.user_actions import IMAGE
from simulator.seeded.data_actions import DataUsers
from simulator.seeded.ring import CHANNELS, copies_of
from simulator.seeded.scenario import OWNER, KINDS, LEASE_HOST


class Faults:
    """Carries out a Scenario on a SeededFleet.

    ``heal`` ends all faults, except that hosts in ``gone`` stay dead and hosts that a user drains stay drained. ``bring_back`` ends these too.
    """

    def __init__(self, fleet, scenario):
        self._fleet = fleet
        self._kinds = {each.name: KINDS[each.kind] for each in scenario.containers}
        self._users = DataUsers(fleet, self._kinds, self._for)
        self._lasting = {}
        self._has_healed = False
        self.gone = []
        for host, there in scenario.images.items():
            if there:
                fleet[host].engine.add_image(image_of(IMAGE))

    def run(self, container):
        """Run a container for the first time."""
        self._users.run(self._fleet[container.host], container.name)

    def do(self, event):
        """Carry out one Event of the scenario."""
        if self._has_healed and event.what == 'freeze at call':
            # It follows a loss by some seconds, so it may be due after the end of all faults.
            return
        self._fleet.trace('--', str(event))
        what = event.what.replace(' ', '_')
        act = getattr(self._users, what, None) or getattr(self, '_' + what)
        act(event)

    def heal(self, for_good=False):
        """End all faults now. :param for_good: the scenario is over."""
        self._fleet.trace('--', 'all faults end')
        self._has_healed = for_good
        for ident in list(self._lasting):
            self._end(ident)
        for host in self._fleet.hosts.values():
            host.fuse_left = None
            # The registry works again, too.
            host.engine.add_image(image_of(IMAGE))
            host.boot_if_down()

    def bring_back(self):
        """Repair the dead hosts and let drained hosts rejoin. Returns False if there were none."""
        for host, disks in self.gone:
            host.given_up = False
            self.power_on(host, disks)
        return self._users.rejoin() or bool(self.gone)

    # -- faults -----------------------------------------------------------------------------------------------------

    def _for(self, event, end):
        """Call ``end`` once: after the duration of the event, or when all faults end."""
        ident = object()
        self._lasting[ident] = end
        self._fleet.tasks.at(self._fleet.time.now + event.seconds, lambda: self._end(ident))

    def _end(self, ident):
        end = self._lasting.pop(ident, None)
        if end is not None:
            end()

    def _hosts(self, event):
        name = event.host
        if name == OWNER:
            name = self._owner_of(event.name)
        elif name == LEASE_HOST:
            name = self._owner_of(next((each for each, kind in self._kinds.items() if 'ringfleet.exclusive' in kind.labels), ''))
        found = list(self._fleet.hosts.values()) if name == 'all' else [self._fleet[name]]
        for host in found:
            host.disturbed()
        return found

    def _owner_of(self, name):
        row = self._fleet.row(name)
        return row.owner if row is not None and row.owner else 'h1'

    def _crash(self, event):
        (host,) = self._hosts(event)
        if host.up:
            host.restart_after = event.seconds
            host.set_fuse(event.value, host.crash)

    def _freeze_at_call(self, event):
        """The host, or only its watcher, freezes at one of its calls."""
        (host,) = self._hosts(event)
        calls, whole = event.value
        if host.up:
            host.set_fuse(calls, lambda: self._freeze_for(host, event, whole))

    def _freeze_at_claim(self, event):
        """The watcher of the owner freezes. A host that is about to take over its lease or its container freezes too, until the owner is back."""
        kind, seconds = event.value
        (owner,) = self._hosts(event)
        if owner.watcher_frozen or any(host.at_claim for host in self._fleet.hosts.values()):
            return
        owner.freeze(False)

        def end():
            owner.thaw(False)
            for host in self._fleet.hosts.values():
                host.at_claim.clear()
        self._for(event, end)
        other_freeze = replace(event, seconds=seconds)
        for host in self._fleet.hosts.values():
            if host is not owner and host.up:
                host.at_claim[kind] = lambda host=host: self._freeze_for(host, other_freeze, False)

    def _loss(self, event):
        (host,) = self._hosts(event)
        if not host.alive:
            return
        host.die()
        self._for(event, lambda: self.power_on(host, event.value))

    def _late_disk(self, event):
        """The host restarts, and the disk with the data of a workload is mounted only later. Until then, Docker cannot start its container."""
        (host,) = self._hosts(event)
        kind = self._kinds[event.name]
        files, path, container = host.host_files, kind.folder(event.name), kind.containers(event.name)[0]
        if not host.alive or not files.children(path) or container in host.engine.refuses_start:
            return
        host.die()
        files.rename(path, '/unmounted' + path)
        host.engine.refuses_start.add(container)
        self.power_on(host, 'old')

        def mount():
            files.rename('/unmounted' + path, path)
            host.engine.refuses_start.discard(container)
        self._for(event, mount)

    def _loss_for_good(self, event):
        """The host never returns. At most as many hosts as the ring can lose without losing data."""
        (host,) = self._hosts(event)
        if host.alive and len(self.gone) < (copies_of(len(self._fleet.hosts)) - 1) // 2:
            host.die()
            self.gone.append((host, event.value))
            self._users.give_up(host)

    def _reboot(self, event):
        """The host announces maintenance and switches off a moment later."""
        (host,) = self._hosts(event)
        if not host.up:
            return
        over = []

        def off():
            if not over:
                host.die()

        def end():
            over.append(True)
            self.power_on(host, 'old')
        self._fleet.ask(host, 'maintenance.start', for_s=event.value)
        self._fleet.tasks.at(self._fleet.time.now + 1.0, off)
        self._for(event, end)

    def power_on(self, host, disks):
        if host.alive:
            return
        self._fleet.safety.gone.update(dict.fromkeys(host.power_on(disks), self._fleet.time.now))
        self._fleet.trace(host.name, 'is back with %s disks' % disks)
        self._fleet.tasks.at(self._fleet.time.now + self._fleet.chance.uniform(0.2, 4), host.boot_if_down)

    def _freeze_host(self, event):
        self._freeze(event, True)

    def _freeze_watcher(self, event):
        self._freeze(event, False)

    def _freeze(self, event, whole):
        (host,) = self._hosts(event)
        self._freeze_for(host, event, whole)

    def _freeze_for(self, host, event, whole):
        host.freeze(whole)
        self._for(event, lambda: host.thaw(whole))

    def _cut_off(self, event):
        """The host is cut off from all others, in both directions."""
        (host,) = self._hosts(event)
        links = [(channel, *way) for channel in CHANNELS for other in self._fleet.hosts if other != host.name
                 for way in ((host.name, other), (other, host.name))]
        self._fleet.cut(links)
        self._for(event, lambda: self._fleet.mend(links))

    def _guard_down(self, event):
        (host,) = self._hosts(event)
        host.guard.up = False

        def end():
            if not host.guard.up:
                host.guard.up = True
                host.guard.boot()
        self._for(event, end)

    def _cut(self, event):
        self._fleet.cut(event.value)
        self._for(event, lambda: self._fleet.mend(event.value))

    def _add(self, event, name, value):
        hosts = self._hosts(event)
        for host in hosts:
            setattr(host, name, getattr(host, name) + value)

        def end():
            for host in hosts:
                host.disturbed()
                after = getattr(host, name) - value
                setattr(host, name, 0 if abs(after) < 1e-9 else after)
        self._for(event, end)

    def _reads_fail(self, event):
        self._add(event, 'reads_fail', event.value)

    def _writes_lost(self, event):
        self._add(event, 'writes_lost', event.value)

    def _answers_lost(self, event):
        self._add(event, 'answers_lost', event.value)

    def _node_down(self, event):
        self._add(event, 'node_down', 1)
        self._fleet[event.host].node_generation += 1

    def _slow(self, event):
        self._add(event, 'slow', event.value)

    def _outage(self, event):
        fleet = self._fleet
        fleet.outage += 1

        def end():
            fleet.outage -= 1
        for host in fleet.hosts.values():
            host.disturbed()
        self._for(event, end)

    def _engine_mute(self, event):
        (host,) = self._hosts(event)
        host.engine_mute += 1
        self._for(event, host.engine_answers)

    def _engine_down(self, event):
        (host,) = self._hosts(event)
        host.engine_down += 1
        host.engine.halt()

        def end():
            host.engine_down = max(0, host.engine_down - 1)
            if host.alive and not host.engine_down:
                host.engine.come_up()
        self._for(event, end)

    def _clock(self, event):
        self._fleet[event.host].clock.jump(event.value)

    def _refuse_start(self, event):
        engine = self._fleet[event.host].engine
        name = self._kinds[event.name].containers(event.name)[-1]
        engine.refuses_start.add(name)
        self._for(event, lambda: engine.refuses_start.discard(name))
