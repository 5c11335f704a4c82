# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The text files that take the place of folders whose data has left this host."""

from __future__ import annotations

import hashlib

NOTE = 'This file is a placeholder of ringfleet, which removes it when the data returns.'
# A placeholder has fewer bytes.
LONGEST = 2000


def note(message: str) -> str:
    """The content of a placeholder. :param message: a single line."""
    return '%s\n%s\n' % (message, NOTE)


def is_note(text: str) -> bool:
    """Whether this is the whole content of a placeholder."""
    return text.endswith('\n%s\n' % NOTE) and text.count('\n') == 2


def digest(content: bytes) -> str:
    """The SHA-256 digest of the content of a file; '' for a placeholder, which is no content."""
    if len(content) < LONGEST and is_note(content.decode('utf-8', 'replace')):
        return ''
    return hashlib.sha256(content).hexdigest()
