# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# pylint: disable=ansible-bad-function  # run_command needs an AnsibleModule.
"""Runs commands that change or show the network of this host, such as ip, nft and conntrack."""

from __future__ import annotations

import subprocess

from ...errors import NetworkError

_TIMEOUT_S = 10
_REMEDY = 'Check that the packages %s are installed.'


class Commands:
    """:param packages: those that contain the commands, as error messages name them."""

    def __init__(self, packages: str) -> None:
        self._remedy = _REMEDY % packages

    def execute(self, *argv: str, text: str = '') -> subprocess.CompletedProcess[str]:
        """Run a command with this input. It may fail.

        :raises NetworkError: the command is missing or hangs.
        """
        try:
            return subprocess.run(argv, input=text, capture_output=True, text=True, check=False,
                                  errors='replace', timeout=_TIMEOUT_S)
        except (OSError, subprocess.TimeoutExpired) as exc:
            raise NetworkError('%s cannot be run: %s' % (argv[0], exc), self._remedy) from exc

    def run(self, *argv: str, text: str = '', name: str = '') -> str:
        """Run a command with this input, and return its output.

        :param name: what error messages call the command. :raises NetworkError: it fails.
        """
        done = self.execute(*argv, text=text)
        if done.returncode:
            error = (done.stderr.strip().splitlines() or ['no output'])[0]
            raise NetworkError('%s failed: %s' % (name or argv[0], error), self._remedy)
        return done.stdout
