# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# pylint: disable=ansible-bad-function  # run_command needs an AnsibleModule.
"""The command "ringfleet --deliver": answers a Request in its input, or passes it on to the host
of its project.
"""

from __future__ import annotations

import base64
import contextlib
import fcntl
import json
import os
import re
import shutil
import subprocess
import sys
import tempfile
from collections.abc import Iterator
from dataclasses import replace
from pathlib import Path
from typing import IO, Any

from ...errors import ConfigError, EngineError, RingfleetError, StateRefused
from ...lib.ssh import USER, known_host, refusal, ssh_command
from ...model import HostRow
from ...names import LABEL_AVOID, LABEL_PREFER, LABEL_REQUIRE, check_workload_name
from ...rpc.client import Client
from ...rpc.delivery import OVERRIDE, manifest_in
from .commands import Commands, other_folder
from .containers import is_up
from .delivery import Delivery
from .folder import Folder
from .output import Secrets
from .override import mounted
from .programs import Programs
from .request import ABSENT, FORMAT, PRESENT, Answer, Request, answer_in, framed
from .stage import Stage
from .trial import TriedDelivery

_PATH = '/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin:/snap/bin'
# The watcher asks all hosts about a new project.
_CALL_S, _LISTED_S = 60.0, 120.0
_OF_THE_HOST = re.compile(r'/(|(dev|etc|lib|proc|run|sys|tmp|usr|var/(log|run|lib/docker))/.*)$')
Home = dict[str, Any]


def main() -> int:
    """Prints {"answer"} or {"error"}."""
    # Unbuffered, because Docker reads the rest.
    with open(0, 'rb', buffering=0, closefd=False) as stream:
        size, text = int(stream.readline()), b''
        while len(text) < size and (chunk := stream.read(size - len(text))):
            text += chunk
        request = Request.from_dict(json.loads(text))
        hidden = Secrets(request)
        try:
            with contextlib.ExitStack() as stack:
                upload = stream if request.upload == '-' else request.upload and (
                    stack.enter_context(open(request.upload, 'rb')))
                result = {'answer': _answer(request, upload or None, hidden, stack).to_dict()}
        except (RingfleetError, OSError) as exc:
            error = exc if isinstance(exc, RingfleetError) else RingfleetError(str(exc))
            # Only these quote other programs.
            message = hidden.masked(error.message) if isinstance(exc, EngineError) else None
            result = {'error': {**error.to_data(), 'message': message or error.message}}
    sys.stdout.write(json.dumps(result))
    return 0


def _answer(request: Request, upload: IO[bytes] | None, hidden: Secrets,
            stack: contextlib.ExitStack) -> Answer:
    if request.format != FORMAT:
        raise ConfigError('The controller and the fleet have different versions of ringfleet',
                          'Install the collection of the fleet, or run the playbook upgrade.')
    check_workload_name(request.name)
    client = Client(timeout_s=_CALL_S)
    home: Home = client.call('delivery.home', name=request.name, folder=request.folder)
    if home['row']:
        return _pass_on(request, home, upload)
    stack.enter_context(_alone(request.name))
    # In memory, because it has secrets.
    scratch = stack.enter_context(tempfile.TemporaryDirectory(prefix='ringfleet-', dir='/run'))
    programs = Programs(_environment(request, scratch))
    former, stage = manifest_in(Folder(request.folder).read(OVERRIDE).decode()), None
    if request.state == PRESENT:
        stage = Stage(programs, request, scratch, former.files.keys() - request.listing.keys())
        if (name := stage.config['name']) != request.name:
            raise ConfigError('Compose calls the project %s, not %s' % (name, request.name),
                              'Use that name. Under another one, it would get other volumes.')
    # Again, because the wait may have been long.
    home = _home(client, request, stage)
    if home['row']:
        return _pass_on(request, home, upload)
    if former.name not in ('', request.name) and stage is not None:
        raise StateRefused('%s is the folder of the project %s' % (request.folder, former.name),
                           'Use that name, or another folder.')
    if home['folder']:
        raise other_folder(request.name, home['folder'])
    commands = Commands(request, client, programs)
    if stage is None:
        return _end(request, home['host'], commands)
    trial = TriedDelivery(request, home['host'], stage.folder, client=client, programs=programs,
                          stack=stack) if request.trial and not request.check else None
    return Delivery(request, home, former, stage, commands.containers(), client=client,
                    commands=commands, hidden=hidden, programs=programs, trial=trial).answer(upload)


