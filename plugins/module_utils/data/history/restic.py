# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# pylint: disable=ansible-bad-function  # run_command needs an AnsibleModule.
"""Runs restic. Passwords and locations are only in its environment, never in its arguments."""

from __future__ import annotations

import contextlib
import io
import json
import os
import re
import shutil
import subprocess
import tempfile
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from typing import IO, Any, ContextManager
from urllib.parse import quote, unquote

from ...errors import CannotSave, HistoryError, NoRepository, WrongPassword
from ...lib.commands import scope
from ...lib.redaction import credentials_in, redacted
from ...lib.timestamps import time_of
from .chunker import write_template

# The first version with exit codes for a missing or locked repository. Older ones also change
# some symbolic links.
LEAST = (0, 17)
IMAGE_FILE = 'image.tar'
_OF_THE_ROLE = '/opt/ringfleet/restic'
_OF_CGROUP_V2 = '/sys/fs/cgroup/cgroup.controllers'
_MISSING, _LOCKED = 10, 11
_LIST_S, _PROBE_S, _LONG_LIST_S = 90.0, 15.0, 3600.0
# So many damaged files and snapshots are reported at a time.
_MOST_PACKS, _MOST_SNAPSHOTS = 50, 1000
_SOURCE = 'RESTIC_FROM_REPOSITORY'
# Other hosts use the repository outside at the same time.
_WAIT_FOR_LOCK = ('--retry-lock', '10m')
_LAST_BYTES = 4000
# The last two are from ssh, whose errors restic reports only as a closed connection.
_CAUSE = re.compile('error|fatal|fail|unable|denied|ssh: ssh:', re.IGNORECASE)
# A refusal of a REST server, of object storage or of a file system.
_REFUSED = re.compile(r'Remove\(<snapshot/.*(\(40[135]\)|forbidden|denied|read-only|immutab|'
                      'unauthorized|WORM|not (permitted|allowed|authorized|entitled)|'
                      'locked ?by ?(the )?bucket)',
                      re.IGNORECASE)
# With the same time, all probes share their data.
_PROBE_TIME = '2000-01-01 00:00:00'
# The values of these variables are no secrets, and have words that errors need.
_PUBLIC = re.compile('.*(_FILE|_DIR|_REGION|CACERT)|PATH|HOME')
# The folder of the files to store. It may be renamed after the context has ended.
Folder = Callable[[], ContextManager[str]]


@dataclass(frozen=True)
class Location:
    """A repository. ``environment``: its credentials. ``scratch``: for restic's own files.

    ``seed``: new repositories with the same one split files alike. By default the password.
    """

    repository: str = field(repr=False)
    password: str = field(repr=False)
    scratch: str
    environment: Mapping[str, str] = field(default_factory=dict, repr=False)
    seed: str = field(default='', repr=False)


@dataclass(frozen=True)
class Snapshot:
    """``added``: the bytes by which it made its first repository grow. ``size``: of its files.

    ``day``: when it was made, by the clock of its maker, as YYYY-MM-DD.
    """

    id: str
    tags: Mapping[str, str]
    added: int = 0
    size: int = 0
    day: str = ''
    # restic's digest of its files.
    tree: str = field(default='', compare=False)


@dataclass(frozen=True)
class Damage:
    """``packs``: the files with wrong content. ``unreadable``: short ids of damaged snapshots."""

    cause: str
    packs: tuple[str, ...] = ()
    unreadable: tuple[str, ...] = ()


@dataclass(frozen=True)
class _Ended:
    """A run of restic. ``failure``: None if it has succeeded."""

    status: int
    output: IO[str]
    errors: IO[str]
    failure: HistoryError | None

    def checked(self) -> IO[str]:
        """Its output. Raises its failure."""
        if self.failure is not None:
            raise self.failure
        return self.output


