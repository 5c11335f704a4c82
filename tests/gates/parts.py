# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""All parts of the tests, and the plans that run them: ``make fast``, ``make test`` and the shares of the slow parts."""

from __future__ import annotations

import os
from dataclasses import replace
from functools import partial

from gates import importer, lab, lint, newer_files, sanity
from gates.choice import PRODUCT
from gates.part import IDLE_MINUTES, Part, Plan
from gates.tests import Pytest

# Worker processes for tests that share no state, lab or fixed port.
CORES = os.cpu_count() or 1
_UPGRADE = "tests/life/test_4_released_version.py::test_an_upgrade_loses_nothing"
# So many shares run simulated variants. The others have no time for them, or need idle hosts.
SLICES = 3


def _without_lab(name: str, what: str, *paths: str, marker: str = "not extended", options: tuple[str, ...] = ()) -> Part:
    return Part(name, what, Pytest(paths, f"not lab and {marker}", IDLE_MINUTES, CORES, options))


def _on_lab(name: str, what: str, *paths: str, marker: str = "not registry") -> Part:
    return Part(name, what, Pytest(paths, marker, 40))


def _slice(number: int, count: int) -> tuple[str, ...]:
    return ("-p", "gates.slices", f"--slice={number}/{count}")


def _slow(part: Part, minutes: float, product: str, others: str = "") -> Part:
    """A part with its time and the folders that it covers: those in module_utils ("." for the files there), and others."""
    if isinstance(part.run, Pytest):
        # The deadline only ends a part that hangs. Beside a second lab, a part takes twice its time.
        part = replace(part, run=replace(part.run, minutes=max(part.run.minutes, 3 * minutes)))
    return replace(part, minutes=minutes, covers=(*(os.path.normpath(f"{PRODUCT}/{each}") for each in product.split()), *others.split()))


def _scenario(name: str, what: str, minutes: float, product: str, others: str = "", steps: tuple[str, ...] = ("converge",)) -> Part:
    return _slow(Part(name, what, lab.molecule(name, *steps)), minutes, product, f"molecule/{name} molecule/default molecule/shared {others}")


def _upgrade(name: str, commit: str) -> Part:
    return _slow(_on_lab(name, f"a fleet of {commit} is upgraded", f"{_UPGRADE}[{commit}]"), 8,
                 ". migrations store ringadmin host_state", "roles/maintenance playbooks")


def _variants(number: int) -> Part:
    part = _without_lab(f"variants-{number}", "more seeds, crashes and simulated rings; broken rules are found",
                        "tests/unit", "tests/lab", "tests/simulation", "tests/contract",
                        marker="extended", options=_slice(number, SLICES))
    return _slow(part, 12, "cluster cluster/detector cluster/leases data failover moves/migration replicas runner runner/reconcile", "tests/simulator")


_QUICK = (
    Part("gates", "rules of this repository", Pytest(("tests/gates",))),
    Part("python", "ruff and mypy on new files, Galaxy's flake8 on all", newer_files.run),
    Part("shell", "shellcheck", lint.shell),
    Part("changelog", "changelog fragments", lint.changelog),
)
_ANSIBLE = ("tests/unit/playbooks", "tests/unit/roles")
_UNITS = _without_lab("units", "single files", "tests/unit", "tests/lab", options=tuple(f"--ignore={each}" for each in _ANSIBLE))
_SIMULATED = ("tests/simulation", "tests/contract")
_LAB = Part("lab", "create three hosts", lab.up, minutes=1)
_LAB_DISKS = Part("lab-disks", "create three hosts with disks of their own", partial(lab.up, disks=True), minutes=1)
_FLEET = Part("fleet", "bare hosts join and pass their drill", lab.join, minutes=3)
_JOIN = _scenario("join", "bare hosts join after a failure; joining again changes nothing", 6, "host_state ringadmin",
                  "roles/member roles/fleet playbooks plugins/action plugins/filter plugins/lookup plugins/plugin_utils", ("converge", "idempotence"))

_SIMULATOR = _without_lab("simulator", "simulated fleets; contract tests on the fakes", *_SIMULATED)
_THIRDS = tuple(_without_lab(f"simulator-{number}", "a third of the simulator's tests", *_SIMULATED, options=_slice(number, 3)) for number in (1, 2, 3))

