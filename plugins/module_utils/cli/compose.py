# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The command "ringfleet compose": runs Docker Compose on this host with the Docker engine of the
host where the project runs.
"""

from __future__ import annotations

import contextlib
import json
import os
import shutil
import subprocess
import sys
import tempfile
import threading
import time
from argparse import Namespace
from collections.abc import Callable, Iterator, Mapping
from functools import partial
from typing import Any, NoReturn

from ..errors import (
    LockRefused,
    RingfleetError,
    StateRefused,
    StoreError,
    UnknownWorkload,
)
from ..model import HostRow
from ..names import replica_name
from ..rpc.client import Client, person
from ..rpc.deployment import ALWAYS
from ..rpc.operation_record import BACKUP, Operation
from ..rpc.operations import wait
from .child import execute
from .compose_project import COMPOSE, Project, missing, project_of
from .compose_replicas import AllReplicas, concerns_all
from .compose_trial import TriedUp
from .compose_words import Words, split
from .data import confirm
from .deploy import changes, images
from .deploy.arguments import COPY_OPTIONS, parse
from .deploy.command import DeployCommand, is_deployment
from .deploy.docker import Docker
from .engine_link import EngineLink, in_background, serve_until_end
from .once import exec_options
from .progress import ProgressDisplay
from .signature import sign

# A lock of this length is renewed in time even if the ring is silent for a while. After a crash of
# this host it ends by itself.
_LOCK_S, _RENEW_S = 90, 20
_MOVE_S, _POLL_S = 600, 1.0
_SEND_S = 120.0
# Longer than the pauses of several applications in a row.
_PAUSE_S = 600
_SHOWN = 5
# These choose an engine too, and some of them take precedence over DOCKER_HOST.
# With the user's files, "down" would remove the volumes that they name, and "pull" move tags.
_NOT_FOR_COPIES = ('build', 'create', 'down', 'pull', 'run', 'scale', 'up', 'watch')
_OTHER_ENGINE = ('DOCKER_CONTEXT', 'DOCKER_TLS', 'DOCKER_TLS_VERIFY', 'DOCKER_CERT_PATH')


def compose(client: Client, arguments: Namespace) -> NoReturn:
    """Find and lock the project, then become Docker Compose or run it for the replicas."""
    words = split(arguments.words)
    if not words.needs_project:
        run(arguments.words, os.environ)
    try:
        project = project_of(words)
    except subprocess.CalledProcessError as exc:
        sys.stderr.write(exc.stderr.decode('utf-8', 'replace'))
        raise SystemExit(exc.returncode) from exc
    lock = _Lock(client, project.name, words.command)
    try:
        place = _place(client, words, project, lock if _locks(words) else None, arguments.say)
        if place.get('is_copy') and words.command in _NOT_FOR_COPIES:
            raise StateRefused(
                '%s is a copy, and your Compose files may lead to its original' % project.name,
                '"ringfleet destroy" removes it, and "ringfleet restore --as" makes another.')
        if words.command in ('create', 'up') and not words.is_dry_run:
            sign(client, project)
        if not place.get('replicas') or not concerns_all(words):
            if place.get('replicas') and lock.is_wanted:
                lock = _Lock(client, replica_name(project.name, place['host']), words.command)
                lock.take()
            _become(client, arguments, project, place, lock)
    finally:
        lock.release()

    def become(host: str) -> NoReturn:
        there = _ask(client, words, project, host)
        _become(client, arguments, project, there, _Lock(client, project.name, words.command))

    replicas = AllReplicas(client, project.name, become, arguments.say)
    raise SystemExit(replicas.run(words.command, place['replicas']))


def _become(
    client: Client, arguments: Namespace, project: Project, place: dict[str, Any], lock: _Lock
) -> NoReturn:
    """Become Docker Compose for the project on a host. :param place: answer of compose.place."""
    words, environment = split(arguments.words), _connect(client, place, lock)
    contexts = images.contexts(Docker(words, project.folder, environment), project.config, words)
    if place['row'] is not None:
        _check_end(words, project, place, arguments.progress)
    if words.command == 'up' and parse(words.arguments).trial:
        tried = TriedUp(
            words, project, client=Client(client.path, _SEND_S), host=place['host'],
            docker=Docker(words, project.folder, environment), progress=arguments.progress,
            would_send=partial(_send, client, words, project, place, contexts, True),
        ).run(arguments.output == 'json')
        arguments.words = [*arguments.words[:len(arguments.words) - len(words.arguments)], *tried]
        words = split(arguments.words)
    is_sent = not place.get('is_copy') and _would_run(words, project, place, environment)
    sent = _send(client, words, project, place, contexts, words.is_dry_run) if is_sent else {}
    if arguments.output == 'json':
        # For the module "compose". The standard output belongs to Compose.
        is_edited = place.get('replicas') and place['row'] is None and words.deploys and (
            client.call('compose.is_edited', name=project.name))
        files = [project.folder] if is_edited else sent.get('write', [])
        arguments.say(json.dumps({'name': project.name, 'host': place['host'], 'files': files}))
    else:
        _report(sent, place['host'], project.folder, words.is_dry_run, arguments.say)
    if words.command in ('up', 'restart'):
        _deploy(client, arguments, project, place, environment, lock.by)
    if words.command == 'exec' and place.get('is_exclusive') and place.get('is_watched'):
        # It may be paused for a copy. Without an answer, the command may still work.
        with contextlib.suppress(RingfleetError):
            client.poll(bool, 'compose.admit', timeout_s=_PAUSE_S, patience_s=_POLL_S,
                        host=place['host'], name=project.name)
    if words.command == 'run' and place.get('is_exclusive') and place.get('is_watched'):
        _before_run(client, arguments, project, place['host'], environment)
    if words.command in ('exec', 'run'):
        start = arguments.words[:len(arguments.words) - len(words.arguments)]
        options = exec_options(client, place['host'], project.name)
        run([*start, *options, *words.arguments], environment)
    run(arguments.words, environment)


def _would_run(words: Words, project: Project, place: dict[str, Any],
               environment: Mapping[str, str]) -> bool:
    """A mistyped --try must not bring untried files to the project's host."""
    if words.command not in ('create', 'restart', 'start', 'up'):
        return True
    parsed = parse(words.arguments)
    if parsed.trial:
        raise StateRefused('--try needs "up -d"')
    is_plain = not words.options and parsed.without() in ([], ['--detach'])
    return place['row'] is None or is_plain or not parsed.has('--help') and changes.knows_options(
        Docker(words, project.folder, environment), words.command, parsed)


