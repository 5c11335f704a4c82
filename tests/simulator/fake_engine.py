# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A container engine in memory. It passes the same contract tests as Docker."""
from __future__ import annotations

import contextlib
import copy
import json
import pickle

from ansible_collections.ringfleet.core.plugins.module_utils.engine.create_request import PREDEFINED_NETWORKS
from ansible_collections.ringfleet.core.plugins.module_utils.engine.interface import Change, Engine, Event, Summary
from ansible_collections.ringfleet.core.plugins.module_utils.errors import ContainerLocked, EngineError, NoSuchContainer, NoSuchNetwork
from ansible_collections.ringfleet.core.plugins.module_utils.network.mesh.routes import published
from ansible_collections.ringfleet.core.plugins.module_utils.names import LABEL_HELPER, LABEL_MOVE, UP

from simulator.docker_defaults import drop_unsupported, fill_in
from simulator.fake_health import FakeHealth
from simulator.fake_images import FakeImages
from simulator.fake_log import FakeLogStream
from simulator.fake_resources import FakeResources, id_of, time_of

# A command that no image has: a container with it cannot start.
NOWHERE = '/nowhere'
_NEVER = '0001-01-01T00:00:00Z'
# A container with this label exits that many seconds after each start.
LABEL_LIFE = 'simulator.life'
# dockerd keeps only the latest events.
_REMEMBERED = 256
# Delay before Docker restarts a container. The real delay grows.
_RESTART_PAUSE_S = 1.0
# Creation time of every container.
CREATED, CREATED_S = '2026-01-01T00:00:00.5Z', 1767225600