class Restic:
    """Methods block, and raise HistoryError. All but ``restore`` run at idle priority.

    :param has_scope: whether systemd runs restic outside the limits of the watcher's unit.
    """

    def __init__(self, path: str = _OF_THE_ROLE, has_scope: bool = True) -> None:
        self._path = path
        self._has_scope = has_scope
        self._program = ''

    def problem(self) -> str:
        """Why this host has no usable restic, or ''."""
        if self._program and os.path.exists(self._program):
            return ''
        self._program = shutil.which('restic', path=self._path) or shutil.which('restic') or ''
        if not self._program:
            return 'restic is not installed'
        try:
            shown = subprocess.run([self._program, 'version'], capture_output=True, text=True,
                                   check=False, timeout=_LIST_S).stdout
        except (OSError, subprocess.SubprocessError) as exc:
            shown = str(exc)
        version = re.match(r'restic ([0-9]+)\.([0-9]+)', shown)
        if version is not None and tuple(map(int, version.groups())) >= LEAST:
            return ''
        self._program = ''
        return 'restic %d.%d or newer is needed, and this host has "%s"' % (
            *LEAST, shown.partition(' compiled')[0].strip()[:60])

    def init(self, where: Location) -> None:
        """Create a repository."""
        with contextlib.ExitStack() as stack:
            like = {}
            # A repository that wastes room outside is better than none.
            with contextlib.suppress(OSError, ValueError):
                os.makedirs(where.scratch, mode=0o700, exist_ok=True)
                folder = stack.enter_context(tempfile.TemporaryDirectory(dir=where.scratch))
                password = write_template(folder, where.seed or where.password)
                like = _as_source(Location(folder, password, ''))
            options = ['--copy-chunker-params'] if like else []
            self._run(where, ['init', '--no-cache', *options], more=like, timeout_s=_LIST_S)

    def identity(self, where: Location) -> str:
        """The id of a repository. Copies of its files have the same, and the same master key.

        :raises NoRepository, WrongPassword: among others.
        """
        with self._ended(where, ['cat', '--no-lock', 'config'], is_idle=False,
                         timeout_s=_LIST_S) as ended:
            return str(json.load(ended.checked())['id'])

    def check_writing(self, where: Location) -> None:
        """Write and remove a shared lock."""
        self._run(where, ['cat', 'config'], timeout_s=_LIST_S)

    def key_of(self, where: Location) -> str:
        """The id of a key file that the password opens, or ''."""
        with self._ended(where, ['key', 'list', '--no-lock', '--json'], is_idle=False,
                         timeout_s=_LIST_S) as ended:
            if isinstance(ended.failure, WrongPassword):
                return ''
            return str(next(each['id'] for each in json.load(ended.checked()) if each['current']))

    def add_key(self, where: Location, password: str) -> None:
        """Let another password open the repository too."""
        self._run(where, ['unlock'], is_idle=False)
        self._run(where, ['key', 'add', *_WAIT_FOR_LOCK, '--new-password-file', '/dev/stdin'],
                  chunks=[password.encode()], is_idle=False)

    def remove_key(self, where: Location, ident: str) -> None:
        """Remove a key file. restic refuses that for the one of ``where``."""
        self._run(where, ['unlock'], is_idle=False)
        self._run(where, ['key', 'remove', *_WAIT_FOR_LOCK, ident], is_idle=False)

    def idents(self, where: Location) -> set[str]:
        """The ids of all snapshots, also of those that cannot be read."""
        with self._listing(where, ['list', '--no-lock', 'snapshots']) as lines:
            return {line.strip() for line in lines}

    def snapshots(self, where: Location, tags: Mapping[str, str]) -> list[Snapshot]:
        """The snapshots that have all these tags. :raises NoRepository: there is none."""
        return list(self.scan(where, tags))

    def scan(self, where: Location, tags: Mapping[str, str]) -> Iterator[Snapshot]:
        """The same one by one, oldest first. restic leaves out those that it cannot read."""
        words = ['snapshots', '--no-lock', '--json', *(['--tag', _joined(tags)] if tags else [])]
        with contextlib.ExitStack() as stack:
            for each in _items(stack.enter_context(self._listing(where, words))):
                summary = each.get('summary', {})
                yield Snapshot(each['id'], {key: unquote(value) for key, _sign, value in (
                    tag.partition('=') for tag in each.get('tags', ()))},
                    summary.get('data_added_packed', 0), summary.get('total_bytes_processed', 0),
                    each.get('time', '')[:10], each.get('tree', ''))

    @contextlib.contextmanager
    def _listing(self, where: Location, words: Sequence[str]) -> Iterator[IO[str]]:
        """Gives up soon if the storage is away, but not if it has many snapshots."""
        with self._ended(where, words, timeout_s=_LIST_S) as ended:
            if ended.status >= 0 or not self._answers(where):
                yield ended.checked()
                return
        with self._ended(where, words, timeout_s=_LONG_LIST_S) as ended:
            yield ended.checked()

    def _answers(self, where: Location) -> bool:
        with self._ended(where, ['cat', '--no-lock', 'config'], is_idle=False,
                         timeout_s=_PROBE_S) as ended:
            return not ended.status

    def backup(self, where: Location, folder: Folder, paths: Sequence[str],
               tags: Mapping[str, str], at: int) -> None:
        """Store paths that are relative to a folder. ``../`` is left out of their names.

        After an error, the repository may have an incomplete snapshot with these tags.

        :param at: the time of the snapshot in wall-clock milliseconds.
        """
        self._run(where, ['backup', '--tag', _joined(tags), '--time', time_of(at)[:-4], '--',
                          *paths], folder=folder)

    def backup_image(self, where: Location, chunks: Iterable[bytes],
                     tags: Mapping[str, str]) -> None:
        """Store a stream as IMAGE_FILE. Errors as for ``backup``, and those of the stream."""
        self._run(where, ['backup', '--tag', _joined(tags), '--stdin', '--stdin-filename',
                          IMAGE_FILE], chunks=chunks)

    def restore(self, where: Location, snapshot: str, target: str,
                progress: Callable[[int], object] = bool) -> None:
        """Write a snapshot into a folder. restic checks the hash of all content that it reads.

        :param progress: gets roughly the bytes written so far, and may raise to end restic.
        """
        # A lock would need room in the repository.
        self._run(where, ['restore', '--no-lock', '--sparse', '--target', target, snapshot],
                  is_idle=False, progress=progress)

    def forget(self, where: Location, snapshots: Sequence[str], waits: bool = False) -> None:
        """Remove snapshots. Their room is free after ``prune``. :param waits: for other locks."""
        self._run(where, ['forget', *(_WAIT_FOR_LOCK if waits else ()), *snapshots])
        # restic also exits with 0 if the storage has refused to delete.
        if self.idents(where).intersection(snapshots):
            raise HistoryError('restic forget failed: the storage refuses to delete')

    def deletes(self, where: Location, tags: Mapping[str, str]) -> bool:
        """Whether the storage deletes a snapshot with exactly these tags, which is made if needed.

        :raises HistoryError: it has neither deleted nor refused, as in an outage or under a lock.
        """
        self._run(where, ['unlock'], timeout_s=_LIST_S)
        probe = self._probe(where, tags)
        # Storage that keeps locks too keeps this shared one. That prevents the exclusive one of
        # "forget", which would end all backups there.
        self.check_writing(where)
        with self._ended(where, ['forget', probe], is_idle=False, timeout_s=_LIST_S) as ended:
            said = ended.errors.read()
        # restic leaves its lock after a time-out.
        self._run(where, ['unlock'], is_idle=False, timeout_s=_LIST_S)
        if probe not in self.idents(where):
            return True
        if _REFUSED.search(said):
            return False
        raise ended.failure or HistoryError(
            'restic forget failed: %s' % (_cause(said, where) or 'no output'))

    def _probe(self, where: Location, tags: Mapping[str, str]) -> str:
        def find() -> str:
            return next((each.id for each in self.snapshots(where, tags) if each.tags == tags), '')

        if found := find():
            return found
        self._run(where, ['backup', '--tag', _joined(tags), '--time', _PROBE_TIME, '--stdin'],
                  chunks=[b'probe'], timeout_s=_LONG_LIST_S)
        if found := find():
            return found
        raise HistoryError('restic backup failed: its snapshot is not listed')

    def prune(self, where: Location, is_full: bool, waits: bool = False) -> None:
        """Delete what no snapshot needs. :param is_full: leave no unused data to save time."""
        self._run(where, ['prune', *(_WAIT_FOR_LOCK if waits else ()), '--max-unused',
                          '0' if is_full else '10%'])

    def copy(self, source: Location, where: Location, snapshots: Sequence[str]) -> None:
        """Copy snapshots with their tags and times. One of the repositories is on this host.

        restic silently skips a snapshot that it cannot find, or has copied before.

        :param snapshots: empty for all.
        """
        # In the environment, the credentials of the source are also removed from errors.
        both = replace(where, environment={**source.environment, **where.environment,
                                           **_as_source(source)})
        self._run(both, ['copy', '--no-lock', *_WAIT_FOR_LOCK, *snapshots])

    def export(self, source: Location, where: Location, snapshots: Sequence[str]) -> None:
        """Copy snapshots into a new repository, whose folder can be sent to another host."""
        self.init(where)
        self.copy(source, where, snapshots)

    def tag(self, where: Location, snapshots: Sequence[str], tags: Mapping[str, str]) -> None:
        """Add tags. The snapshots get other ids, and ``copy`` takes them for new ones."""
        self._run(where, ['tag', '--add', _joined(tags), *snapshots])

    def check(self, where: Location, share: int, shares: int) -> Damage | None:
        """Check the structure, and read a share of the data. The first share is 1."""
        # A lock would keep all hosts from sending points for hours.
        with self._ended(where, ['check', '--no-lock', '--read-data-subset',
                                 '%d/%d' % (share, shares)]) as ended:
            first, is_damaged, packs, unreadable = '', False, list[str](), list[str]()
            for line in ended.errors:
                first = first or line.strip()
                is_damaged = is_damaged or 'repository contains errors' in line
                if line.startswith('restic repair packs '):
                    packs = line.split()[3:3 + _MOST_PACKS]
                if len(unreadable) < _MOST_SNAPSHOTS:
                    unreadable += re.findall('failed to load snapshot ([0-9a-f]{8})', line)
            if not is_damaged:
                ended.checked()
                return None
        return Damage(_cause(re.sub(r'(?<=pack [0-9a-f]{8})[0-9a-f]{56}', '', first), where),
                      tuple(packs), tuple(unreadable))

    def repair(self, where: Location, packs: Sequence[str]) -> None:
        """Drop lost data from the index, so that ``copy`` sends it again. Changes no snapshot.

        :param packs: are replaced by what is readable in them. restic keeps each in ``scratch``.
        """
        if packs:
            self._run(where, ['repair', 'packs', *_WAIT_FOR_LOCK, *packs],
                      folder=lambda: contextlib.nullcontext(
                          tempfile.mkdtemp(prefix='damaged-', dir=where.scratch)))
        self._run(where, ['repair', 'index', *_WAIT_FOR_LOCK])

    def broken(self, where: Location, tags: Mapping[str, str]) -> list[str]:
        """The short ids of the snapshots with these tags whose data the index lacks."""
        found, last = list[str](), ''
        with self._ended(where, ['repair', 'snapshots', '--dry-run', '--quiet=false', '--tag',
                                 _joined(tags)]) as ended:
            for line in ended.checked():
                if begun := re.match('snapshot ([0-9a-f]{8}) of ', line):
                    last = begun[1]
                elif line.startswith(('would save new snapshot', 'would delete empty snapshot')):
                    found.append(last)
        return found

    def _run(self, where: Location, words: Sequence[str], **options: Any) -> None:
        """:param options: as for ``_ended``."""
        with self._ended(where, words, **options) as ended:
            if ended.status == _LOCKED:
                # This removes only the locks of processes that have ended.
                with self._ended(where, ['unlock'], timeout_s=_LIST_S) as unlocked:
                    unlocked.checked()
            if ended.status != _LOCKED or 'chunks' in options:
                ended.checked()
                return
        with self._ended(where, words, **options) as ended:
            ended.checked()

    @contextlib.contextmanager
    def _ended(self, where: Location, words: Sequence[str], *, folder: Folder | None = None,
               chunks: Iterable[bytes] | None = None, more: Mapping[str, str] | None = None,
               is_idle: bool = True, timeout_s: float | None = None,
               progress: Callable[[int], object] | None = None) -> Iterator[_Ended]:
        if problem := self.problem():
            raise HistoryError(problem)
        try:
            os.makedirs(where.scratch, mode=0o700, exist_ok=True)
            # Files in memory, because the disk may be full, and a child may keep a pipe open.
            # Their pages count for the scope of restic, which writes them.
            with _in_memory() as output, _in_memory() as errors:
                with (folder or (lambda: contextlib.nullcontext('/')))() as entered:
                    process = subprocess.Popen(
                        [*self._prefix(is_idle), self._program, '--quiet', *words], cwd=entered,
                        stdin=subprocess.DEVNULL if chunks is None else subprocess.PIPE,
                        stdout=output, stderr=errors, env={**_environment(where), **(more or {})})
                status, failure = _wait(process, chunks, timeout_s, progress), None
                if status:
                    errors.seek(max(0, errors.seek(0, os.SEEK_END) - _LAST_BYTES))
                    last = errors.read().decode('utf-8', 'replace')
                    failure = _kind_of(status, last)('restic %s %s: %s' % (
                        words[0], 'got no answer' if status < 0 else 'failed',
                        _cause(last, where) or 'no output'))
                with _as_text(output) as shown, _as_text(errors) as said:
                    yield _Ended(status, shown, said, failure)
        except OSError as exc:
            raise HistoryError('restic cannot run: %s' % exc) from exc

    def _prefix(self, is_idle: bool) -> list[str]:
        # Under cgroup v1, systemd would take these controllers over, and remove Docker's groups.
        has_weights = is_idle and os.path.exists(_OF_CGROUP_V2)
        weights = ['CPUWeight=1', 'IOWeight=1'] if has_weights else []
        apart = scope('restic for ringfleet', *weights) if self._has_scope else []
        # restic must not outlive the watcher, which keeps others from writing to its folder.
        return [*apart, 'setpriv', '--pdeathsig', 'INT',
                *(['nice', '-n', '19', 'ionice', '-c', '3', '-t'] if is_idle else [])]


