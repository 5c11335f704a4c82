# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Carries out what users do in a scenario: with docker on a host, or through a watcher."""
from __future__ import annotations

import contextlib

from ansible_collections.ringfleet.core.plugins.module_utils.errors import EngineError
from ansible_collections.ringfleet.core.plugins.module_utils.cluster.locks.lock import lock_of
from ansible_collections.ringfleet.core.plugins.module_utils.cluster.host_states import DOWN, NORMAL, PARTING
from ansible_collections.ringfleet.core.plugins.module_utils.model import HostRow
from ansible_collections.ringfleet.core.plugins.module_utils.names import LABEL_DEPENDS_ON, LABEL_PROJECT, LABEL_SERVICE, UP

from simulator.invariants.exclusive import exclusive
from simulator.invariants.safety import LABEL_FOLDER

IMAGE = 'web:1'
# So small that ten containers fit on every host.
_LIGHT = {'simulator.cores': '0.01', 'simulator.memory': str(1 << 20)}
# Users check whether a request succeeded, and repeat it.
_AGAIN_S = 3.0


class Users:
    """Carries out the user actions of a scenario.

    :param kinds: {container: scenario.Kind}. :param lasts: ``lasts(event, end)`` calls ``end()`` once, see faults.Faults.
    """

    def __init__(self, fleet, kinds, lasts):
        self._fleet = fleet
        self._kinds = kinds
        self._lasts = lasts
        self._watched = []
        # {workload: the host of its first deployment}
        self.homes = {}

    def run(self, host, name, home='/srv'):
        """``docker run`` or ``docker compose up``. :param home: the folder with all projects."""
        self.homes.setdefault(name, host)
        kind, depends_on = self._kinds[name], ''
        options, binds = {}, {'Binds': ['%s:/data' % kind.source(name, home)]} if kind.data else {}
        for service, container in zip(kind.services or ('',), kind.containers(name), strict=True):
            labels = dict(_LIGHT, **{'ringfleet.managed': 'true'}, **kind.labels)
            if service:
                network = '%s_default' % name
                host.engine.nets.setdefault(network, {'Name': network, 'Driver': 'bridge', 'Labels': {LABEL_PROJECT: name}})
                labels.update({LABEL_PROJECT: name, LABEL_SERVICE: service, LABEL_DEPENDS_ON: depends_on})
                depends_on, options = '%s:service_started:false' % service, {'NetworkMode': network}
            if service and kind.data:
                labels[LABEL_FOLDER] = '%s/%s' % (home, name)
                host.host_files.edit('%s/compose.yaml' % labels[LABEL_FOLDER], 'services: db, web')
            ident = host.engine.run(container, IMAGE, labels, kind.check, kind.restart, stop_timeout=1, **kind.options, **options, **binds)
            # Only the first service has data.
            binds = {}
            if service:
                host.engine.boxes[ident]['NetworkSettings']['Networks'] = {options['NetworkMode']: {'Aliases': [service]}}

    def _here(self, name):
        """(host, containers of the copy that the row names), or (None, []) if the user cannot reach it."""
        row = self._fleet.row(name)
        host = self._fleet.hosts.get(row.owner) if row is not None else None
        if host is None or not self._reachable(host) or row.instance not in host.engine.boxes:
            return None, []
        return host, self._fleet.together(host, host.engine.boxes[row.instance])

    @staticmethod
    def _reachable(host):
        return host.alive and not host.frozen and not host.engine_down

    def user_stops(self, event):
        host, boxes = self._here(event.name)
        for box in boxes:
            if box['State']['Status'] in UP:
                host.engine.stop(box['Id'], 1)
                self._fleet.safety.stopped.add(box['Id'])

    def user_starts(self, event):
        host, boxes = self._here(event.name)
        if boxes and self._fleet.row(event.name).move:
            self._fleet.safety.started.add(event.name)
        for box in boxes:
            # Docker refuses to start a paused container, for example during a copy of its data.
            if box['Name'].lstrip('/') in host.engine.refuses_start or box['State']['Status'] == 'paused':
                continue
            self._fleet.safety.stopped.discard(box['Id'])
            if exclusive(box):
                self._fleet.safety.exclusive.started_by_user[box['Id']] = self._fleet.time.now
            else:
                self._fleet.safety.may_run_twice.add(event.name)
            # Docker refuses if a placeholder stands where the data was.
            if not host.engine.unmountable(box):
                host.engine.start(box['Id'])

    def user_pauses(self, event):
        host, boxes = self._here(event.name)
        for box in boxes:
            if box['State']['Status'] == 'running':
                host.engine.pause(box['Id'])
                self._lasts(event, lambda box=box: box['Id'] in host.engine.boxes and host.engine.unpause(box['Id']))

    def user_removes(self, event):
        host, boxes = self._here(event.name)
        for box in boxes:
            host.engine.stop(box['Id'], 1)
            self._fleet.safety.gone[box['Id']] = self._fleet.time.now
            self._fleet.safety.removed.add(box['Id'])
            host.engine.remove(box['Id'])
        return host

    def user_recreates(self, event):
        """Like Compose: stop and remove the container, and create it again a moment later."""
        host = self.user_removes(event)
        if host is not None:
            self._fleet.tasks.at(self._fleet.time.now + event.seconds, lambda: self._run_if_free(host, event.name))

    def user_runs_again(self, event):
        row = self._fleet.row(event.name)
        if row is not None and not row.owner:
            self._run_if_free(self._someone(), event.name)

    def user_duplicates(self, event):
        self._run_if_free(self._fleet[event.host], event.name)

    def user_runs_unmanaged(self, event):
        host = self._fleet[event.host]
        if self._is_free(host, event.name):
            host.engine.run(self._kinds[event.name].containers(event.name)[0], IMAGE, _LIGHT)

    def _run_if_free(self, host, name, home='/srv'):
        if self._is_free(host, name):
            # Docker refuses if a placeholder stands where the data was. The new containers stay, as people leave them.
            with contextlib.suppress(EngineError):
                self.run(host, name, home)

    def _is_free(self, host, name):
        """Whether a container of this name can be created on a host now."""
        names = set(self._kinds[name].containers(name))
        there = any(box['Name'].lstrip('/') in names for box in host.engine.boxes.values())
        return self._reachable(host) and IMAGE in host.engine.images and not names & host.engine.refuses_start and not there

    def migrate(self, event):
        target = {'target': event.host} if event.host else {}
        self._fleet.ask(self._someone(), 'move.ask', name=event.name, by='a user', **target)

    def pause(self, event):
        fleet = self._fleet
        fleet.ask(self._someone(), 'fleet.pause', reason='work on the network')
        self._lasts(event, self._unpause)

    def _unpause(self):
        """Repeat the request until the pause has ended."""
        fleet = self._fleet
        if not fleet.is_paused():
            return
        fleet.ask(self._someone(), 'fleet.pause', reason='')
        fleet.tasks.at(fleet.time.now + _AGAIN_S, self._unpause)

    def lock(self, event):
        """Lock a container, and release it later in case the lock has not expired."""
        self._fleet.ask(self._someone(), 'lock.take', name=event.name, by='ada', reason='a backup', for_s=1 + int(event.seconds))
        self._lasts(event, lambda: self._release(event.name))

    def _release(self, name):
        fleet = self._fleet
        row = fleet.row(name)
        if row is not None and any(lock_of(row, host.clock.wall()) for host in fleet.hosts.values()):
            fleet.ask(self._someone(), 'lock.release', name=name, by='ada')
            fleet.tasks.at(fleet.time.now + _AGAIN_S, lambda: self._release(name))

    def _someone(self):
        return self._fleet.chance.choice(list(self._fleet.hosts.values()))

    # -- drains and exits ---------------------------------------------------------------------------------------------

    def drain(self, event):
        """Drain a host, and let it rejoin later."""
        host = self._fleet[event.host]
        self._set_draining(host, True)
        self._lasts(event, lambda: self._set_draining(host, False))

    def drain_for_good(self, event):
        """Drain a host until the end of the run. Only one at a time, so that the others have room."""
        if not any(host.draining for host in self._fleet.hosts.values()):
            self._set_draining(self._fleet[event.host], True)

    def rejoin(self):
        """Let all draining hosts rejoin. Returns False if there were none."""
        leaving = [host for host in self._fleet.hosts.values() if host.draining]
        for host in leaving:
            self._set_draining(host, False)
        return bool(leaving)

    def give_up(self, host):
        """The host never returns. Half of these hosts, by chance, are removed from the fleet, with the containers that are pinned to them."""
        host.draining, host.given_up = False, self._fleet.chance.random() < 0.5
        self._watch(host)

    def _set_draining(self, host, draining):
        host.draining = draining and not host.given_up
        self._watch(host)

    def _watch(self, host):
        if host not in self._watched:
            self._watched.append(host)
            self._keep_asking(host)

    def _keep_asking(self, host):
        """Repeat the request until the host has the wanted state, and again if it loses it: a frozen host may carry out an old request later."""
        fleet = self._fleet
        now, someone = fleet.tables.rows[HostRow].get(host.name), self._someone()
        if now is not None and host.draining and now.state == NORMAL:
            fleet.ask(someone, 'drain.start', host=host.name, by='a user', partial=True)
        elif now is not None and host.given_up and now.state == DOWN:
            fleet.ask(someone, 'exit.leave', host=host.name, dead=True, abandon=True, by='a user')
        elif now is not None and not host.draining and not host.given_up and now.state in PARTING:
            fleet.ask(host, 'host.join', by='a user')
        fleet.tasks.at(fleet.time.now + _AGAIN_S, lambda: self._keep_asking(host))
