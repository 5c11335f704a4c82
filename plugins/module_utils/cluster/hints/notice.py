# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The notice of a host: what other hosts can learn about it without the ring.

The watcher writes the notice into a file, and the guard sends it to every host that connects.
"""

from __future__ import annotations

import hashlib
import hmac
import json
from collections.abc import Callable, Mapping
from contextlib import AbstractContextManager
from typing import Any

from ...keyring import keyring

Content = dict[str, Any]


def signed(key: bytes, host: str, content: Mapping[str, Any]) -> Content:
    """A notice of a host: its content with a code that only members can compute."""
    return dict(content, code=_code(keyring(key).writing, host, content))


def verified(key: bytes, host: str, notice: object) -> Content:
    """The content of a notice, {} if the host did not write it."""
    if not isinstance(notice, dict):
        return {}
    content = {name: value for name, value in notice.items() if name != 'code'}
    code = str(notice.get('code')).encode()
    is_own = any(hmac.compare_digest(code, _code(each, host, content).encode())
                 for each in keyring(key).accepted)
    return content if is_own else {}


def _code(key: bytes, host: str, content: Mapping[str, Any]) -> str:
    text = json.dumps([host, content], sort_keys=True)
    return hmac.new(key, text.encode('utf-8'), hashlib.sha256).hexdigest()


class Notice:
    """The notice of this host, to which several tasks contribute. Any thread may call it.

    :param write: replaces the file, as guard.orders.Post.publish.
    """

    def __init__(self, key: bytes, host: str, write: Callable[[Content], None],
                 lock: AbstractContextManager[object]) -> None:
        self._key, self._host, self._write, self._lock = key, host, write, lock
        self._parts: dict[str, Content] = {}

    def publish(self, task: str, content: Content) -> None:
        """Replace the keys that a task has published. No two tasks may use the same key.

        :raises OSError: the file cannot be written, and keeps its content.
        """
        with self._lock:
            # The first call also removes what the watcher before this one has published.
            if self._parts and content == self._parts.get(task, {}):
                return
            parts = {**self._parts, task: content}
            whole = {name: value for part in parts.values() for name, value in part.items()}
            self._write(signed(self._key, self._host, whole) if whole else {})
            self._parts = parts