def _kind_of(status: int, said: str) -> type[HistoryError]:
    if status == _MISSING:
        return NoRepository
    if 'Save(<data/' in said:
        return CannotSave
    # restic 0.17.0 has no exit status for it.
    return WrongPassword if 'wrong password or no key found' in said else HistoryError


def _in_memory() -> IO[bytes]:
    return open(os.memfd_create('restic'), 'w+b')


def _as_text(file: IO[bytes]) -> IO[str]:
    file.seek(0)
    return io.TextIOWrapper(file, 'utf-8', 'replace')


def _items(stream: IO[str]) -> Iterator[dict[str, Any]]:
    """The objects of a JSON array that may be too large for the memory."""
    decoder, text = json.JSONDecoder(), ''
    while chunk := stream.read(1 << 16):
        text, end = text + chunk, 0
        # The rest of an object follows in the next chunk.
        with contextlib.suppress(ValueError):
            while True:
                item, end = decoder.raw_decode(text, text.index('{', end))
                yield item
        text = text[end:]
    if text.strip() not in (']', '[]'):
        raise HistoryError('restic snapshots failed: its output is incomplete')


def _as_source(source: Location) -> dict[str, str]:
    return {_SOURCE: source.repository, 'RESTIC_FROM_PASSWORD': source.password}


