# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Docker also calls containers unhealthy whose check has not failed. ``health_of`` tells them apart."""

from __future__ import annotations

import time

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.engine.health import health_of

NO = {"Name": "no", "MaximumRetryCount": 0}


def _checked(bench, command, result):
    """The id of a running container whose check has this result. The next check is seconds away."""
    check = {"Test": ["CMD", *command], "Interval": 3 * 10 ** 9, "Retries": 1}
    ident = bench.engine.create(bench.request(Healthcheck=check), "move-1", NO)
    bench.engine.start(ident)
    for _try in range(600):
        if _results(bench, ident) == (result, result):
            return ident
        (bench.time.pass_ if bench.time else time.sleep)(0.1)
    raise AssertionError(bench.engine.inspect(ident)["State"])


def _results(bench, ident):
    """(Docker's result, ours)."""
    inspected = bench.engine.inspect(ident)
    return inspected["State"]["Health"]["Status"], health_of(inspected).check


@pytest.mark.parametrize("command, result", [(["sh", "-c", ":"], "healthy"), (["false"], "unhealthy")])
def test_a_pause_keeps_the_result_of_the_check_and_a_stop_ends_it(bench, command, result):
    ident = _checked(bench, command, result)
    bench.engine.pause(ident)
    bench.engine.unpause(ident)
    assert _results(bench, ident) == ("unhealthy", result)
    bench.engine.stop(ident, 0)
    assert _results(bench, ident) == ("unhealthy", "none")
