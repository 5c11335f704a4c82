# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A plugin of pytest: ``--slice=2/4`` runs the second of four slices of the tests. Each test is in exactly one."""

from __future__ import annotations

import zlib

import pytest


def pytest_addoption(parser: pytest.Parser) -> None:
    """Add the option."""
    parser.addoption("--slice", default="1/1", metavar="NUMBER/COUNT", help="run only this slice of the tests")


@pytest.hookimpl(trylast=True)
def pytest_collection_modifyitems(config: pytest.Config, items: list[pytest.Item]) -> None:
    """Deselect the tests of the other slices. A test keeps its slice when others are added."""
    number, count = map(int, config.getoption("--slice").split("/"))
    others = {item for item in items if zlib.crc32(item.nodeid.encode()) % count != number - 1}
    config.hook.pytest_deselected(items=list(others))
    items[:] = [item for item in items if item not in others]
