# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tells a person what a move is doing."""

from __future__ import annotations

import time
from collections.abc import Callable, Mapping
from typing import Any

from ..lib.texts import age

_COPYING = 'copying data'
# A step that takes longer is shown again.
_AGAIN_S = 20.0


def doing(move: Mapping[str, Any]) -> str:
    """What an open move does now, or ''. Pure. :param move: as in the answer of move.info."""
    source, target, host = move['source_step'], move['target_step'], move['target']
    if target == 'declined':
        return '%s cannot take it.' % host
    if move['outcome'] not in ('open', 'committed'):
        return ''
    if target == 'stuck':
        return 'It does not start on %s: %s' % (host, move['target_note'])
    if target in ('committed', 'started'):
        return 'Starting it on %s, and waiting until it is healthy.' % host
    if target in ('admitted', 'image wanted'):
        return 'Bringing its images to %s.' % host
    if target == 'created' and source == _COPYING:
        return 'Copying its data to %s while it runs.' % host
    if target == 'created' and move['mode'] == 'stop-first':
        return 'Stopping it on %s, and copying what has changed.' % move['source']
    return ''


class MoveProgress:
    """:param say: prints a line."""

    def __init__(self, say: Callable[[str], None],
                 monotonic: Callable[[], float] = time.monotonic) -> None:
        self._say = say
        self._monotonic = monotonic
        self._text = ''
        self._began = self._said = monotonic()

    def show(self, move: Mapping[str, Any]) -> None:
        """Print what is new, and from time to time that the move goes on."""
        text, now = doing(move), self._monotonic()
        if text and text != self._text:
            self._text, self._began, self._said = text, now, now
            self._say('  %s' % text)
        elif now - self._said >= _AGAIN_S and move['outcome'] in ('open', 'committed'):
            note, self._said = move['source_note'], now
            copied = note.startswith(_COPYING + ': ') and move['target_step'] == 'created'
            self._say('    %s' % (note.partition(': ')[2] if copied
                                  else 'still waiting after %s' % age(now - self._began)))
