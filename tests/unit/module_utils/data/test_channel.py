# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Requests on a connection that stays open, with local programs in place of ssh."""

from __future__ import annotations

import os
import threading
from contextlib import closing, nullcontext

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.data.transfer.channel import Channel, serve
from ansible_collections.ringfleet.core.plugins.module_utils.errors import EngineError, FilesError


def test_data_and_refusals_pass_one_connection(tmp_path):
    def answer(request, data):
        if not data:
            raise FilesError('no room')
        return request, data[::-1]

    def server():
        with open(tmp_path / 'in', 'rb') as source, open(tmp_path / 'out', 'wb') as target:
            serve(source.fileno(), target.fileno(), answer)

    for each in ('in', 'out'):
        os.mkfifo(tmp_path / each)
    thread, large = threading.Thread(target=server, daemon=True), os.urandom(2 << 20)
    thread.start()
    with closing(Channel('h2', lambda: nullcontext(['sh', '-c', 'cat "$0/out" & exec cat > "$0/in"', str(tmp_path)]))) as channel:
        with pytest.raises(EngineError, match='no room'):
            channel.ask({})
        assert channel.ask({'a': 1}, large) == ({'a': 1}, large[::-1])
    thread.join()


@pytest.mark.parametrize('script, size, silent_s, text', [
    ('exec sleep 999', 0, 0.05, 'no answer'), ('exec sleep 999', 1 << 20, 0.05, 'no answer'), ('echo refused >&2', 0, 60, 'refused')])
def test_a_failure_is_reported_and_the_next_request_connects_again(script, size, silent_s, text):
    starts = []
    channel = Channel('h2', lambda: starts.append(1) or nullcontext(['sh', '-c', script]), silent_s)
    for _attempt in range(2):
        with pytest.raises(EngineError, match='h2 cannot be reached: ' + text):
            channel.ask({}, bytes(size))
    assert len(starts) == 2
