# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The layout of plugins/module_utils: imports between folders, pure files, sizes. A failed test lists all violations."""

from __future__ import annotations

import re
import sys
from pathlib import Path

from mutants.__main__ import TESTS as MUTATED

from gates import imports
from gates.part import ROOT

PLUGINS = ROOT / "plugins"
UTILS = PLUGINS / "module_utils"
FILES = sorted(UTILS.rglob("*.py"))

# Lowest level first. A folder may import from itself and from lower levels, but not from other folders on its level.
LEVELS = (
    ("errors", "from_dict", "version", "notation", "tunnel_range"),
    ("keyring", "names", "model"),
    ("settings",),
    ("lib",),
    ("engine", "rpc", "store"),
    ("workloads",),
    ("operations",),
    ("cluster",),
    ("network",),
    ("data",),
    ("jobs", "moves"),
    ("runner",),
    ("failover",),
    ("replicas",),
    ("deploy",),
    ("watcher",),
)
# Separate programs, and the only folders that each may import.
STANDALONE = {
    "guard": set(), "host_state": {"errors", "version", "tunnel_range", "rpc"},
    "cli": {"errors", "from_dict", "names", "model", "settings", "lib", "rpc", "version", "notation"},
    "ringadmin": {"errors", "names", "model", "settings", "lib", "store", "version"},
    "migrations": {"errors", "names", "settings", "lib", "engine", "rpc", "ringadmin", "version"},
    "rotation": {"errors", "keyring", "names", "settings", "lib", "engine", "store", "cluster", "network", "data", "failover", "ringadmin"},
}
# The watcher and the guard exchange files and share the code that reads and writes them.
# The watcher migrates the records of its host when it starts.
SHARED = {("cluster", "guard"), ("watcher", "guard"), ("watcher", "migrations")}
PURE = (
    "cluster/scheduler/c*.py", "cluster/scheduler/evacuate.py", "cluster/scheduler/host_view.py", "cluster/scheduler/r*.py", "cluster/scheduler/s*.py",
    "cluster/detector/liveness.py", "cluster/detector/loss_vote.py", "cluster/detector/backup_hosts.py", "cluster/detector/fault_tolerance.py",
    "cluster/detector/range_quorum.py",
    "cluster/detector/clock_skew.py", "cluster/host_states.py", "cluster/leases/lease_rules.py", "guard/fence.py", "cluster/load/load_report.py",
    "workloads/workload.py", "workloads/start_order.py", "workloads/networks.py", "workloads/data.py",
    "network/mesh/routes.py", "network/mesh/ruleset.py", "cluster/load/anomaly.py", "cluster/load/condition.py", "cluster/load/history.py",
    "moves/migration/state_machine.py",
    "network/tunnel/paths.py", "network/tunnel/peers.py", "network/tunnel/ruleset.py", "moves/balance/offload.py", "moves/balance/rebalance.py",
    "replicas/placement.py", "replicas/progress.py", "replicas/replica_set.py", "replicas/rollout.py", "cluster/hints/message.py", "failover/power/ledger.py",
    "data/history/timeline.py", "data/history/branches.py",
    "data/entries.py", "data/verdict.py", "data/texts.py", "runner/decision.py", "lib/outcome.py", "network/surroundings/firewall/*.py",
    "network/surroundings/addresses.py", "lib/compose_file.py", "network/surroundings/dependencies.py",
    "network/surroundings/starters.py", "network/mesh/port_users.py",
    "cluster/ring/view.py", "cluster/ring/splits.py", "failover/drill/result.py", "failover/drill/route.py", "failover/drill/texts.py",
    "failover/drill/application.py", "watcher/notify/journal.py", "data/history/placement.py",
    "cli/delivery/override.py", "cli/delivery/output.py", "cli/delivery/plan.py", "deploy/trial/texts.py", "runner/restore/part.py",
    "jobs/job.py", "cluster/rotation.py", "rotation/inventory.py", "rotation/exposed.py",
    "deploy/supervision/verdict.py", "deploy/supervision/baseline.py", "deploy/supervision/failure.py", "deploy/supervision/texts.py",
    "lib/problems/*.py", "watcher/status/causes.py", "watcher/status/host_problems.py", "watcher/status/losses.py",
)
# Clocks, randomness and I/O. A pure file receives such values as arguments.
IMPURE = {"asyncio", "docker", "cassandra", "datetime", "io", "logging", "os", "pathlib", "random", "secrets", "selectors", "signal",
          "socket", "subprocess", "threading", "time", "urllib", "uuid"}
# docker depends on requests.
THIRD_PARTY = {"cassandra", "cryptography", "docker", "prometheus_client", "requests", "apprise", "yaml"}


def folder_of(path: Path, utils: Path = UTILS) -> str:
    return path.relative_to(utils).parts[0].removesuffix(".py")


def may_import(folder: str) -> set[str]:
    """The other folders that a folder may import."""
    if folder in STANDALONE:
        return STANDALONE[folder]
    level = next(number for number, names in enumerate(LEVELS) if folder in names)
    return {name for names in LEVELS[:level] for name in names} | {other for one, other in SHARED if one == folder}