def _home(client: Client, request: Request, stage: Stage | None) -> Home:
    config = stage.config if stage else {'services': {}}
    services = config['services']
    labels = {label: ','.join(found) for label in (LABEL_REQUIRE, LABEL_PREFER, LABEL_AVOID)
              if (found := sorted({each['labels'][label] for each in services.values()
                                   if each.get('labels', {}).get(label)}))}
    paths = {path for name in services
             for path, writes in mounted(config, name, request.folder).items()
             if writes and not _OF_THE_HOST.match(path + '/')}
    volumes = [each['name'] for each in config.get('volumes', {}).values()]
    home: Home = client.poll(
        lambda now: not now['is_pending'], 'delivery.home', timeout_s=_LISTED_S, every_s=1.0,
        name=request.name, folder=request.folder, search={
            'labels': labels, 'paths': sorted(paths), 'volumes': volumes, 'near': request.host,
            'places': stage is not None, 'check': request.check, 'force': request.force})
    if home['is_pending']:
        raise StateRefused('The hosts are still listing their restore points', 'Try again soon.')
    return home


def _end(request: Request, host: str, commands: Commands) -> Answer:
    """Stop or remove a project. Its data stays."""
    removes = request.state == ABSENT
    # During a move or a failover, its containers do not show whether it will run.
    with commands.in_place(host) if host and not request.check else contextlib.nullcontext():
        found = commands.containers() if host else []
        changed = bool(found) and (removes or any(map(is_up, found)))
        if changed and not request.check:
            commands.compose(*('down', '--remove-orphans') if removes else ('stop',))
    change = 'it is removed, and its data stays' if removes else 'it stops'
    return Answer(host, True, True, changed, change if changed else 'nothing changes')


@contextlib.contextmanager
def _alone(name: str) -> Iterator[None]:
    """Wait for other deliveries of a project. All of them end up on its host."""
    with open(os.open('/run/ringfleet-delivery-%s' % name, os.O_CREAT, 0o600), 'rb') as file:
        fcntl.flock(file, fcntl.LOCK_EX)
        yield


def _environment(request: Request, scratch: str) -> dict[str, str]:
    """Few variables, because they would overrule those of the project."""
    home = os.path.expanduser('~root')
    found = {'PATH': _PATH, 'HOME': home, 'BUILDX_NO_DEFAULT_ATTESTATIONS': '1'}
    if not request.logins:
        return found
    own = Path(home, '.docker', 'config.json')
    config = json.loads(own.read_bytes()) if own.is_file() else {}
    hub = Programs(found).docker('info', '--format={{.IndexServerAddress}}').strip()
    auths = {hub if name == 'docker.io' else name: {
        'auth': base64.b64encode(('%(username)s:%(password)s' % each).encode()).decode()}
        for name, each in request.logins.items()}
    Path(scratch, 'config.json').write_text(json.dumps({
        **config, 'auths': {**config.get('auths', {}), **auths},
        # An empty name keeps a credential store from overruling a login.
        'credHelpers': {**config.get('credHelpers', {}), **dict.fromkeys(auths, '')},
        'cliPluginsExtraDirs': [str(own.parent / 'cli-plugins'),
                                *config.get('cliPluginsExtraDirs', ())]}), encoding='utf-8')
    return {**found, 'DOCKER_CONFIG': scratch}


def _pass_on(request: Request, home: Home, upload: IO[bytes] | None) -> Answer:
    row = HostRow.from_dict(home['row'])
    if request.host:
        # It has moved meanwhile. The controller asks again.
        return Answer(row.host)
    passed = replace(request, host=row.host, upload='-' if upload else '')
    with tempfile.NamedTemporaryFile('w', dir='/run') as known, \
            tempfile.TemporaryFile(dir='/run') as errors:
        known.write(known_host(row))
        known.flush()
        command = [*ssh_command(row, home['key_file'], known.name, 'none'), '-l', USER, row.address]
        with subprocess.Popen([*command, 'deliver'], stdin=subprocess.PIPE, stdout=subprocess.PIPE,
                              stderr=errors) as ssh:
            stdin: Any = ssh.stdin
            # The host may refuse before it has read everything.
            with contextlib.suppress(BrokenPipeError), stdin:
                stdin.write(framed(passed).encode())
                if upload:
                    shutil.copyfileobj(upload, stdin)
            output = ssh.stdout.read() if ssh.stdout else b''
        errors.seek(0)
        if not output.endswith(b'}'):
            raise refusal(row.host, errors.read().decode('utf-8', 'replace'), ssh.returncode)
    return answer_in(output)
