# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# pylint: disable=ansible-bad-function  # run_command needs an AnsibleModule.
"""Runs a command that a user has configured."""

from __future__ import annotations

import os
import signal
import subprocess
import tempfile
from collections.abc import Mapping, Sequence

_LAST_BYTES = 2000


def scope(description: str, *properties: str) -> list[str]:
    """The prefix that runs a command in a systemd scope, outside the watcher's limits."""
    return ['systemd-run', '--scope', '--quiet', '--collect', '--description', description,
            *(word for each in properties for word in ('-p', each)), '--']


def execute(argv: Sequence[str], text: str, environment: Mapping[str, str],
            timeout_s: float) -> tuple[int | None, str]:
    """As ``run_program``, but never raises, and the text of a failure has the exit status."""
    try:
        status, failure = run_program(argv, text, environment, timeout_s)
    except OSError as exc:
        return None, 'cannot be started: %s' % exc.strerror
    return status, 'exited with status %d: %s' % (status, failure) if status else failure


def run_program(argv: Sequence[str], text: str, environment: Mapping[str, str],
                timeout_s: float) -> tuple[int | None, str]:
    """Run a command with ``text`` on its standard input, and with ``environment`` and PATH. After
    ``timeout_s`` it is killed with its children.

    :return: its exit status, or None if it has none, and a text. The text is '' after status 0,
        otherwise the last line of the standard error, or why there is no status.
    :raises OSError: it cannot be started.
    """
    # Files instead of pipes: a child that survives the kill would keep a pipe open and block this
    # thread. The input stays in memory, because it may contain a password.
    with open(os.memfd_create('input'), 'w+b') as stdin, tempfile.TemporaryFile() as errors:
        stdin.write(text.encode('utf-8'))
        stdin.flush()
        stdin.seek(0)
        process = subprocess.Popen(
            argv, stdin=stdin, stdout=subprocess.DEVNULL, stderr=errors, cwd='/',
            start_new_session=True, env={'PATH': os.environ.get('PATH', os.defpath), **environment})
        try:
            status = process.wait(timeout_s)
        except subprocess.TimeoutExpired:
            os.killpg(process.pid, signal.SIGKILL)
            process.wait()
            return None, 'took over %d s and was killed' % timeout_s
        errors.seek(max(0, errors.seek(0, os.SEEK_END) - _LAST_BYTES))
        # Fence agents print this advice after the cause.
        lines = [each for each in errors.read().decode('utf-8', 'replace').splitlines()
                 if each.strip() and "'-h' for usage" not in each] or ['no error output']
    return status, lines[-1] if status else ''
