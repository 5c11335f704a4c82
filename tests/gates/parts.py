# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""All parts of ``make test``, in groups. running.py runs them."""

from __future__ import annotations

import os

from gates import importer, lab, lint, newer_files, sanity
from gates.part import IDLE_MINUTES, Part
from gates.tests import pytest

# Worker processes for tests that share no state, lab or fixed port.
CORES = os.cpu_count() or 1
_USUAL, _EXTENDED = "not extended and not on_demand", "extended and not on_demand"

# Take seconds each. The first failure ends the run.
EARLY = (
    Part("gates", "rules of this repository", pytest("tests/gates")),
    Part("lint", "yamllint, ansible-lint (production)", lint.ansible),
    Part("python", "ruff, mypy and flake8 on new files", newer_files.run),
    Part("shell", "shellcheck", lint.shell),
    Part("changelog", "changelog fragments", lint.changelog),
)
# Take minutes of CPU time but need no lab. They run while the lab parts wait. Those with several workers come last, when more cores are free.
BACKGROUND = (
    Part("sanity", "ansible-test sanity", sanity.run),
    Part("units", "single files and roles", pytest("tests/unit", "tests/lab", marker=_USUAL, minutes=IDLE_MINUTES, workers=CORES)),
    Part("simulator", "simulated fleets; contract tests on the fakes",
         pytest("tests/simulation", "tests/contract", marker=f"not lab and {_USUAL}", minutes=IDLE_MINUTES, workers=CORES)),
)
# All later parts on the lab need these two. Without the second, the first of them joins the hosts.
LAB_SETUP = (
    Part("lab", "create three hosts", lab.up),
    Part("join", "bare hosts join; joining again changes nothing", lab.molecule("join", "converge", "idempotence")),
)
ON_LAB = (
    Part("failover", "a host is killed and returns", lab.molecule("failover", "converge")),
    Part("contract", "contract tests on real Cassandra and Docker", pytest("tests/contract", marker="lab")),
    Part("projects", "some Compose projects move as a whole, others are refused with a reason",
         pytest("tests/projects", marker="not on_demand", minutes=30)),
    Part("integration", "modules, data, ports, proxies and replicas", pytest("tests/integration", marker=_USUAL, minutes=40)),
    Part("life", "fleets of both released versions are upgraded", pytest("tests/life", marker=_USUAL, minutes=30)),
)
# "make test-extended", which CI runs after "make test".
EXTENDED_BACKGROUND = (
    Part("importer", "galaxy-importer", importer.run),
    Part("histories", "more seeds, crashes and roles; broken rules are found",
         pytest("tests/unit", "tests/simulation", marker=_EXTENDED, minutes=IDLE_MINUTES, workers=CORES)),
)
EXTENDED_ON_LAB = (
    Part("drain", "a host is drained and used again", lab.molecule("drain", "converge")),
    Part("balance", "a container leaves an overloaded host", lab.molecule("balance", "converge")),
    Part("rebalance", "a crowded host shares its load", lab.molecule("rebalance", "converge")),
    Part("exit", "a host leaves the fleet and joins again", lab.molecule("exit", "converge")),
    Part("witness", "two hosts and a witness: each of them is lost", lab.molecule("witness", "converge")),
    Part("faults", "hosts freeze, shut down and are lost for good; firewalls, slow links", pytest("tests/integration", marker=_EXTENDED, minutes=40)),
    Part("uninstall", "upgrade to a newer version, uninstall, the quick start", pytest("tests/life", marker=_EXTENDED, minutes=30)),
)
# Takes too long for every change. Runs only if it is named.
ON_DEMAND = (
    Part("rings", "simulated rings of up to five nodes grow and shrink; more simulated moves",
         pytest("tests/unit", "tests/simulation", marker="on_demand", minutes=30, workers=CORES)),
    Part("formats", "three hosts with tables of version 6 are upgraded", pytest("tests/life", marker="on_demand", minutes=30)),
    Part("data", "all Compose projects, with databases; a host with data is lost; more crashes; reboot, AWX, a fourth host",
         pytest("tests/projects", "tests/integration", marker="on_demand", minutes=70)),
)
LAST = ("life", "uninstall", "formats")
PARTS = EARLY + BACKGROUND + EXTENDED_BACKGROUND + LAB_SETUP + ON_LAB + EXTENDED_ON_LAB + ON_DEMAND