def _deploy(client: Client, arguments: Namespace, project: Project, place: dict[str, Any],
            environment: Mapping[str, str], locked_by: str) -> NoReturn:
    """Run "up" or "restart", together with the watcher of the project's host if it can help."""
    words = split(arguments.words)
    parsed, docker = parse(words.arguments), Docker(words, project.folder, environment)
    is_wanted = is_deployment(words.command, parsed) and not words.is_dry_run
    if is_wanted and place.get('is_watched') and project.config:
        selected = changes.selected(docker, words.command, parsed, project.config)
        if selected is not None:
            raise SystemExit(DeployCommand(
                words.command, parsed, project.config, selected, docker=docker,
                client=Client(client.path, _SEND_S), host=place['host'], locked_by=locked_by,
                progress=arguments.progress).run(arguments.output == 'json'))
    if parsed.copy == ALWAYS and place.get('is_exclusive') and not words.is_dry_run:
        raise StateRefused(
            '--copy needs "up -d" or "restart" with valid services',
            'Run "ringfleet backup %s" instead.' % project.name)
    docker.rewind()
    run([each for each in arguments.words if each not in COPY_OPTIONS], environment)


def _before_run(client: Client, arguments: Namespace, project: Project, host: str,
                environment: Mapping[str, str]) -> None:
    """A run with a version that is not deployed yet may migrate the data."""
    words = split(arguments.words)
    docker = Docker(words, project.folder, environment)
    if project.config and not words.is_dry_run and (
            '--build' in words.arguments or changes.is_pending(docker, project.config)):
        try:
            begun = client.call('compose.before_run', host=host, name=project.name)
            note = wait(client, Operation(begun['id'], BACKUP, project.name, host), bool,
                        _SEND_S).message
        except RingfleetError as exc:
            note = '%s gets no fresh copy: %s.' % (project.name, exc.message)
        if note:
            arguments.say(note)
    docker.rewind()


def run(words: list[str], environment: Mapping[str, str]) -> NoReturn:
    """Become Docker Compose."""
    try:
        execute([*COMPOSE, *words], environment)
    except FileNotFoundError as exc:
        raise missing() from exc


def _locks(words: Words) -> bool:
    """Whether the project must not move meanwhile. A forgotten shell must not prevent that."""
    return words.changes and not (words.command == 'exec' and sys.stdin.isatty())


class _Lock:
    """Keeps a project on its host."""

    def __init__(self, client: Client, name: str, command: str) -> None:
        self._client = client
        self._name = name
        self._reason = 'ringfleet compose %s' % command
        self.by = '%s on %s, process %d' % (person(), os.uname().nodename, os.getpid())
        self.is_wanted = False

    def take(self) -> None:
        """Take or extend it, if that is possible now."""
        self.is_wanted = True
        # A move, or a project that no host has. The caller looks.
        with contextlib.suppress(LockRefused, UnknownWorkload):
            self._client.call('lock.take', name=self._name, by=self.by, reason=self._reason,
                              for_s=_LOCK_S, is_shared=True)

    def renew(self, ended: threading.Event) -> None:
        """Extend it until an event, or the end of this process."""
        while not ended.wait(_RENEW_S):
            try:
                self.take()
            except RingfleetError:
                # The ring or the watcher does not answer now. The lock lasts longer than that.
                continue

    def release(self) -> None:
        """End it."""
        if self.is_wanted:
            # It ends by itself.
            with contextlib.suppress(RingfleetError):
                self._client.call('lock.release', name=self._name, by=self.by)


