# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The sockets of the watcher."""

from unittest.mock import Mock

from ansible_collections.ringfleet.core.plugins.module_utils.lib.observability.own_problems import OwnProblems
from ansible_collections.ringfleet.core.plugins.module_utils.watcher import main


def test_a_missing_deploy_group_is_a_problem_like_any_other(monkeypatch):
    monkeypatch.setattr(main, "Server", Mock())
    problems = OwnProblems(lambda: 0.0)
    list(main._servers(Mock(own_problems=problems), Mock(reader_group="", deploy_group="no such group"), Mock(), None))
    problems.update()
    assert [each.text for each in problems.all()] == ["it has no group no such group (setting deploy_group)"]
