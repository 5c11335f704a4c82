# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The Docker engine, accessed through the low-level client of its SDK. Requests and answers keep the format of the Engine API."""
from __future__ import annotations

import base64
import contextlib
import json
import re
import time
from dataclasses import replace

from .devices.shared import present
from ..errors import EngineError, NoSuchImage, NoSuchNetwork, NoSuchVolume
from ..lib.shared_call import SharedCall
from ..names import LABEL_HELPER, LABEL_MOVE
from .connection import ENDING, VANISHED, DaemonInfo, connect, query, repeated, translated as _translated
from .containerd import Containerd, disk_of
from .create_request import serious_warnings, with_endpoints
from .daemon import shutdown, startup
from .daemon.container_locks import ContainerLocks
from .daemon.long_requests import LongRequests
from .interface import LIFE, STATE, Engine, Event, summary_of, without_helpers
from .layer import folder_of, ns_of, own_changes, timed_on_disk
from .log_stream import open_log, without_headers
from .pauses import Pauses
from .tar_files import dated, joined

_TIMEOUT_S = 60
# For calls that block the watcher's loop. Must be shorter than systemd's watchdog timeout, or a hanging engine gets the watcher killed.
_LOOP_TIMEOUT_S = 15
# The command ringfleet waits 15 s for the watcher, and must get its answer although a container is locked.
_INSPECT_S = 10
# Number of changed files whose modification time is read. Each may cost a request.
_TIMED_FILES = 50
_DIRECTORY = 1 << 31
# The processes of the container wait meanwhile.
_UNPAUSE_S = 5
_CHUNK = 1 << 21
# containerd's image store may show no progress while it unpacks. Even a very slow host manages so many bytes.
_UNPACKED_PER_S = 128 << 10


def log_of(raw):
    """Parse the bytes of a log with Docker's timestamps into ``[(nanoseconds, text), ...]``.

    Docker ends a line only at a line feed. Splitting at carriage returns as well would tear progress bars apart.
    """
    found = []
    for line in raw.decode('utf-8', 'replace').split('\n'):
        stamp, _space, text = line.partition(' ')
        try:
            found.append((ns_of(stamp), text))
        except ValueError:
            # The rest of a line that exceeded the maximum length, or the end of the log.
            continue
    return found


