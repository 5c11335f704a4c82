# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The commands about old data on a host. Nothing is deleted without an answer of a person."""
from __future__ import annotations

import io
import json
import sys
from dataclasses import replace

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.cli.main import main
from simulator.fixtures.standby import fleet_with
from simulator.live_fleet import LiveFleet


class Terminal(io.StringIO):
    """A person who types."""

    def isatty(self):
        return True


@pytest.fixture
def fleet():
    """The database has moved from h1 to h2. h1 and h3 have standby copies, and h1 has what the move left there."""
    made = fleet_with()
    made['h1'].call('move.ask', name='db', target='h2')
    made.run_until(lambda: made.row('db').owner == 'h2' and not made.open_moves())
    made.run(400)
    return made


@pytest.fixture
def do(fleet, tmp_path, monkeypatch):
    """Runs the command on h1. ``says``: what a person types, None without a terminal. Returns exit status and output."""
    live = LiveFleet(fleet, tmp_path)

    def command(*argv, says=None):
        monkeypatch.setattr(sys, 'stdin', io.StringIO() if says is None else Terminal(says + '\n'))
        out, err = io.StringIO(), io.StringIO()
        code = main(['--socket', str(tmp_path / 'h1.sock'), *argv], out, err)
        return code, err.getvalue() + out.getvalue()

    yield command
    live.close()


def left_behind(do):
    return [each['copy'] for each in json.loads(do('data', '--json')[1]) if each['kind'] == 'left behind']


def rows(fleet):
    return sorted(path for path in fleet['h1'].host_files.content if path.endswith('/rows'))


def test_old_data_is_shown_with_its_size_and_use(fleet, do):
    code, text = do('data')
    assert code == 0
    assert 'db           left behind   5 bytes' in text
    assert 'standby/db' in text
    assert 'a failover of db, which runs on h2' in text
    # What tools read in released versions.
    assert {'name', 'instance', 'at', 'paths'} <= set(json.loads(do('data', '--json')[1])[0])


def test_an_entry_is_deleted_only_after_a_yes(fleet, do):
    (copy,) = left_behind(do)
    before = rows(fleet)
    assert do('delete-data', copy)[0] == 2
    assert do('delete-data', copy, says='n') == (2, do('delete-data', copy, says='')[1])
    assert do('delete-data', 'nothing', '--yes')[0] == 2
    assert rows(fleet) == before
    code, text = do('delete-data', copy, says='y')
    assert (code, '%s is deleted.' % copy in text, left_behind(do)) == (0, True, [])
    assert len(rows(fleet)) < len(before)


def test_a_standby_copy_is_made_again_and_kept_while_its_host_is_down(fleet, do):
    assert do('delete-data', 'standby/db', '--yes')[0] == 0
    assert not any('standby' in path for path in rows(fleet))
    fleet.run(700)
    assert any('standby' in path for path in rows(fleet))
    fleet['h2'].alive = False
    fleet.run(3)
    known = [replace(row, state='down') if row.host == 'h2' else row for row in fleet['h1'].watcher.members.hosts()]
    fleet['h1'].watcher.members.hosts = lambda: known
    code, text = do('delete-data', 'standby/db', '--yes')
    assert (code, 'may be the last good data of db: host h2 is down' in text) == (2, True)


def test_present_data_is_accepted_only_after_a_yes(do):
    assert do('accept-data', 'db')[0] == 2
    code, text = do('accept-data', 'db', '--yes')
    assert (code, 'Application db belongs to h2' in text) == (2, True)
