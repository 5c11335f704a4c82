# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# pylint: disable=ansible-bad-function  # run_command needs an AnsibleModule.
"""Copies images and data from host to host over SSH.

The public keys of both sides are in the hosts' rows. The source accepts only the SSH host key of the target. The target accepts the keys of the
fleet's members, each for a single command (data/transfer/forced_command.py). It writes one file for an image, the data of an open move, or a standby copy.
The source reports the SHA-256 of an image, and the target verifies it before the engine loads the image.
"""
from __future__ import annotations

import contextlib
import fcntl
import hashlib
import os
import re
import subprocess
import tempfile
import threading
import time
from functools import partial
from urllib.parse import quote

from ...errors import EngineError, FilesError, SameSource, TransferTimeout
from ...lib.files.changes import MARGIN_NS, QUICK, has_changes, is_only_overwritten, search
from ...lib.files.mount_table import kinds_at
from ...lib.ssh import USER, known_host, refusal, ssh_command
from ...names import NOT_DATA
from ...rpc import envelope
from ..blocks.block_sender import is_move
from ..blocks.patched import PatchedFiles
from .channel import Channel
from .holes import sparse_files
from .local_copies import LocalCopies
from .mirror import Mirror
from .modified import ModifiedFiles
from .patching import Patching, check_time
from .prefill import prefill
from .staging import stage

# Times are compared with their nanoseconds: by default rsync misses a second write of the same size within one second.
_OPTIONS = ('-aHAXS', '--numeric-ids', '--modify-window=-1', '--stats', '--info=progress2',
            # Numbers without separators, which depend on the language.
            '--no-human-readable',
            # Neither sent nor deleted on the target.
            *('--exclude=%s' % pattern for pattern in NOT_DATA))
# Compressed, holes take next to nothing. Without their times, the files are compared again by the copy that follows, which alone makes them exact.
_FOR_HOLES = ('--compress', '--compress-level=1', '--size-only', '--no-times')
_PROGRESS = re.compile(rb'\r *([0-9,]+) +[0-9]+%')
_WRITTEN = re.compile(rb'^Number of (?:created files|regular files transferred): ([0-9])', re.MULTILINE)
_SENT = re.compile(rb'^Total bytes sent: ([0-9,]+)$', re.MULTILINE)
# Exit statuses of rsync. The first one also stands for a file that has shrunk or vanished during its copy.
_PARTIAL, _VANISHED = 23, 24
_TRIES = 3
# Bytes of a list of changed files that may wait for the end of a pause.
_SHORT_LIST = 1 << 18