FAST = Plan("make fast", early=(*_QUICK, _UNITS, _without_lab("sample", "a fifth of the simulator's tests", *_SIMULATED, options=_slice(1, 5))))
TEST = Plan(
    "make test",
    early=_QUICK,
    # The longest first. The fleets of the playbooks run on real time, so they come when the lab has ended.
    background=(
        Part("sanity", "ansible-test sanity", sanity.run),
        _SIMULATOR,
        Part("lint", "yamllint, ansible-lint (production)", lint.ansible),
        _UNITS,
        _without_lab("playbooks", "roles and playbooks on simulated fleets", *_ANSIBLE),
    ),
    setup=(_LAB_DISKS,
           _on_lab("upgrade", "a fleet of 8b20fec0 with data, copies, points and a lock is upgraded", f"{_UPGRADE}[8b20fec0]")),
    on_lab=(
        Part("members", "the hosts and their ring, checked from outside", lab.molecule("join", "converge")),
        _on_lab("story", "PostgreSQL behind Traefik moves, survives its host, is restored and rolled back", "tests/integration/story"),
        _on_lab("contract", "contract tests on real Cassandra and Docker", "tests/contract", marker="lab"),
    ),
)
# On slow cores, make test takes longer than CI allows. So CI begins with a third of the simulator, and the rest leads the slow parts.
FIRST_IN_CI = replace(TEST, name="make test IN_CI=1", background=tuple(_THIRDS[0] if part is _SIMULATOR else part for part in TEST.background))
LATER_IN_CI = Plan("the rest of make test", background=tuple(_slow(part, 8, "", "tests/simulation") for part in _THIRDS[1:]))
# The minutes of the parts are those of a machine on which FIRST_IN_CI takes so long.
TEST_MINUTES = 30
# No slow part covers these, because make test checks all that there is to check, or because they are tools for developers.
WITHOUT_SLOW_PART = (".", ".ci", ".config", "changelogs", "meta", "tests", "tests/gates", "tests/integration/story", "tests/page",
                     "tests/bench", "tests/chaos", "tests/demo", "tests/endure", "tests/mutants")
