# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Removes the placeholders of a host that ringfleet leaves. Nothing would remove them later, and
they would keep applications of the same name from starting there.
"""

from __future__ import annotations

import json
import os
from pathlib import Path
from typing import Any

from .host import HostError, run

# As in workloads/placeholders.py and lib/files/moved_note.py. Ansible copies this folder to the
# hosts, but not the watcher.
LABEL = 'ringfleet.placeholder'
NOWHERE = '/var/lib/ringfleet/moved/'
NOTE = 'This file is a placeholder of ringfleet, which removes it when the data returns.'
LONGEST = 2000
RECORD = '/var/lib/ringfleet/placeholders.json'


def ensure_absent(host: Any) -> None:
    """Remove all placeholders, and the containers that could not start because of them.

    :param host: host.Host. :raises HostError: Docker refuses.
    """
    for name in _volumes():
        host.change('remove the placeholder of volume %s' % name, _remove_volume, name)
    for path in _files():
        host.change('remove the placeholder %s' % path, os.unlink, path)


def _volumes() -> list[str]:
    try:
        listed = run('docker', 'volume', 'ls', '--quiet', '--filter', 'label=%s' % LABEL).split()
    except HostError:
        # Without Docker there is nothing to remove, and ringfleet must be removable all the same.
        return []
    found = json.loads(run('docker', 'volume', 'inspect', *listed)) if listed else []
    return [
        each['Name']
        for each in found
        if (each['Options'] or {}).get('device', '').startswith(NOWHERE)
    ]


def _remove_volume(name: str) -> None:
    filters = ('--filter', 'volume=%s' % name, '--filter', 'status=created')
    blocked = run('docker', 'ps', '--all', '--quiet', *filters).split()
    if blocked:
        run('docker', 'rm', *blocked)
    run('docker', 'volume', 'rm', name)


def _files() -> list[str]:
    try:
        known = json.loads(Path(RECORD).read_text('utf-8'))
    except FileNotFoundError:
        return []
    paths = sorted({path for each in known.values() for path in each['paths']})
    return [path for path in paths if _is_note(path)]


def _is_note(path: str) -> bool:
    if not os.path.isfile(path) or os.path.getsize(path) > LONGEST:
        return False
    lines = Path(path).read_text('utf-8', 'replace').splitlines()
    return len(lines) == 2 and lines[1] == NOTE
