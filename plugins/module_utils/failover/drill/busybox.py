# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# pylint: disable=ansible-bad-function  # run_command needs an AnsibleModule.
"""Reads the BusyBox of this host, from which a drill makes its image."""

from __future__ import annotations

import re
import shutil
import subprocess
from pathlib import Path

from ...errors import FilesError
from .application import APPLETS

_LIBRARY = re.compile(r'(/\S+) \(0x')


def files() -> dict[str, bytes]:
    """{path in the image: content} of BusyBox, with its libraries if it is not static.

    Empty if this host has no BusyBox with a web server. :raises FilesError: it cannot be read.
    """
    program = shutil.which('busybox')
    try:
        if program is None or not set(APPLETS) <= set(_output(program, '--list').split()):
            return {}
        libraries = _LIBRARY.findall(_output('ldd', program))
        return {'/bin/busybox': Path(program).read_bytes(),
                **{each: Path(each).read_bytes() for each in libraries}}
    except OSError as exc:
        raise FilesError('BusyBox cannot be read: %s' % exc, 'Install it again.') from exc


def _output(*argv: str) -> str:
    # ldd fails for a static program.
    return subprocess.run(argv, stdin=subprocess.DEVNULL, capture_output=True, text=True,
                          check=False).stdout
