# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The command starts without what only other commands need."""

from __future__ import annotations

import re
import subprocess
import sys

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.cli import compose, main


def test_slow_modules_are_not_imported() -> None:
    root = main.__file__.partition("ansible_collections")[0]
    code = f"import sys, {main.__name__}; print(*sys.modules)"
    loaded = subprocess.check_output([sys.executable, "-Bc", code], cwd=root, text=True).split()
    assert not {"dataclasses", "subprocess", compose.__name__}.intersection(loaded)


def test_the_help_of_compose_has_one_source(capsys: pytest.CaptureFixture[str]) -> None:
    with pytest.raises(SystemExit):
        main.main(["--help"])
    shown = " ".join(capsys.readouterr().out.split())
    assert str(main.compose.__doc__) in shown and str(compose.compose.__doc__) not in shown


def test_the_help_lists_each_command_in_one_group(capsys: pytest.CaptureFixture[str]) -> None:
    with pytest.raises(SystemExit):
        main.main(["--help"])
    groups = [each for each in capsys.readouterr().out.split("\n\n") if each.partition(":")[0] in main.GROUPS]
    assert sorted(re.findall(r"(?m)^  (\S+)", "\n".join(groups))) == sorted(main.COMMANDS)