class DockerEngine(Engine):
    """The engine at ``url``. The API version is negotiated with it. :param transfer_s: how long a transfer of images may show no progress."""

    def __init__(self, url, transfer_s=600.0):
        self._url, self._listener = url, shutdown.Listener(url)
        self._api = self._loop_api = None
        self._listed = SharedCall(self._list)  # With containerd's image store, a listing takes 2 ms per container.
        self._daemon = DaemonInfo(lambda: (self._loop_client.version(), self._loop_client.info()))
        self._containerd = Containerd()
        self._locks = ContainerLocks(self._new_client)
        self._long = LongRequests(transfer_s, self._root)
        self._pauses = Pauses(self._unpause, lambda ref: any(each.id == ref and each.state == 'paused' for each in self.containers()), self._locks)

    def _root(self):
        with _translated():
            return self._daemon.read()[1].get('DockerRootDir', '/var/lib/docker')

    def _open(self, timeout_s):
        self._listener.check()
        return connect(self._url, timeout_s)

    @contextlib.contextmanager
    def _new_client(self, timeout_s):
        with _translated(), contextlib.closing(self._open(timeout_s)) as client:
            yield client

    @property
    def _client(self):
        self._listener.check()
        if self._api is None:
            with _translated():
                self._api = self._open(_TIMEOUT_S)
        return self._api

    @property
    def _loop_client(self):
        self._listener.check()
        if self._loop_api is None:
            with _translated():
                self._loop_api = self._open(_LOOP_TIMEOUT_S)
        return self._loop_api

    def containers(self):
        return without_helpers(self._listed())

    def matching(self, key, value):
        return without_helpers(self._list(label='%s=%s' % (key, value)) if key else self._list(id=value))

    def helpers(self):
        return self._list(label=LABEL_HELPER)

    def _list(self, **filters):
        with _translated():
            found = query(self._loop_client, '/containers/json', all='1', filters=json.dumps({key: [each] for key, each in filters.items()}))
        return [summary_of(each) for each in found]

    def inspect(self, ref):
        paused = self._pauses.inspected(ref)
        if paused:
            # Docker may not answer before the container continues.
            return paused
        with self._locks.asking(ref), _translated():
            found = query(self._loop_client, '/containers/%s/json' % ref.lstrip('/'), timeout_s=_INSPECT_S)
            found['DockerRootDir'] = self._daemon.root()
            if not found.get('LogPath') and found['HostConfig'].get('LogConfig', {}).get('Type') == 'json-file':
                # Docker tells the path only after the first start.
                found['LogPath'] = '%s/containers/%s/%s-json.log' % (found['DockerRootDir'], found['Id'], found['Id'])
        return self._containerd.with_layer(found)

    def layer_size(self, ref):
        with _translated():
            ident = self._client.inspect_container(ref)['Id']
            found = repeated(lambda: self._client.containers(all=True, size=True, filters={'id': ident}), VANISHED)
        return int(found[0].get('SizeRw') or 0) if found else 0

    def changes(self, ref):
        with _translated():
            inspected = self.inspect(ref)
            found = own_changes(repeated(lambda: self._client.diff(ref), VANISHED) or [], inspected)
            timed = [self._timed(inspected, each) for each in found[:_TIMED_FILES]]
        return [each for each in timed if each is not None] + found[_TIMED_FILES:]

    def _timed(self, inspected, change):
        """The change with the modification time of its file, or None for a directory."""
        if change.kind == 'deleted':
            return change
        if folder_of(inspected):
            return timed_on_disk(inspected, change)
        # HEAD, since the SDK's get_archive also opens the file's content, and the container stays locked until that is read.
        client, ident = self._client, inspected['Id']
        answer = client.head('%s/v%s/containers/%s/archive' % (client.base_url, client.api_version, ident), params={'path': change.path},
                             timeout=_LOOP_TIMEOUT_S)
        if answer.status_code == 404:
            # Removed since the diff.
            return change
        if not answer.ok:
            raise EngineError('Docker refuses "docker cp" for container %s' % inspected['Name'].lstrip('/'), 'Upgrade Docker.')
        stat = json.loads(base64.b64decode(answer.headers['X-Docker-Container-Path-Stat']))
        return None if stat['mode'] & _DIRECTORY else replace(change, modified_ns=ns_of(stat['mtime']))

    def create(self, request, move, restart):
        config = dict(request['config'], Labels=dict(request['config'].get('Labels') or {}, **{LABEL_MOVE: move} if move else {}))
        config['HostConfig'] = dict(config['HostConfig'], RestartPolicy=restart)
        endpoints = request.get('networks') or {}
        with _translated(NoSuchImage):
            config = with_endpoints(config, endpoints, self._client.api_version)
            made = self._client.create_container_from_config(config, request['name'])
        ignored = serious_warnings(made.get('Warnings'))
        if ignored:
            self.remove(made['Id'])
            raise EngineError('Docker would ignore part of the configuration of container %s: %s' % (request['name'], '; '.join(ignored)))
        for name in sorted(set(endpoints) - set(config['NetworkingConfig']['EndpointsConfig'])):
            self._connect(made['Id'], name, endpoints[name])
        return made['Id']

    def _connect(self, ident, network, endpoint):
        addresses = endpoint.get('IPAMConfig') or {}
        with _translated(NoSuchNetwork):
            self._client.connect_container_to_network(
                ident, network, addresses.get('IPv4Address'), addresses.get('IPv6Address'), endpoint.get('Aliases'),
                [each.split(':', 1) for each in endpoint.get('Links') or ()], addresses.get('LinkLocalIPs'), endpoint.get('DriverOpts'))

    def read_files(self, ref, paths):
        def read(path):
            with _translated():
                stream, _stat = self._client.get_archive(ref, path)
                return b''.join(stream)

        return joined(read, paths)

    def write_files(self, ref, archive):
        with _translated():
            self._client.put_archive(ref, '/', dated(archive, int(time.time())))

    def start(self, ref):
        with _translated():
            self._client.start(ref)

    def try_start(self, ident):
        with self._locks.asking(ident), self._new_client(_INSPECT_S) as client:
            client.start(ident)

    def stop(self, ref, timeout_s):
        with _translated():
            self._client.stop(ref, timeout=timeout_s)  # The SDK adds it to the timeout of the HTTP request.

    def restart(self, ref, timeout_s):
        with _translated():
            self._client.restart(ref, timeout=timeout_s)

    def pause(self, ref):
        before = self.inspect(ref)
        with _translated():
            self._client.pause(ref)
        self._pauses.add(ref, before)

    def unpause(self, ref):
        self._pauses.end(ref)

    def _unpause(self, ref):
        with self._new_client(_UNPAUSE_S) as client:
            client.unpause(ref)

    def run_command(self, ref, command, timeout_s):
        with self._new_client(timeout_s) as client:
            ident = client.exec_create(ref, ['sh', '-c', command])['Id']
            # The SDK's exec_start loses the output that arrives together with the headers, as it does on a busy host.
            answer = client.post('%s/v%s/exec/%s/start' % (client.base_url, client.api_version, ident), json={}, timeout=(timeout_s, None))
            if not answer.ok:
                raise EngineError('Docker refused: %s' % answer.text.strip())
            output = without_headers(answer.content).decode('utf-8', 'replace').strip()
            return client.exec_inspect(ident)['ExitCode'], output.rpartition('\n')[2]

    def remove(self, ref, anonymous_volumes=False):
        with _translated():
            self._client.remove_container(ref, v=anonymous_volumes, force=False)
        self._containerd.forget(ref)

    def rename(self, ref, name):
        with _translated():
            self._client.rename(ref, name)

    def set_restart(self, ref, policy):
        with self._locks.asking(ref), _translated():
            repeated(lambda: self._loop_client.update_container(ref, restart_policy=dict(policy)), ENDING)

    def networks(self):
        with _translated():
            return {each['Name']: each for each in query(self._loop_client, '/networks')}

    def create_network(self, request):
        with _translated(NoSuchNetwork):
            # The SDK does not know all options.
            client = self._client
            answer = client.post('%s/v%s/networks/create' % (client.base_url, client.api_version), json=request, timeout=_TIMEOUT_S)
            if answer.status_code >= 400:
                raise EngineError('Docker refused to create network %s: %s' % (request['Name'], answer.json().get('message')))

    def remove_network(self, name):
        with contextlib.suppress(NoSuchNetwork), _translated(NoSuchNetwork):
            self._client.remove_network(name)

    def volume_names(self, key, value):
        with _translated():
            return sorted(each['Name'] for each in self._client.volumes({'label': '%s=%s' % (key, value)})['Volumes'] or ())

    def volume(self, name):
        with _translated(NoSuchVolume):
            found = self._client.inspect_volume(name)
        return {'Name': name, 'Driver': found.get('Driver'), 'DriverOpts': found.get('Options') or {}, 'Labels': found.get('Labels') or {}}

    def create_volume(self, request):
        with _translated():
            self._client.create_volume(request['Name'], request['Driver'], request['DriverOpts'], request['Labels'])

    def remove_volume(self, name):
        with contextlib.suppress(NoSuchVolume), _translated(NoSuchVolume):
            self._client.remove_volume(name)

    def image(self, ref):
        with _translated(NoSuchImage):
            return self._containerd.without_local_digests(query(self._loop_client, '/images/%s/json' % ref, NoSuchImage))

    def image_with_manifests(self, ref):
        with _translated(NoSuchImage):
            # Engines before API 1.48 ignore the parameter.
            return query(self._loop_client, '/images/%s/json' % ref, NoSuchImage, manifests='1')

    def pull(self, reference):
        repository, _at, digest = reference.partition('@')

        def news():
            last = {}
            with self._patient_client() as client, _translated(NoSuchImage):
                for line in client.pull(repository, tag=digest, stream=True, decode=True):
                    # With containerd's image store, Docker repeats the state of a layer that has stalled.
                    state = (line.get('status'), line.get('progressDetail'), line.get('error'))
                    if last.get(line.get('id')) != state:
                        last[line.get('id')] = state
                        yield line

        for line in self._long.run('pull of %s' % reference, news()):
            if line.get('error'):
                raise NoSuchImage('Image %s cannot be pulled: %s' % (reference, line['error']))

    def save(self, *refs):
        def chunks():
            # The SDK's get_image saves a single image.
            with self._patient_client() as client:
                with client.get('%s/v%s/images/get' % (client.base_url, client.api_version), params={'names': refs}, stream=True, timeout=None) as answer:
                    if answer.status_code != 200:
                        raise (NoSuchImage if answer.status_code == 404 else EngineError)('Docker refused to save %s: %s' % (', '.join(refs), answer.text))
                    yield from answer.iter_content(_CHUNK)

        self._long.wait_for_former_exports()
        yield from self._long.run('export of an image', chunks())

    def load(self, stream):
        def lines():
            with self._patient_client() as client:
                yield from client.load_image(stream, quiet=False)

        output = []
        for line in self._long.run('load of an image', lines(), lambda: stream.tell() / _UNPACKED_PER_S):
            if line.get('error'):
                raise EngineError('The image cannot be loaded: %s' % line['error'])
            output.append(line.get('stream') or '')
        text = '\n'.join(output)
        # With containerd's image store, this is ordinary output. Docker also tries other platforms that the host can run, whose layers may be missing.
        for ref, cause in re.findall(r'^Error unpacking image (\S+): (.*)', text, re.MULTILINE):
            if 'not found' not in cause or self._has_no_whole_platform(ref):
                raise EngineError('Image %s cannot be unpacked: %s' % (ref, cause),
                                  'Check the free disk space and "journalctl -u docker". Then remove the image from this host, and try again.')
        return re.findall(r'^Loaded image(?: ID)?: (\S+)', text, re.MULTILINE)

    def _has_no_whole_platform(self, ref):
        """False if the engine does not tell."""
        manifests = self.image_with_manifests(ref).get('Manifests')
        return bool(manifests) and not any(each.get('Kind') == 'image' and each.get('Available') for each in manifests)

    @contextlib.contextmanager
    def _patient_client(self):
        """A client for LongRequests. Only its first contact with the engine has a timeout."""
        with self._new_client(_TIMEOUT_S) as client:
            client.timeout = None
            yield client

    def tag(self, ref, name):
        repository, _colon, tag = name.rpartition(':') if ':' in name.rsplit('/', 1)[-1] else (name, '', 'latest')
        with _translated(NoSuchImage):
            self._client.tag(ref, repository, tag)

    def remove_image(self, name):
        with _translated():
            # The SDK raises the same error for an image in use as for any other refusal.
            client = self._client
            answer = client.delete('%s/v%s/images/%s' % (client.base_url, client.api_version, name), timeout=_TIMEOUT_S)
        if not answer.ok and answer.status_code not in (404, 409):
            raise EngineError('Docker refused to remove image %s: %s' % (name, answer.text.strip()))

    def log_lines(self, ref, since_ns, limit):
        with self._locks.asking(ref), _translated():
            raw = self._loop_client.logs(ref, stdout=True, stderr=True, timestamps=True, tail=limit,
                                         since=max(1, since_ns // 10 ** 9))
        return [(at, text) for at, text in log_of(raw) if at > since_ns]

    def follow_log(self, ref, since_ns, limit, until_ns=0):
        found = self.inspect(ref)
        return open_log(self._url, found['Id'], found['Config'].get('Tty', False), since_ns, limit, until_ns)

    def events(self, since_s):
        with _translated(), self._daemon.same_process():
            # A separate client without a timeout: this connection blocks until an event arrives.
            stream = self._open(None).events(since=since_s, filters={'type': 'container', 'event': list(LIFE + STATE)}, decode=True)
            for each in startup.without_cleanup(self._listener.until_shutdown(stream)):
                attributes = (each.get('Actor') or {}).get('Attributes') or {}
                action, _colon, health = each.get('Action', '').partition(': ')
                is_before_shutdown = action == 'stop' and self._listener.is_known and not shutdown.is_host_stopping()
                yield Event(action, (each.get('Actor') or {}).get('ID', ''), attributes.get('name', ''), attributes, each.get('timeNano', 0) // 10**6, health,
                            is_before_shutdown)

    def about(self):
        with _translated():
            version, info = self._daemon.read()
        return {'architecture': version.get('Arch', ''), 'api_version': version.get('ApiVersion', ''),
                'version': version.get('Version', ''), 'root': info.get('DockerRootDir', '/var/lib/docker'), 'images': disk_of(info),
                'devices': present()}
