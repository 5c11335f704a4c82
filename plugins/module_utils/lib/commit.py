# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# pylint: disable=ansible-bad-function  # run_command needs an AnsibleModule.
"""Asks Git which commit a folder has."""

from __future__ import annotations

import subprocess


def git(folder: str, *words: str) -> subprocess.CompletedProcess[bytes]:
    """Run a command that writes nothing. The exit status is 127 without Git."""
    command = ['git', '--no-optional-locks', '-C', folder, *words]
    try:
        return subprocess.run(command, stdin=subprocess.DEVNULL, capture_output=True, check=False)
    except FileNotFoundError:
        return subprocess.CompletedProcess(command, 127, b'', b'git is not installed')


def commit_of(folder: str, *options: str, untracked: str = 'no') -> str:
    """Twelve digits, with "-dirty" if the files of the folder differ; '' if it is unknown.

    :param options: of Git itself. :param untracked: as for "git status".
    """
    head = git(folder, *options, 'rev-parse', '--verify', 'HEAD')
    if head.returncode:
        return ''
    status = git(folder, *options, 'status', '--porcelain', '--untracked-files=' + untracked, '.')
    return head.stdout.decode()[:12] + '-dirty' * bool(status.stdout or status.returncode)