@contextlib.contextmanager
def kept_in_place(client: Client, project: Project) -> Iterator[str]:
    """Keep a project from moving while the context is open. Yields its host."""
    words, lock, ended = split(['up']), _Lock(client, project.name, 'up'), threading.Event()
    renewal = threading.Thread(target=lock.renew, args=(ended,), daemon=True)
    try:
        place = _place(client, words, project, lock, lambda _text: None)
        if place.get('replicas'):
            # The lock would hold up their update.
            lock.release()
        else:
            renewal.start()
        yield place['host']
    finally:
        ended.set()
        if renewal.is_alive():
            renewal.join()
        lock.release()


def _ask(client: Client, words: Words, project: Project, host: str = '') -> dict[str, Any]:
    return client.call(
        'compose.place',
        name=project.name,
        folder=project.folder,
        host=host,
        for_update=words.for_update,
    )


def _place(
    client: Client, words: Words, project: Project, lock: _Lock | None, say: Callable[[str], None]
) -> dict[str, Any]:
    """Where the project runs, after the end of a move. With the lock it stays there."""
    deadline, said = time.monotonic() + _MOVE_S, False
    while True:
        try:
            if lock is not None:
                lock.take()
            place = _ask(client, words, project)
        except StoreError as exc:
            raise StateRefused(
                'The fleet cannot tell now where %s runs: %s' % (project.name, exc.message),
                'Try again soon. If it certainly runs on this host, use "docker compose".',
            ) from exc
        if lock is None or not place['move']:
            return place
        if time.monotonic() > deadline:
            raise StateRefused(
                '%s is still moving' % project.name, '"ringfleet moves" shows what it waits for.'
            )
        if not said:
            say('%s is moving. Waiting for the end of that.' % project.name)
            said = True
        time.sleep(_POLL_S)


def _check_end(words: Words, project: Project, place: dict[str, Any],
               progress: ProgressDisplay) -> None:
    """Prevent mistakes with commands that end a project on another host."""
    host = place['host']
    if words.ends and place['has_copy']:
        raise StateRefused(
            '%s runs on %s, and there is another copy on this host' % (project.name, host),
            'To end the copy: docker compose %s. Then this command ends the project itself.'
            % words.command,
        )
    if words.deletes_volumes:
        progress.say('This deletes the volumes of %s on %s.' % (project.name, host))
        if sys.stdin.isatty():
            confirm('Go on?', progress)


def _send(client: Client, words: Words, project: Project, place: dict[str, Any],
          contexts: list[str], check: bool) -> dict[str, list[str]]:
    """Refuse older inputs, and bring the files to the project's host. Returns the answer of the
    method compose.send, or {}. :param contexts: as images.contexts.
    """
    def call(method: str) -> dict[str, list[str]]:
        return dict(Client(client.path, _SEND_S).call(
            method, name=project.name, host=place['host'], folder=project.folder,
            named=list(project.files), used=list(project.mounted), contexts=contexts,
            check=check, overwrites=os.environ.get('RINGFLEET_OVERWRITE') == '1'))

    if contexts and project.folder:
        call('compose.build')
    is_sent = words.deploys and project.folder and place['row'] is not None
    return call('compose.send') if is_sent else {}


def _report(
    sent: dict[str, list[str]],
    host: str,
    folder: str,
    is_dry_run: bool,
    say: Callable[[str], None],
) -> None:
    """Say which files were sent to a host, and which were not."""
    for key, text in (
        ('write', 'Would send to %s' if is_dry_run else 'Sent to %s'),
        ('remove', 'Deleted here, so put aside on %s'),
        ('keep', 'Not sent, because %s has its own version'),
        ('large', 'Too large to be sent to %s'),
        ('data', 'Not sent, because containers on %s write there'),
    ):
        paths = [os.path.relpath(each, folder) if each.startswith(folder + '/') else each
                 for each in sent.get(key, ())]
        more = ' and %d more' % (len(paths) - _SHOWN) if len(paths) > _SHOWN else ''
        if paths:
            say('%s: %s%s' % (text % host, ', '.join(paths[:_SHOWN]), more))


def _connect(client: Client, place: dict[str, Any], lock: _Lock) -> Mapping[str, str]:
    """Start what has to last as long as Compose. Returns the environment for Compose."""
    row = HostRow.from_dict(place['row']) if place['row'] is not None else None
    if row is None and not lock.is_wanted:
        return os.environ
    link, folder, is_root = None, '', not os.geteuid()
    if row is not None:
        key = '' if is_root else client.call('compose.key')
        folder = tempfile.mkdtemp(prefix='ringfleet-compose-', dir='/run' if is_root else '/tmp')
        link = EngineLink(row, place['key_file'], folder, key)
    process = os.getpid()

    def work(ready: Callable[[], None]) -> None:
        if lock.is_wanted:
            threading.Thread(target=lock.renew, args=(threading.Event(),), daemon=True).start()
        try:
            serve_until_end(process, link, ready)
        finally:
            shutil.rmtree(folder, ignore_errors=True)
            lock.release()

    in_background(work)
    kept = {name: value for name, value in os.environ.items() if name not in _OTHER_ENGINE}
    return {**kept, 'DOCKER_HOST': 'unix://%s' % link.path} if link is not None else os.environ