def _joined(tags: Mapping[str, str]) -> str:
    return ','.join('%s=%s' % (key, quote(value, safe=':/@+')) for key, value in tags.items())


def _environment(where: Location) -> dict[str, str]:
    return {'PATH': os.environ.get('PATH', os.defpath), 'HOME': os.path.expanduser('~'),
            **where.environment, 'TZ': 'UTC', 'TMPDIR': where.scratch,
            'RESTIC_CACHE_DIR': where.scratch, 'RESTIC_REPOSITORY': where.repository,
            'RESTIC_PASSWORD': where.password}


def _wait(process: subprocess.Popen[bytes], chunks: Iterable[bytes] | None,
          timeout_s: float | None, progress: Callable[[int], object] | None) -> int:
    """Feed a process, and return its exit status; negative after a signal or the time-out."""
    try:
        if chunks is not None and process.stdin is not None:
            # If restic ends early, its status says why.
            with contextlib.suppress(BrokenPipeError):
                for chunk in chunks:
                    process.stdin.write(chunk)
                process.stdin.close()
        while progress is not None and process.returncode is None:
            progress(_written(process.pid))
            with contextlib.suppress(subprocess.TimeoutExpired):
                process.wait(0.5)
        with contextlib.suppress(subprocess.TimeoutExpired):
            process.wait(timeout_s)
    finally:
        # Before its input is closed, or it would store half of a stream.
        process.kill()
        if process.stdin is not None:
            with contextlib.suppress(BrokenPipeError):
                process.stdin.close()
        process.wait()
    return process.returncode


def _written(pid: int) -> int:
    """The sizes of the files would not do: restic allocates each one before it writes."""
    try:
        with open('/proc/%d/io' % pid, encoding='ascii') as counters:
            return int(dict(line.split() for line in counters)['wchar:'])
    except (OSError, KeyError):
        return 0


def _cause(said: str, where: Location) -> str:
    """The line of restic's errors that names the cause, without any credential."""
    lines = []
    for line in said.splitlines():
        with contextlib.suppress(ValueError, KeyError, TypeError):
            line = json.loads(line)['message'].partition('\n')[0]
        lines.append(line.strip())
    causes = [each for each in lines if _CAUSE.search(each)]
    found = next(iter(causes), next(filter(None, reversed(lines)), ''))
    secrets = [where.password, *credentials_in(where.repository)]
    for name, value in where.environment.items():
        if name == _SOURCE:
            secrets += credentials_in(value)
        elif (len(value) > 3 or 'PASS' in name) and not _PUBLIC.fullmatch(name):
            secrets += [value, *credentials_in(value)]
    return redacted(found, secrets)[:200]