# The parts of a share can use one lab. A part that removes the fleet is the last of its share.
SHARES = (
    Plan("share 1", setup=(_LAB, _upgrade("upgrade-1.4", "91df784")), on_lab=(
        _scenario("failover", "a host is killed and returns", 3, "failover cluster/detector"),
        _slow(_on_lab("moves", "moves with crashes, full disks and slow links", "tests/integration/moves"), 14,
              "data data/old data/transfer lib/files moves moves/images moves/migration moves/migration/aborts moves/migration/data "
              "workloads workloads/tracking"),
    )),
    Plan("share 2", background=(_variants(1),), setup=(_LAB, _FLEET), on_lab=(
        _slow(_on_lab("modules", "modules, commands, secrets and signals", "tests/integration/modules"), 6,
              ". cli cluster/locks lib lib/observability rpc watcher watcher/status watcher/status/assets",
              "plugins/modules plugins/inventory plugins/doc_fragments tests/integration"),
        _slow(_on_lab("deploying", "new versions, replicas, restarts of Docker", "tests/integration/deploying"), 16,
              "cli cli/deploy deploy deploy/supervision engine engine/daemon jobs moves/replacement network/switch replicas replicas/local "
              "runner runner/reconcile watcher/compose"),
        _slow(_on_lab("network", "ports, the tunnel, shared networks and firewalls", "tests/integration/network"), 9,
              "network network/kernel network/mesh network/shared network/surroundings network/surroundings/firewall network/tunnel"),
    )),
    Plan("share 3", background=(_variants(2),), setup=(_LAB, _upgrade("upgrade-first", "f63470f")), on_lab=(
        _slow(_on_lab("failures", "hosts freeze, shut down and lose their power or their Docker", "tests/integration/failures"), 17,
              "cluster/detector cluster/hints cluster/leases data/standby failover failover/power failover/rehearsal guard runner"),
    )),
    Plan("share 4", setup=(_LAB, _upgrade("upgrade-1.10", "3316a51")), on_lab=(
        _slow(_on_lab("ring", "hosts reboot and are lost for good; the ring is lost", "tests/integration/ring"), 9,
              "cluster cluster/leases cluster/ring guard store", "roles/leave roles/maintenance examples tests/awx"),
    )),
    Plan("share 5", setup=(_LAB, _JOIN), on_lab=(
        _slow(_on_lab("git", "projects are deployed from a repository, under load and across a failover", "tests/integration/git/test_shop.py"), 16,
              "cli/delivery cli/deploy deploy watcher/compose watcher/destroy", "plugins/action plugins/plugin_utils"),
        _slow(_on_lab("git-sources", "builds, archives, logins and replicas in the playbook deploy", "tests/integration/git/test_deploy_playbook.py"), 8,
              "cli/delivery watcher/compose", "plugins/action plugins/plugin_utils"),
        _slow(_on_lab("trials", "updates are tried on a copy; staging copies; the restore of a part", "tests/integration/trials"), 14,
              "cli/deploy deploy/trial runner/restore"),
        _scenario("drain", "a host is drained and used again", 3, "moves/drain", "roles/leave"),
    )),
    # galaxy-importer gives ansible-lint 180 s, which is too little at idle priority.
    Plan("share 6", early=(_slow(Part("importer", "galaxy-importer", importer.run), 2, "", "meta plugins/doc_fragments"),), setup=(_LAB,), on_lab=(
        _slow(_on_lab("notify", "mail and HTTP servers hear of a killed host, a lost quorum and a failing copy", "tests/notify"), 10,
              "lib/problems watcher/notify"),
        _slow(_on_lab("history", "restores, rollbacks and the loss of all hosts, with restic and S3", "tests/history"), 22,
              "data/history deploy/supervision operations rpc runner/restore"),
    )),
    Plan("share 7", setup=(_LAB_DISKS, _FLEET), on_lab=(
        _slow(_on_lab("proxies", "the examples for HTTPS; the virtual address in a cloud", "tests/integration/proxies"), 12,
              "network/address network/shared network/switch", "examples"),
        _slow(_on_lab("uninstall", "an upgrade to a newer version, and uninstalling", "tests/life/test_0_joining_again.py",
                      "tests/life/test_1_newer_version.py", "tests/life/test_2_uninstall.py"), 14, "host_state", "roles/uninstall roles/maintenance"),
    )),
    Plan("share 8", setup=(_LAB, _FLEET), on_lab=(
        _slow(_on_lab("servers", "ring nodes heal; drills; full disks, noexec and hardened SSH servers", "tests/integration/servers"), 15,
              "cluster/ring data/transfer failover/drill host_state", "roles/member"),
        _slow(_on_lab("formats", "fleets with tables of version 6 are upgraded", "tests/life/test_5_first_format.py"), 14, ". migrations store ringadmin"),
    )),
    Plan("share 9", setup=(_LAB_DISKS, _FLEET), on_lab=(
        _slow(_on_lab("streaming", "PostgreSQL's log and changed blocks survive power cuts; restores to a second", "tests/integration/streaming"), 20,
              "data/blocks data/standby data/wal data/wal/replay moves/migration/data runner/restore"),
    )),
    Plan("share 10", setup=(_LAB, _FLEET), on_lab=(
        _slow(_on_lab("five", "two more hosts join, fail, change their address and leave", "tests/five"), 25,
              "cluster/ring moves/exit ringadmin", "roles/leave roles/member"),
    )),
    Plan("share 11", setup=(_LAB, _FLEET), on_lab=(
        _slow(_on_lab("projects", "Compose projects move and fail over as a whole, or are refused", "tests/projects"), 25,
              "engine engine/devices runner runner/reconcile workloads"),
    )),
    Plan("share 12", background=(_variants(3),), setup=(_LAB,), on_lab=(
        _slow(_on_lab("tutorial", "the commands and files of the tutorial", "tests/life/test_6_tutorial.py"), 12, "cli", "docs"),
        _slow(_on_lab("quick-start", "the quick start of the README", "tests/life/test_3_quick_start.py"), 6, "", "inventories playbooks"),
    )),
    Plan("share 13", setup=(_LAB,), on_lab=(
        _slow(_on_lab("rotation", "the keys change under load; a stolen host's files open nothing", "tests/rotation"), 28,
              "rotation", "roles/rotate plugins/filter"),
        _slow(_on_lab("switch", "an upgrade under load fails, is killed at each step and loses a host", "tests/life/test_7_switch.py"), 20,
              "migrations host_state watcher", "roles/maintenance roles/member playbooks"),
    )),
    Plan("share 14", setup=(_LAB, _JOIN), on_lab=(
        _scenario("balance", "a container leaves an overloaded host", 3, "cluster/load cluster/scheduler moves/balance"),
        _scenario("rebalance", "a crowded host shares its load", 2, "cluster/scheduler moves/balance"),
        _slow(_on_lab("load", "anomalies of containers and hosts", "tests/integration/load"), 4, "cluster/load"),
        _scenario("exit", "a host leaves the fleet and joins again", 4, "moves/exit", "roles/leave"),
        _scenario("witness", "two hosts and a witness: each of them is lost", 5, "cluster/detector watcher"),
    )),
)
# In no share, because CI has no registry.
WITH_REGISTRY = Plan("with a registry", setup=(_LAB, _FLEET), on_lab=(
    _on_lab("originals", "nginx-proxy and Nginx Proxy Manager from Docker Hub", "tests/integration", marker="registry"),
))
PLANS = (TEST, *SHARES, WITH_REGISTRY)
IN_CI = (FIRST_IN_CI, LATER_IN_CI)
