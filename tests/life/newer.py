# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Makes other versions of this collection."""
from __future__ import annotations

import re
import shutil
from pathlib import Path

from ansible_collections.ringfleet.core.plugins.module_utils.version import PROTOCOL

ROOT = Path(__file__).resolve().parents[2]
COLUMN = 'greeting'
_PARTS = ('plugins', 'roles', 'playbooks', 'meta', 'galaxy.yml')
_VERSION = 'plugins/module_utils/version.py'
_NEW_COLUMN = {
    'plugins/module_utils/model.py': (r"^    detector_suspended: str = ''$", "    detector_suspended: str = ''\n    %s: str = 'hello'" % COLUMN),
    'plugins/module_utils/store/cassandra.py': (r'heartbeat\.detector_suspended\)$', 'heartbeat.detector_suspended, heartbeat.%s)' % COLUMN),
    'plugins/module_utils/store/statements.py': (r'detector_suspended\) VALUES \(', 'detector_suspended, %s) VALUES (?, ' % COLUMN),
    'plugins/module_utils/store/schema.py': (r'detector_suspended text', 'detector_suspended text, %s text' % COLUMN),
}


def make(folder, version, protocol=PROTOCOL):
    """Write a newer version, and return its ANSIBLE_COLLECTIONS_PATH. With another protocol, its watchers write an additional column."""
    return variant(folder, {'galaxy.yml': (r'^version: .*$', 'version: %s' % version), **(_NEW_COLUMN if protocol != PROTOCOL else {}),
                            _VERSION: (r"^VERSION = (?s:.*)", "VERSION = '%s'\nPROTOCOL = %d\n" % (version, protocol))})


def variant(folder, changes):
    """The same for any changes. :param changes: {file: (pattern, replacement)}."""
    target = folder / 'ansible_collections' / 'ringfleet' / 'core'
    target.mkdir(parents=True)
    for part in _PARTS:
        source = ROOT / part
        if source.is_dir():
            shutil.copytree(source, target / part, ignore=shutil.ignore_patterns('__pycache__'))
        else:
            shutil.copy(source, target / part)
    for path, (pattern, replacement) in changes.items():
        _change(target / path, pattern, replacement)
    return '%s:%s' % (folder, ROOT / '.cache' / 'vendor')


def _change(path, pattern, replacement):
    text, count = re.subn(pattern, replacement, path.read_text(encoding='utf-8'), flags=re.MULTILINE)
    assert count == 1, '%s has %d matches of %r, expected 1' % (path, count, pattern)
    path.write_text(text, encoding='utf-8')
