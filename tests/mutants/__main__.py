# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Plants errors in the product, one at a time, and shows which of them the tests notice.

One run of the tests finds out which of them reach each error. Only those run with it, the fastest first.

The tests run in namespaces of their own, without the network, sockets and processes of
this machine: a guard with an error must not reach real containers.
"""

from __future__ import annotations

import argparse
import json
import os
import random
import shutil
import subprocess
import sys
from collections.abc import Mapping
from concurrent.futures import ThreadPoolExecutor
from itertools import accumulate
from pathlib import Path

from mutants import probes
from mutants.planting import Planted, count, plant

ROOT = Path(__file__).resolve().parent.parent.parent
UTILS = Path("plugins/module_utils")
WORK = ROOT / ".cache" / "mutants"
# Folders whose errors can cost data, and the tests that know them best, those of the folder first.
TESTS = {
    "workloads": ("workloads", "data/standby"),
    "lib/files": ("workloads", "data/standby"),
    "data/old": ("workloads", "data/standby", "runner/reconcile"),
    "data/standby": ("data/standby", "failover"),
    "moves/migration": ("moves/migration", "workloads", "data/standby"),
    "failover": ("failover", "data/standby"),
    "cluster/leases": ("cluster/leases",),
    "guard": ("cluster/leases",),
    "data/transfer": ("moves/migration",),
}
_MORE_TESTS = ["tests/contract", "tests/simulation/cli/test_data.py", "tests/simulation/moves/replacement", "tests/simulation/test_seeds.py"]
_ISOLATED = "mount -t tmpfs tmpfs /run && ip link set lo up && \"$@\"; exit $?"
# An error that the tests do not notice in this CPU time counts as unnoticed. After four times as long, they count as never ending.
_BUDGET_S = 90
_WORKERS = os.cpu_count() or 1
# (id of a test, its CPU seconds, the probes that it reaches)
Test = tuple[str, float, list[str]]


def main() -> int:
    """Entry point. Returns 1 if an error went unnoticed."""
    parser = argparse.ArgumentParser(prog="make mutants", description=__doc__)
    parser.add_argument("--seed", type=int, default=random.randrange(10**6))
    parser.add_argument("--count", type=int, default=10)
    arguments = parser.parse_args()
    print("make mutants SEED=%d COUNT=%d" % (arguments.seed, arguments.count), flush=True)
    errors = [(path, plant((ROOT / path).read_text(encoding="utf-8"), number)) for path, number in _chosen(arguments.seed, arguments.count)]
    tests, unnoticed = _reaching(errors), 0
    with ThreadPoolExecutor(_WORKERS) as pool:
        results = pool.map(lambda number: _noticed(*errors[number], tests, WORK / str(number)), range(len(errors)))
        for (path, planted), (is_noticed, how) in zip(errors, results, strict=True):
            unnoticed += not is_noticed
            print(f"{path.relative_to(UTILS)}:{planted.line}  {planted.what}\n    {how}", flush=True)
    print(f"{arguments.count - unnoticed} of {arguments.count} noticed")
    return min(unnoticed, 1)


def _chosen(seed: int, at_most: int) -> list[tuple[Path, int]]:
    """Modules, and the number of the error to plant in each."""
    modules = [path for folder in TESTS for path in sorted((ROOT / UTILS / folder).rglob("*.py"))]
    places = [
        (path.relative_to(ROOT), number)
        for path in modules
        for number in range(count(path.read_text(encoding="utf-8")))
    ]
    return random.Random(seed).sample(places, at_most)


def _reaching(errors: list[tuple[Path, Planted]]) -> list[Test]:
    """Run all tests without errors. Returns those that pass."""
    work, record = WORK / "probed", WORK / "reached.jsonl"
    shutil.rmtree(WORK, ignore_errors=True)
    _copy(work, {path: probes.probed((ROOT / path).read_text(encoding="utf-8"), str(path), [each.line for other, each in errors if other == path])
                 for path, _planted in errors})
    folders = sorted({each for folder, others in TESTS.items() for each in (folder, *others)})
    paths = [f"tests/{kind}/{each}" for kind in ("unit/module_utils", "simulation") for each in folders] + _MORE_TESTS
    done = _pytest(work, ["-p", "mutants.probes", "-n", str(_WORKERS), *(each for each in paths if (work / each).exists())], {probes.VARIABLE: str(record)})
    if not record.exists():
        raise SystemExit(f"No test has passed, even without errors. pytest ended with status {done.returncode}:\n{done.stdout[-2000:]}{done.stderr[-2000:]}")
    print("without errors:", *done.stdout.splitlines()[-1:], *(f"\n    {line}" for line in _failures(done)), flush=True)
    shutil.rmtree(work)
    return [json.loads(line) for line in record.read_text(encoding="utf-8").splitlines()]


def _noticed(path: Path, planted: Planted, tests: list[Test], work: Path) -> tuple[bool, str]:
    """(whether a test fails with an error, which one or how many have passed)."""
    folder = next(each for each in TESTS if path.is_relative_to(UTILS / each))

    def order(test: Test) -> float:
        return test[1] * (1 if any(f"/{each}/" in test[0] for each in (folder, *TESTS[folder])) else 4)

    reaching = sorted((each for each in tests if f"{path}:{planted.line}" in each[2]), key=order)
    chosen = [each[0] for each, before_s in zip(reaching, accumulate((each[1] for each in reaching), initial=0), strict=False) if before_s < _BUDGET_S]
    if not chosen:
        return False, "NOT NOTICED: no test reaches it"
    _copy(work, {path: planted.source})
    (work / "chosen.json").write_text(json.dumps(chosen), encoding="utf-8")
    files = sorted({each.partition("::")[0] for each in chosen})
    done = _pytest(work, ["-x", f"--timeout={4 * _BUDGET_S}", "-p", "mutants.probes", *files], {probes.CHOSEN: str(work / "chosen.json")},
                   "prlimit", f"--cpu={4 * _BUDGET_S}")
    shutil.rmtree(work)
    if not done.returncode:
        return False, f"NOT NOTICED by {len(chosen)} of the {len(reaching)} tests that reach it"
    if done.returncode > 128:
        return True, "the tests do not end"
    found = _failures(done)
    return bool(found), (found or ["NOT NOTICED: pytest has failed: " + done.stdout[-300:] + done.stderr[-300:]])[0]


def _failures(done: subprocess.CompletedProcess[str]) -> list[str]:
    return [line for line in done.stdout.splitlines() if line.startswith(("FAILED", "ERROR"))]


def _copy(work: Path, changed: Mapping[Path, str]) -> None:
    """Copy the repository, with other sources for some modules."""
    listed = subprocess.run(["git", "ls-files", "-z"], cwd=ROOT, capture_output=True, check=True)
    for each in filter(None, listed.stdout.decode().split("\0")):
        if (ROOT / each).is_file():
            (work / each).parent.mkdir(parents=True, exist_ok=True)
            shutil.copy(ROOT / each, work / each)
    for path, source in changed.items():
        (work / path).write_text(source, encoding="utf-8")
    collection = work / ".cache" / "ansible_collections" / "ringfleet"
    collection.mkdir(parents=True)
    (collection / "core").symlink_to(work)


def _pytest(work: Path, arguments: list[str], variables: Mapping[str, str], *prefix: str) -> subprocess.CompletedProcess[str]:
    command = ["unshare", "--net", "--pid", "--fork", "--mount-proc", "sh", "-c", _ISOLATED, "sh",
               *prefix, sys.executable, "-m", "pytest", "-q", "-p", "no:cacheprovider"]
    environment = {**os.environ, **variables, "PYTHONPATH": str(work / "tests"), "ANSIBLE_COLLECTIONS_PATH": f"{work / '.cache'}:{ROOT / '.cache' / 'vendor'}"}
    return subprocess.run([*command, "-m", "not lab", *arguments], cwd=work, env=environment, capture_output=True, text=True, check=False)


if __name__ == "__main__":
    raise SystemExit(main())