def upward(files: list[Path], plugins: Path = PLUGINS) -> list[str]:
    """Imports from another folder on the same or a higher level."""
    utils, wrong = plugins / "module_utils", []
    for path in files:
        mine = folder_of(path, utils)
        for found in imports.imports(path, plugins) if path.parent != utils or path.name != "__init__.py" else ():
            source = imports.source_of(found.name, plugins)
            if source is not None and utils in source.parents and folder_of(source, utils) not in {mine, "__init__"} | may_import(mine):
                wrong.append(f"{path.relative_to(utils)}:{found.line}: {mine} -> {folder_of(source, utils)}")
    return wrong


def test_every_folder_has_a_level() -> None:
    known = {name for names in LEVELS for name in names} | set(STANDALONE)
    assert {folder_of(path) for path in FILES} - {"__init__"} == known


def test_the_folders_of_the_tests_are_those_of_the_product() -> None:
    roots = (ROOT / "tests" / "unit" / "module_utils", ROOT / "tests" / "simulation")
    folders = {str(path.parent.relative_to(root)) for root in roots for path in root.rglob("*.py")}
    assert [each for each in sorted({*folders, *MUTATED}) if not (UTILS / each).is_dir()] == []


def test_folders_import_only_from_lower_levels() -> None:
    assert upward(FILES) == []


def test_files_run_on_a_host_without_ansible() -> None:
    """Only relative imports within the collection, nothing from Ansible, and guarded third-party imports."""
    wrong = []
    for path in FILES:
        for item in imports.imports(path, PLUGINS):
            top = item.name.split(".")[0]
            foreign = not item.relative and top not in set(sys.stdlib_module_names) | THIRD_PARTY
            if foreign or top in THIRD_PARTY and not (item.guarded or item.typing_only):
                wrong.append(f"{path.relative_to(UTILS)}:{item.line}: {item.name}")
    assert wrong == []


def test_pure_files_use_no_clock_randomness_or_io() -> None:
    files = {path for pattern in PURE for path in UTILS.glob(pattern)}
    assert [pattern for pattern in PURE if not list(UTILS.glob(pattern))] == []
    assert [f"{path.relative_to(UTILS)}: {item.name}" for path in sorted(files) for item in imports.imports(path, PLUGINS)
            if not item.relative and item.name.split(".")[0] in IMPURE] == []


def test_only_these_files_delete_or_replace_what_may_be_data() -> None:
    """Before you add one, read docs/data.md, and ask what it could destroy."""
    call = re.compile(r"(files|records)\.(delete|rename|move_content|unpack)\(|\.copy_back\(|remove_volume")
    assert files_with(call) == [
        "data/api.py", "data/history/fetch.py", "data/history/holds.py", "data/history/keeper.py", "data/history/manifest.py", "data/history/mirrors.py",
        "data/standby/loans.py", "data/standby/quiesce.py", "data/standby/received.py", "data/standby/reuse.py",
        "data/wal/logs.py", "data/wal/replay/replayer.py", "data/wal/stored.py", "deploy/trial/attempt.py",
        "engine/docker.py", "engine/interface.py", "failover/drill/traces.py",
        "host_state/placeholders.py", "runner/restore/former_code.py", "runner/restore/former_data.py", "runner/restore/former_files.py",
        "runner/restore/journal.py",
        "runner/restore/places.py", "runner/restore/restorer.py", "runner/restore/sandbox.py", "runner/restore/switch.py", "runner/restore/trials.py",
        "watcher/compose/files.py", "watcher/destroy/belongings.py", "workloads/aside.py", "workloads/configuration.py", "workloads/local_data.py",
        "workloads/placeholders.py", "workloads/workloads.py"]


def test_only_the_starter_starts_containers_of_users() -> None:
    """The others start containers of the fleet itself: replays, the client of a drill, and helpers."""
    assert files_with(re.compile(r"engine\.(start|restart)\b")) == [
        "data/wal/replay/replayer.py", "failover/drill/participant.py", "network/shared/arrangement.py", "runner/starter.py"]


def test_only_the_sender_sends_data() -> None:
    assert files_with(re.compile(r"transfer\.copy\b")) == ["data/sender.py"]


def test_only_the_ledger_judges_data() -> None:
    assert files_with(re.compile(r"\bVerdict\(Kind\.")) == ["data/verdict.py"]


def test_no_part_gets_the_whole_watcher() -> None:
    assert files_with(re.compile(r"wiring import|import wiring")) == ["watcher/main.py"]


def files_with(pattern: re.Pattern[str]) -> list[str]:
    return [str(path.relative_to(UTILS)) for path in FILES if pattern.search(path.read_text(encoding="utf-8"))]


def test_an_import_from_a_higher_level_is_found(tmp_path: Path) -> None:
    for name in ("store", "cluster"):
        (tmp_path / "module_utils" / name).mkdir(parents=True)
        (tmp_path / "module_utils" / name / "__init__.py").touch()
    wrong = tmp_path / "module_utils" / "store" / "interface.py"
    wrong.write_text("def f():\n    from ..cluster import x\n", encoding="utf-8")
    assert upward([wrong], tmp_path) == ["store/interface.py:2: store -> cluster"]
