# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""No test is left out in silence: each is in a part, and each folder has a part that tests it."""

from __future__ import annotations

import subprocess
import sys

from gates import __main__ as runner
from gates import choice, parts
from gates.part import ROOT
from gates.tests import Pytest

RUNS = [part.run for part in {part.name: part for plan in (parts.TEST, *parts.SHARES) for part in plan.parts}.values()]
PATHS = [path for run in RUNS if isinstance(run, Pytest) for path in run.paths]


def collected(*arguments):
    done = subprocess.run([sys.executable, "-m", "pytest", "-q", "--co", *arguments], cwd=ROOT, capture_output=True, text=True, check=True)
    return [line for line in done.stdout.splitlines() if "::" in line]


def test_every_file_with_tests_is_in_a_part():
    files = [str(path.relative_to(ROOT)) for path in (ROOT / "tests").rglob("test_*.py") if "output" not in path.parts]
    assert [name for name in files if not any(f"{name}/".startswith(f"{path.partition('::')[0]}/") for path in PATHS)] == []


def test_a_file_whose_tests_are_named_one_by_one_has_no_others():
    named = [path for path in PATHS if "::" in path]
    assert sorted(collected(*{path.partition("::")[0] for path in named})) == sorted(named)


def test_every_scenario_of_molecule_is_a_part():
    scenarios = {path.parent.name for path in (ROOT / "molecule").glob("*/molecule.yml")} - {"default"}
    assert scenarios - {part.name for plan in parts.SHARES for part in plan.parts} == set()


def test_every_folder_is_covered_and_every_covered_folder_exists():
    files = subprocess.run(["git", "ls-files", "-zco", "--exclude-standard"], cwd=ROOT, capture_output=True, text=True, check=True).stdout.split("\0")
    covered = {folder for part in choice.slow_parts(parts.SHARES) for folder in choice.covered(part)}
    assert covered.union(parts.WITHOUT_SLOW_PART) == {choice.folder_of(name) for name in files if (ROOT / name).is_file()}


def test_no_folder_of_the_product_goes_without_a_slow_part():
    assert [name for name in parts.WITHOUT_SLOW_PART if name.startswith(("plugins", "roles", "playbooks"))] == []


def test_every_slow_part_names_its_folders_and_fits_into_ci():
    slow = choice.slow_parts(parts.SHARES)
    assert {part.name for plan in parts.SHARES for part in plan.parts if part not in slow} == {"lab", "lab-disks", "fleet"}
    assert [part.name for part in slow if not part.minutes or not choice.fitting([part], parts.SHARES, runner.CI_MINUTES - parts.TEST_MINUTES)] == []


def test_the_shares_run_every_slice_of_the_variants():
    options = [option for run in RUNS if isinstance(run, Pytest) for option in run.options if option.startswith("--slice")]
    assert sorted(options) == [f"--slice={number}/{parts.SLICES}" for number in range(1, parts.SLICES + 1)]


def test_the_two_stages_of_ci_have_all_of_make_test():
    in_ci = {part for plan in parts.IN_CI for part in plan.parts}
    (whole,), thirds = set(parts.TEST.parts) - in_ci, in_ci - set(parts.TEST.parts)
    assert sorted((part.run.paths, part.run.marker, part.run.options[-1]) for part in thirds) == [
        (whole.run.paths, whole.run.marker, f"--slice={number}/3") for number in (1, 2, 3)]


def test_each_test_is_in_exactly_one_slice():
    first, second = (collected("-p", "gates.slices", f"--slice={number}/2", "tests/gates/test_counting.py") for number in (1, 2))
    assert first and second
    assert sorted(first + second) == sorted(collected("tests/gates/test_counting.py"))