class SshTransfer:
    """Copies images and data to other hosts, and receives their images.

    :param settings: Settings. :param blocks: a BlockSender, or None to leave all files to rsync.
    """

    def __init__(self, settings, blocks=None):
        self._blocks = blocks
        self._settings = settings
        self._folder = os.path.join(settings.state_dir, 'transfer')
        self._local = LocalCopies()
        self._modified = ModifiedFiles(settings.state_dir)
        # {folder: its Mirror}
        self._mirrors = {}
        # (host, move) of what may be only in the memory of that host.
        self._unsynced = set()
        # What other hosts have patched here.
        self.patched = PatchedFiles()
        # Part of the names of the sockets of shared connections.
        self.generation = 0

    def reconnect(self):
        """Use new connections from now on. Running transfers keep the old ones, which close when they are idle."""
        self.generation += 1

    def path(self, move):
        """The file in which the target receives the stream of a move."""
        return os.path.join(self._folder, 'incoming', '%s.tar' % move)

    def send(self, row, move, chunks):
        """Stream ``chunks`` to the host of ``row``. Returns the SHA-256 of the stream in hex.

        :raises EngineError: if the transfer fails, with the last line that ssh printed.
        """
        digest = hashlib.sha256()
        with self._ssh(row) as ssh_command:
            command = [*ssh_command, '%s@%s' % (USER, row.address), 'image', move]
            with tempfile.TemporaryFile(dir=self._settings.state_dir) as errors:
                with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.DEVNULL, stderr=errors) as ssh:
                    try:
                        for chunk in chunks:
                            digest.update(chunk)
                            ssh.stdin.write(chunk)
                        ssh.stdin.close()
                    except BrokenPipeError:
                        # ssh ended early. Its exit status and output say why.
                        digest = None
                    status = ssh.wait()
                errors.seek(0)
                output = errors.read().decode('utf-8', 'replace').strip().splitlines()
        if status != 0 or digest is None:
            raise EngineError('The image could not be sent to %s: %s' % (row.host, _failure('ssh', status, output[-1] if output else '')),
                              'Check that its SSH server runs and that port %d of %s is open to this host.' % (row.ssh_port, row.address))
        return digest.hexdigest()

    @contextlib.contextmanager
    def _ssh(self, row):
        """The ssh command with all options for the host of ``row``, while the context is open."""
        with tempfile.NamedTemporaryFile('w', prefix='known-hosts-', dir=self._settings.state_dir) as known:
            known.write(known_host(row))
            known.flush()
            # A move copies many small folders one after the other. A new connection takes four times as long as one that is open.
            yield [*ssh_command(row, self._settings.ssh_key_file, known.name, '%s/ssh-%d-%%C' % (self._settings.state_dir, self.generation)),
                   '-o', 'ControlMaster=auto', '-o', 'ControlPersist=60']

    def copy(self, row, move, number, path, since_ns=0, progress=lambda sent: None, limit_s=None, without=(), is_last=False, original='', is_paused=False,
             syncs_later=False, follows=False):
        """Make a piece of data on the host of ``row`` equal to a folder or file of this host. Returns the number of bytes that were sent.

        :param number: that of the data in the creation request of the workload. :param since_ns: compare the content of files that have changed after
            this time, in nanoseconds since the epoch. Writes to mapped files may leave size and time as they are, and some programs set the time back.
        :param progress: called about every second with the number of bytes that this copy has processed so far.
        :param limit_s: longest duration in seconds, or None. :param without: rsync's patterns of names that are neither sent nor deleted.
        :param is_last: whether nothing writes any more, and the last copy began at ``since_ns`` by a clock that nobody has set since.
        :param original: of which ``path`` is a snapshot. Only its times tell what has changed, because all files of a snapshot are new.
        :param is_paused: like ``is_last``, but this host keeps the data. So the times of folders may spare the comparison of all files.
        :param syncs_later: do not wait for the disk of the target; the caller calls ``sync``.
        :param follows: send only the changed blocks of large files, where that is possible. In a pause, they wait on this host for ``sync``.
        :raises EngineError: with the first line that rsync printed.
        """
        # A symbolic link may lead to the data.
        path, ends_at = os.path.realpath(path), time.monotonic() + limit_s if limit_s is not None else None
        original = os.path.realpath(original or path)
        # The workload waits for a last copy.
        is_urgent = bool(is_paused or limit_s is not None or is_last and since_ns)
        session = partial(self._session, row, move, number, path, syncs_later, progress, ends_at)
        rsync = partial(self._copy_files, row, move, number, path, since_ns, progress, ends_at, without, is_last, original, is_paused, syncs_later, is_urgent)
        # What a failed pause has left must not overwrite this.
        for each in self._spooled(row, move).values() if not is_paused else ():
            each.discard()
        if not syncs_later:
            self._unsynced.discard((row.host, move))
        try:
            patches = self._blocks.patches(row.host, move, number, path) if self._blocks and follows and original == path and os.path.isdir(path) else None
            if patches is None:
                return rsync(())
            is_followed = patches.begin(is_urgent, is_paused and syncs_later)
            others = partial(self._other_changes, path, since_ns, ends_at)
            # Staging relies on file timestamps, and XFS does not update them when it exchanges two files.
            if is_paused and syncs_later and (patches.spool(partial(check_time, row.host, ends_at)) if is_followed else kinds_at(path) == {'ext4'}):
                # The trial of a pause has no limit.
                if (changed := others(patches.notes)) and limit_s is not None:
                    patches.staged = stage(path, changed, os.path.dirname(self._settings.socket))
                return 0 if changed == [] or patches.staged else rsync(patches.notes)
            if not is_followed:
                return rsync(())
            sent = 0
            # Before a first round, the other host has nothing.
            if since_ns or patches.former:
                with session() as patching:
                    patches.send(patching.ask, not is_urgent)
                sent = patching.sent
            if not (is_paused and patches.notes and others(patches.notes) == []):
                sent += rsync(patches.notes)
            if patches.can_adopt and not is_urgent:
                with session() as patching:
                    patches.adopt(patching.ask, is_move(move))
            return sent
        except FilesError as exc:
            raise EngineError('Data could not be copied to %s: %s' % (row.host, exc)) from exc

    def _session(self, row, move, number, path, syncs_later=True, progress=lambda sent: None, ends_at=None):
        """A Patching of one folder."""
        @contextlib.contextmanager
        def command():
            with self._ssh(row) as ssh_command:
                yield [*ssh_command, '-l', USER, row.address, *self._data_request(row, move, number, path, syncs_later), 'blocks']

        return Patching(row.host, command, progress, ends_at, self._settings.copy_kib_s)

    def _data_request(self, row, move, number, path, syncs_later):
        """The remote command that receives one part of the data."""
        if syncs_later:
            self._unsynced.add((row.host, move))
        return ['data', move, str(number), quote(os.path.basename(path)), *['unsynced'] * syncs_later]

    @contextlib.contextmanager
    def _rsync_to(self, row, move, number, path, syncs_later):
        """(rsync with the options of each transfer, its last argument), while the context is open."""
        with self._ssh(row) as ssh_command:
            # The target writes into existing files, except in a folder with hard links or many files (data/transfer/data_server.py).
            command = ['rsync', *_OPTIONS, '--inplace', '-e', ' '.join(ssh_command),
                       '--rsync-path=%s' % ' '.join(self._data_request(row, move, number, path, syncs_later))]
            if self._settings.copy_kib_s:
                command.append('--bwlimit=%d' % self._settings.copy_kib_s)
            yield command, '%s@%s:./' % (USER, '[%s]' % row.address if ':' in row.address else row.address)

    def _copy_files(self, row, move, number, path, since_ns, progress, ends_at, without, is_last, original, is_paused, syncs_later, is_urgent, patched):
        """The part of ``copy`` that rsync does. :param patched: the relative paths of the files that it leaves alone."""
        with self._rsync_to(row, move, number, path, syncs_later) as (command, target), \
                tempfile.NamedTemporaryFile(dir=self._settings.state_dir) as modified, tempfile.NamedTemporaryFile(dir=self._settings.state_dir) as excluded:
            command += ['--exclude=%s' % each for each in without]
            if patched:
                excluded.writelines(b'/%s\0' % os.fsencode(name) for name in patched)
                excluded.flush()
                command += ['--from0', '--exclude-from=%s' % excluded.name]

            def send(*options, source=path + '/'):
                return self._rsync(row, [*command, *options, source, target], progress, ends_at)

            # The copy before an urgent one has created the holes.
            sent = 0 if is_urgent else self._create_holes(command, path, target, progress)
            if os.path.isfile(path):
                return sent + _sent(send(*['--ignore-times'] if since_ns and has_changes(original, since_ns - 1) else [], source=path))
            if since_ns or not is_urgent:
                self._modified.write(original, since_ns, modified, ends_at)
            sent += 0 if _lists_only(modified.name, patched) else _send_listed(send, modified.name)
            if is_paused and sent and is_only_overwritten(path, since_ns - 1):
                return sent
            if is_last and since_ns and search(path, ['-false'], QUICK) is None:
                # ACLs and extended attributes take half of the time. Those that have changed were in the list, except for the folder itself.
                statistics = send('--delete', '--no-acls', '--no-xattrs')
                # If the target was missing a file, rsync has just created it without its ACLs and attributes.
                if _WRITTEN.findall(statistics) == [b'0', b'0']:
                    send('--exclude=*')
                    return sent + _sent(statistics)
            return sent + _sent(send('--delete'))

    def _other_changes(self, folder, since_ns, ends_at, patched):
        """The relative paths of all that may have changed since a round, except for some files. None if they are many, or unknown."""
        since_ns -= MARGIN_NS
        is_changed = os.stat(folder).st_ctime_ns >= since_ns
        with tempfile.TemporaryFile(dir=self._settings.state_dir) as modified:
            if since_ns <= 0 or self._modified.write(folder, since_ns, modified, ends_at):
                return None
            modified.seek(0)
            text = modified.read(_SHORT_LIST)
        names = [name for each in text.split(b'\0')[:-1] if (name := os.fsdecode(each[2:])) not in patched]
        return None if len(text) == _SHORT_LIST else names + ['.'] * is_changed

    def sync(self, row, move):
        """Return when all that ``copy`` has sent with ``syncs_later`` is on the disk of the target. :raises EngineError: it may not be."""
        for number, patches in self._spooled(row, move).items():
            with contextlib.ExitStack() as stack:
                stack.callback(patches.discard)
                # First, because only the patches notice a reboot of the target. Without them, it waits for the disk at once.
                if staged := patches.staged:
                    command, target = stack.enter_context(self._rsync_to(row, move, number, patches.folder, patches.has_spool))
                    self._rsync(row, [*command, '--delete', '--ignore-times', '--from0', '--filter=merge %s' % staged.rules, '%s/' % staged.folder, target],
                                lambda _sent: None, None)
                if patches.has_spool:
                    patches.send_spool(stack.enter_context(self._session(row, move, number, patches.folder)).ask)
        if (row.host, move) not in self._unsynced:
            return
        self._unsynced.discard((row.host, move))
        with self._ssh(row) as ssh_command:
            status, _text, output = self._run([*ssh_command, '-l', USER, row.address, 'data', move, 'sync'], lambda _sent: None, None)
        if status:
            raise EngineError('Data could not be written to the disk of %s: %s' % (row.host, _failure('ssh', status, output)))

    def _spooled(self, row, move):
        return self._blocks.spooled(row.host, move) if self._blocks else {}

    def way(self, path):
        """As BlockSender.way."""
        return self._blocks.way(path) if self._blocks else (False, '')

    def missed_write(self):
        """BlockSender.missed."""
        return self._blocks.missed if self._blocks else None

    def _create_holes(self, command, path, target, progress):
        """Send the sparse files that the target lacks or has in another size. Returns the number of bytes that were sent.

        A failure only costs time: the copy that follows sends the zeros or reports the cause.
        """
        names = sparse_files(path)
        if not names:
            return 0
        with tempfile.NamedTemporaryFile(dir=self._settings.state_dir) as listed:
            listed.writelines(b'./%s\0' % name for name in names)
            listed.flush()
            source = [path] if os.path.isfile(path) else ['--ignore-missing-args', '--from0', '--files-from=%s' % listed.name, path + '/']
            return _sent(self._run([*command, *_FOR_HOLES, *source, target], progress, None)[1])

    def call(self, row, method, /, limit_s=None, **params):
        """The result of a method that the watcher on the host of ``row`` offers to other hosts.

        Unlike a request through the ring, it may have several megabytes, and its answer comes at once. :param limit_s: the longest wait.

        :raises EngineError: the host does not answer, or has a version that cannot do this. :raises RingfleetError: the error that it returned.
        """
        with self._ssh(row) as command:
            try:
                done = subprocess.run([*command, '-l', USER, row.address, 'call'], input=envelope.request(method, params).encode('utf-8'),
                                      capture_output=True, check=False, timeout=limit_s)
            except subprocess.TimeoutExpired as exc:
                raise TransferTimeout('%s has not answered within %d s' % (row.host, limit_s)) from exc
        if done.returncode:
            raise refusal(row.host, done.stderr.decode('utf-8', 'replace'), done.returncode)
        return envelope.parse_answer(done.stdout.decode('utf-8'))

    def channel(self, row):
        """A Channel to the logs of databases that the host of ``row`` stores."""
        @contextlib.contextmanager
        def command():
            with self._ssh(row) as (program, *options):
                # On the shared connection, a copy would delay the log. The first value of an option counts.
                yield [program, '-o', 'ControlPath=none', *options, '-l', USER, row.address, 'wal']

        return Channel(row.host, command)

    def copy_back(self, path, new, without=()):
        """Make data of this host equal to a copy that it received before. :param without: as for ``copy``.

        :raises EngineError: with the first line that rsync printed.
        """
        # From version 3.5, rsync refuses a destination that leads through a link of another user.
        new = os.path.realpath(new)
        if not without:
            prefill(path, new, self._local)
        ends = ['--exclude=%s' % each for each in without] + ([path, new] if os.path.isfile(path) else ['--delete', path + '/', new + '/'])
        status, error = self._local.run(['rsync', *_OPTIONS, *ends], new)
        if status:
            raise EngineError('Data could not be copied to %s: %s' % (new, _failure('rsync', status, error)))
        self.patched.note_duplicate(path, new)

    def mirror(self, path, new):
        """As Mirror.update, for the mirror in the folder ``new``."""
        for gone in [each for each in list(self._mirrors) if not os.path.exists(each)]:
            self._mirrors.pop(gone, None)
        self._mirrors.setdefault(new, Mirror(new, self.patched.journal, self._settings.state_dir, self.copy_back)).update(path)

    def local_progress(self):
        """A value that changes while ``copy_back`` makes progress."""
        return self._local.progress()

    def _rsync(self, row, command, progress, ends_at):
        """Run rsync, again if a file has changed too much during its copy, unless the time is limited: then nothing should change.

        Returns its statistics.
        """
        for left in reversed(range(_TRIES if ends_at is None else 1)):
            status, text, output = self._run(command, progress, ends_at)
            if status != _PARTIAL or not left:
                break
        if status in (0, _VANISHED):
            return text
        check_time(row.host, ends_at)
        if SameSource.CODE in output:
            raise SameSource(output)
        raise EngineError('Data could not be copied to %s: %s' % (row.host, _failure('rsync', status, output)))

    def _run(self, command, progress, ends_at):
        """Returns the exit status, the statistics, and the first line of the errors."""
        text = b''
        with tempfile.TemporaryFile(dir=self._settings.state_dir) as errors:
            with subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=errors) as rsync, _limited(rsync, ends_at):
                for chunk in iter(lambda: rsync.stdout.read1(1 << 16), b''):
                    # The statistics at the end are shorter than this.
                    text = (text + chunk)[-4096:]
                    done = _PROGRESS.findall(chunk)
                    if done:
                        progress(int(done[-1].replace(b',', b'')))
            errors.seek(0)
            output = errors.read().decode('utf-8', 'replace').strip().splitlines()
        return rsync.returncode, text, output[0] if output else ''

    def is_arriving(self, move):
        """Whether another host is sending the stream of a move, or waits for its Docker to prepare it. That host ends a stream that hangs."""
        try:
            with open(self.path(move) + '.part', 'rb') as stream:
                fcntl.flock(stream, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except OSError as exc:
            return isinstance(exc, BlockingIOError)
        return False

    def receive(self, move, sha256):
        """The complete stream of a move, opened for reading.

        :raises EngineError: if there is no file, or its SHA-256 is not ``sha256``.
        """
        digest = hashlib.sha256()
        try:
            stream = open(self.path(move), 'rb')
        except FileNotFoundError as exc:
            raise EngineError('The image of move %s has not arrived' % move) from exc
        for chunk in iter(lambda: stream.read(1 << 20), b''):
            digest.update(chunk)
        if digest.hexdigest() != sha256:
            stream.close()
            raise EngineError('The image of move %s arrived damaged' % move)
        stream.seek(0)
        return stream

    def discard(self, move):
        """Delete the stream of a move, if there is one."""
        for path in (self.path(move), self.path(move) + '.part'):
            try:
                os.unlink(path)
            except FileNotFoundError:
                continue

    def admit(self, rows):
        """Allow the other members of the fleet to send images here: write their keys, each restricted to the one command.

        The file is replaced atomically, so that sshd never reads half of it, and only if its content changes.
        """
        line = 'restrict,command="%s -m ringfleet.data.transfer.forced_command %s %s" %s\n'
        text = ''.join(line % (self._settings.program_python, self._folder, row.host, row.ssh_user_key) for row in rows
                       if row.ssh_user_key and row.host != self._settings.host and row.state not in ('left', 'down'))
        path = os.path.join(self._folder, 'authorized_keys')
        if os.path.exists(path):
            with open(path, encoding='utf-8') as stream:
                if stream.read() == text:
                    return
        try:
            with open(path + '.new', 'w', encoding='utf-8') as stream:
                stream.write(text)
            os.chmod(path + '.new', 0o644)
            os.replace(path + '.new', path)
        except OSError as exc:
            raise EngineError('The SSH keys of the other hosts cannot be written: %s' % exc, 'Check the disk: df %s.' % self._folder) from exc


def _send_listed(send, names):
    """Compare the content of the files in a list. Returns the number of bytes that were sent. :param send: runs rsync with further options."""
    options = ('--ignore-times', '--ignore-missing-args', '--from0', '--files-from=%s' % names)
    try:
        return _sent(send(*options))
    except EngineError:
        # A file may have taken the place of a folder, which only a copy of everything can delete.
        return _sent(send('--delete')) + _sent(send(*options))


def _lists_only(listed, names):
    """Whether a list of ModifiedFiles has no other paths than these."""
    entries = {b'./%s' % os.fsencode(name) for name in names}
    with open(listed, 'rb') as stream:
        # The list may be very long.
        text = stream.read(sum(map(len, entries)) + len(entries) + 1)
    return not text or text.endswith(b'\0') and entries.issuperset(text[:-1].split(b'\0'))


def _failure(program, status, output):
    """How a program has ended, for people."""
    text = '%s was killed by signal %d' % (program, -status) if status < 0 else '%s exited with status %d' % (program, status)
    return '%s: %s' % (text, output) if output else text


def _sent(statistics):
    found = _SENT.search(statistics)
    return int(found.group(1).replace(b',', b'')) if found else 0


@contextlib.contextmanager
def _limited(process, ends_at):
    """Terminate a process if it still runs at a monotonic second, or never if that is None."""
    timer = threading.Timer(max(0.0, ends_at - time.monotonic()) if ends_at is not None else 0, process.terminate)
    if ends_at is not None:
        timer.start()
    try:
        yield
    except BaseException:
        # rsync goes on when its output is closed.
        process.terminate()
        raise
    finally:
        timer.cancel()