class FakeEngine(FakeResources, FakeImages, FakeHealth, Engine):
    """The engine of one host.

    ``boxes``: {id: inspection of a container}, with a few keys of the fake itself. ``refuses_start``: names of containers that cannot start.
    ``commands``: {shell command: function that does its work}. Others fail. ``devices``: those of its host.
    ``locked``: names of containers from which ``docker cp`` is copying. ``log_options``: "log-opts" of its daemon.json.

    :param health_s: seconds from the start of a container until its health check passes. :param cgroup: its host's version of cgroup, 1 or 2.
    """

    def __init__(self, host, clock, health_s=1.0, cgroup=2):
        self.host = host
        self.cgroup, self.log_options = cgroup, {}
        self.clock = clock
        self.health_s = health_s
        super().__init__()
        self.boxes, self.queue = {}, []
        # dockerd forgets its events when it stops.
        self.first_event = 0
        self.refuses_start, self.locked = set(), set()
        self.collectors, self.unknown_sysctls = set(), {'net.core.unknown'}
        self.commands = {}
        self.on_start = lambda box: None
        self.created, self.devices = 0, ()

    # -- what a user does -------------------------------------------------------------------------------------------

    def run(self, name, image, labels=None, healthcheck=None, restart=None, stop_timeout=None, **host_config):
        """``docker run -d``. Returns the id."""
        config = {'Image': image, 'Labels': dict(labels or {}), 'Env': ['A=1']}
        config.update({key: value for key, value in (('StopTimeout', stop_timeout), ('Healthcheck', healthcheck)) if value is not None})
        host_config.setdefault('NetworkMode', 'default')
        ident = self._make(name, config, dict(host_config, RestartPolicy=restart or {'Name': 'no',
                                                                                     'MaximumRetryCount': 0}))
        self.start(ident)
        return ident

    def halt(self):
        """The engine or the machine shuts down."""
        for box in self.boxes.values():
            if box['State']['Status'] in UP:
                box['State'].update(Status='exited', Pid=0)
                box['halted'] = True
                self._emit('die', box)
                self._emit('stop', box)

    def come_up(self):
        """Start the engine again. Restart policies decide which containers start."""
        self.first_event = len(self.queue)
        for box in list(self.boxes.values()):
            policy = box['HostConfig']['RestartPolicy'].get('Name')
            wanted = policy == 'always' or (policy == 'unless-stopped' and not box['manual'])
            if wanted and box['State']['Status'] == 'exited':
                with contextlib.suppress(EngineError):
                    # Docker tries this once, too.
                    self.start(box['Id'])

    def prune(self):
        """``docker container prune``."""
        for box in [box for box in self.boxes.values() if box['State']['Status'] in ('created', 'exited', 'dead')]:
            self.remove(box['Id'])
        self.queue.append(Event('prune', '', '', {}, self.clock.wall()))

    def write(self, ref, path, kind='added', modified_ns=CREATED_S * 10 ** 9 + 123456789):
        """Change a file in the writable layer of a container."""
        box = self._box(ref)
        box['changes'] = [each for each in box['changes'] if each.path != path] + [Change(path, kind, modified_ns)]

    def copy_in(self, ref, path):
        """``docker cp``, or Compose with an inline config or secret: the time of the file is a whole second."""
        self.write(ref, path, modified_ns=(CREATED_S + 1) * 10 ** 9)

    def remove_running(self, name, signal='9'):
        """``docker rm -f``. Watchtower sends the signal 15 instead."""
        box = self._box(name)
        box['State'].update(Status='exited', Pid=0)
        self._emit('kill', box, signal=signal)
        self._emit('die', box)
        self.remove(name)

    # -- what happens by itself -------------------------------------------------------------------------------------

    def settle(self):
        """Catch up with virtual time: let processes exit, and restart them as Docker does."""
        now = self.clock.monotonic()
        for box in self.boxes.values():
            life = box['Config']['Labels'].get(LABEL_LIFE)
            while life is not None and self._advance(box, float(life), now):
                pass
        self.report_health()

    def _advance(self, box, life_s, now):
        """Let a container with a limited life exit or restart once, if that is due. Returns False if nothing is due."""
        status, since = box['State']['Status'], box['since']
        if status == 'running' and since + life_s <= now:
            policy = box['HostConfig']['RestartPolicy'].get('Name') or 'no'
            box['State'].update(Status='exited' if policy == 'no' else 'restarting', Pid=0, ExitCode=1)
            box['since'] = since + life_s
            self._emit('die', box)
            return True
        if status == 'restarting' and since + _RESTART_PAUSE_S <= now:
            box['RestartCount'] += 1
            self._run(box, since + _RESTART_PAUSE_S)
            return True
        return False

    def _run(self, box, since):
        box['State'].update(Status='running', Error='', Pid=int(box['Id'][:7], 16), StartedAt=time_of(self.clock))
        box['since'], box['manual'], box['halted'] = since, False, False
        self.note_start(box)
        self.on_start(box)
        self._emit('start', box)

    # -- the engine -------------------------------------------------------------------------------------------------

    def _make(self, name, config, host_config, networks=None):
        image = self.image(config['Image'])
        if any(box['Name'] == '/' + name for box in self.boxes.values()):
            raise EngineError('Conflict. The container name "/%s" is already in use' % name)
        self.created += 1
        ident = id_of('%s %s %d' % (self.host, name, self.created))
        config = dict({'Hostname': ident[:12], 'Cmd': None, 'Entrypoint': None}, **copy.deepcopy(config))
        host_config = copy.deepcopy(host_config)
        fill_in(config, host_config, self.cgroup, self.log_options)
        self.boxes[ident] = {
            'Id': ident, 'Created': CREATED, 'Name': '/' + name, 'Image': image['Id'], 'Config': config,
            'HostConfig': host_config, 'Mounts': self.mounts_of(ident, config, host_config), 'RestartCount': 0, 'SizeRw': 0,
            'NetworkSettings': {'Networks': copy.deepcopy(networks or {}), 'Ports': {}},
            'State': {'Status': 'created', 'Pid': 0, 'StartedAt': _NEVER, 'FinishedAt': _NEVER, 'ExitCode': 0}, 'since': None, 'log': [],
            'manual': False, 'halted': False, 'changes': []}
        self._emit('create', self.boxes[ident])
        return ident

    def _emit(self, action, box, health='', **more):
        labels = dict(box['Config']['Labels'], name=box['Name'].lstrip('/'), image=box['Config']['Image'], **more)
        labels.update({'exitCode': str(box['State']['ExitCode'])} if action == 'die' else {})
        box['State'].update({'FinishedAt': time_of(self.clock)} if action == 'die' else {})
        self.queue.append(Event(action, box['Id'], labels['name'], labels, self.clock.wall(), health, not box['halted']))

    def _box(self, ref):
        self.settle()
        for ident, box in self.boxes.items():
            if ref in (ident, box['Name'].lstrip('/')):
                if box['Name'].lstrip('/') in self.locked:
                    raise ContainerLocked('Docker does not answer requests about container %s' % box['Name'].lstrip('/'))
                return box
        raise NoSuchContainer('No such container: %s' % ref)

    def containers(self):
        return [each for each in self._listed() if LABEL_HELPER not in each.labels]

    def helpers(self):
        return [each for each in self._listed() if LABEL_HELPER in each.labels]

    def _listed(self):
        self.settle()
        return [Summary(box['Id'], box['Name'].lstrip('/'), box['State']['Status'], self._listed_image(box),
                        dict(box['Config']['Labels']), box['HostConfig']['NetworkMode'], CREATED_S, tuple(box['NetworkSettings']['Networks']),
                        tuple(mount['Source'] for mount in box['Mounts'] if mount.get('Source')),
                        tuple(sorted(published(box))) if box['State']['Status'] in UP else (), *self._attachments(box))
                for box in self.boxes.values()]

    def _attachments(self, box):
        """The fields ``bindings`` and ``addresses`` of a Summary."""
        if box['State']['Status'] not in UP:
            return (), {}
        bindings = ('%s:%s/%s' % (each.get('HostIp') or '0.0.0.0', each['HostPort'], port.partition('/')[2])
                    for port, bound in (box['HostConfig'].get('PortBindings') or {}).items() for each in bound or ())
        known = (name for name in box['NetworkSettings']['Networks'] if (box['Id'], name) in self.addresses)
        return tuple(sorted(bindings)), {name: self.address(box['Id'], name) for name in known}

    def _listed_image(self, box):
        name = box['Config']['Image']
        return name if self.images.get(name, {}).get('Id') == box['Image'] else box['Image']

    def inspect(self, ref):
        # Several times faster than copy.deepcopy.
        box = pickle.loads(pickle.dumps(self._box(ref)))
        if box['State']['Status'] == 'running' and box['HostConfig'].get('PortBindings'):
            networks = {**box['NetworkSettings']['Networks'], 'bridge': {'IPAddress': '172.17.0.2'}}
            box['NetworkSettings'].update(Ports=box['HostConfig']['PortBindings'], Networks=networks)
        for name, each in box['NetworkSettings']['Networks'].items():
            each.setdefault('IPAddress', self.address(box['Id'], name))
        box['State'].update(self.health_state(box))
        return dict(box, DockerRootDir=self.about()['root'])

    def layer_size(self, ref):
        return self._box(ref)['SizeRw']

    def changes(self, ref):
        return list(self._box(ref)['changes'])

    def create(self, request, move, restart):
        config = {key: value for key, value in request['config'].items() if key != 'HostConfig'}
        config['Labels'] = dict(config.get('Labels') or {}, **{LABEL_MOVE: move} if move else {})
        mode, known = request['config']['HostConfig'].get('NetworkMode') or 'default', self.networks()
        wanted = set(request.get('networks') or ()) | ({mode} if mode not in PREDEFINED_NETWORKS and not mode.startswith('container:') else set())
        missing = sorted(wanted - set(known) - {each['Id'] for each in known.values()})
        if missing:
            # Docker itself refuses the first start of the container.
            raise NoSuchNetwork('network %s not found' % missing[0])
        return self._make(request['name'], config, dict(request['config']['HostConfig'], RestartPolicy=restart), request.get('networks'))

    def read_files(self, ref, paths):
        there = {each.path for each in self._box(ref)['changes']}
        return json.dumps([path for path in paths if path in there]).encode()

    def write_files(self, ref, archive):
        for path in json.loads(archive):
            self.copy_in(ref, path)

    def start(self, ref):
        box = self._box(ref)
        if box['State']['Status'] == 'paused':
            raise EngineError('Docker refused: cannot start a paused container, try unpause instead')
        if box['State']['Status'] in UP:
            return
        drop_unsupported(box['HostConfig'], self.cgroup)
        if box['Name'].lstrip('/') in self.refuses_start or box['Config']['Cmd'] == [NOWHERE]:
            box['State'].update(Error='driver failed programming external connectivity', ExitCode=128)
            raise EngineError('Docker refused: %s' % box['State']['Error'])
        error = self.unmountable(box) or self._start_error(box)
        if error:
            box['State'].update(Error=error, ExitCode=128)
            raise EngineError('Docker refused: %s' % box['State']['Error'])
        self.take_addresses(box['Id'])
        self._run(box, self.clock.monotonic())

    def try_start(self, ident):
        self.start(ident)

    def _start_error(self, box):
        host, program = box['HostConfig'], (box['Config'].get('Entrypoint') or [''])[0]
        address = (host.get('LogConfig', {}).get('Config') or {}).get('syslog-address', '')
        if address.startswith('tcp') and address not in self.collectors:
            return 'failed to initialize logging driver: dial %s: connect: connection refused' % address.replace('://', ' ')
        for key in host.get('Sysctls') or ():
            if key in self.unknown_sysctls or '.eth0.' in key and host.get('NetworkMode') == 'none':
                return 'open /proc/sys/%s: no such file or directory' % key.replace('.', '/')
        return 'exec: "%s": no such file or directory' % program if program.startswith('/proc/') and not host.get('Init') else ''

    def stop(self, ref, timeout_s):
        box = self._box(ref)
        box['manual'] = True
        if box['State']['Status'] in UP:
            box['State'].update(Status='exited', Pid=0)
            self._emit('kill', box)
            self._emit('die', box)
            self._emit('stop', box)

    def pause(self, ref):
        box = self._box(ref)
        if box['State']['Status'] == 'running':
            box['State'].update(Status='paused')
            self._emit('pause', box)

    def unpause(self, ref):
        box = self._box(ref)
        if box['State']['Status'] == 'paused':
            box['State'].update(Status='running')
            box['resumed'] = self.clock.monotonic()
            self._emit('unpause', box)

    def run_command(self, ref, command, timeout_s):
        if self._box(ref)['State']['Status'] != 'running':
            raise EngineError('Docker refused: container %s is not running' % ref)
        if command not in self.commands:
            return 127, 'sh: 1: %s: not found' % command
        return 0, self.commands[command]() or ''

    def remove(self, ref, anonymous_volumes=False):
        box = self._box(ref)
        if box['State']['Status'] in UP:
            raise EngineError('Docker refused: You cannot remove a %s container' % box['State']['Status'])
        del self.boxes[box['Id']]
        for mount in box['Mounts'] if anonymous_volumes else ():
            if mount.get('Name') == id_of(box['Id'] + mount['Destination']):
                self.remove_volume(mount['Name'])
        self._emit('destroy', box)

    def rename(self, ref, name):
        box = self._box(ref)
        if any(each is not box and each['Name'] == '/' + name for each in self.boxes.values()):
            raise EngineError('Docker refused: Conflict. The container name "/%s" is already in use' % name)
        box['Name'] = '/' + name
        self._emit('rename', box)

    def set_restart(self, ref, policy):
        box = self._box(ref)
        box['HostConfig']['RestartPolicy'] = dict(policy)
        self._emit('update', box)

    def log_lines(self, ref, since_ns, limit):
        return [line for line in self._box(ref)['log'] if line[0] > since_ns][-limit:]

    def follow_log(self, ref, since_ns, limit, until_ns=0):
        return FakeLogStream(self._box(ref), since_ns, limit, until_ns)

    def position(self, since_s):
        """The position in ``queue`` of the first event that a client gets if it asks for the events since a second."""
        first = max(self.first_event, len(self.queue) - _REMEMBERED)
        return next((at for at in range(first, len(self.queue)) if self.queue[at].at >= since_s), len(self.queue))

    def events(self, since_s):
        return iter(self.queue[self.position(since_s):])

    def about(self):
        return {'architecture': 'amd64', 'api_version': '1.41', 'version': 'fake', 'root': '/var/lib/docker', 'images': '', 'devices': self.devices}
