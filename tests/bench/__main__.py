# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""``python -m bench [NAME ...]``: run these benchmarks, or all of them. ``--help`` lists them. *wal* creates a lab of its own."""

from __future__ import annotations

import argparse
import os
import sys
import time
import traceback
from collections.abc import Callable
from contextlib import nullcontext
from dataclasses import dataclass

from lab import hosts as lab_hosts

from bench import (
    ambassadors, archive, balance, commands, copies, corpus, decide, deploy, downtime, drain, failover, fencing, fleet, freezes, git, growth,
    history, large, move, proxy, release, replicas, sampling, scale, score, through, trial, wal, watcher,
)


@dataclass(frozen=True)
class Benchmark:
    """``run`` returns the lines to print. If ``needs_hosts`` is set, it takes the names of the lab's hosts."""

    run: Callable[..., list[str]]
    needs_hosts: bool


BENCHMARKS = {
    "score": Benchmark(score.run, needs_hosts=False),
    "balance": Benchmark(balance.run, needs_hosts=False),
    "scale": Benchmark(scale.run, needs_hosts=False),
    "corpus": Benchmark(corpus.run, needs_hosts=False),
    "sampling": Benchmark(sampling.run, needs_hosts=True),
    "watcher": Benchmark(watcher.run, needs_hosts=True),
    "move": Benchmark(move.run, needs_hosts=True),
    "downtime": Benchmark(downtime.run, needs_hosts=True),
    "restore": Benchmark(history.downtimes, needs_hosts=True),
    "lost-writes": Benchmark(history.lost_writes, needs_hosts=True),
    "archive": Benchmark(archive.memory, needs_hosts=False),
    "history": Benchmark(history.listing, needs_hosts=False),
    "growth": Benchmark(growth.run, needs_hosts=False),
    "decide": Benchmark(decide.run, needs_hosts=True),
    "failover": Benchmark(failover.run, needs_hosts=True),
    "drain": Benchmark(drain.run, needs_hosts=True),
    "proxy": Benchmark(proxy.run, needs_hosts=True),
    "replicas": Benchmark(replicas.run, needs_hosts=True),
    "deploy": Benchmark(deploy.run, needs_hosts=True),
    "git": Benchmark(git.run, needs_hosts=True),
    "trial": Benchmark(trial.run, needs_hosts=True),
    "commands": Benchmark(commands.run, needs_hosts=True),
    "through": Benchmark(through.run, needs_hosts=True),
    "ambassadors": Benchmark(ambassadors.run, needs_hosts=True),
    "freezes": Benchmark(freezes.run, needs_hosts=True),
    "fencing": Benchmark(fencing.run, needs_hosts=True),
    "copies": Benchmark(copies.run, needs_hosts=False),
    "large": Benchmark(large.run, needs_hosts=False),
    "wal": Benchmark(wal.run, needs_hosts=False),
}


def main() -> int:
    """Run the benchmarks and print their results. Starts the lab if one needs it. Returns 1 if a measurement failed."""
    parser = argparse.ArgumentParser(prog="bench", description=__doc__)
    parser.add_argument("names", nargs="*", choices=[*BENCHMARKS, []], metavar="NAME", help=", ".join(BENCHMARKS))
    parser.add_argument("--release", metavar="COMMIT", help="measure this version instead, on a new lab")
    arguments = parser.parse_args()
    # Otherwise some hosts report the cores and memory of the whole machine, and get all applications of a drain.
    os.environ.setdefault("LAB_CGROUP", "machine")
    with release.installed(arguments.release) if arguments.release else nullcontext():
        return _run({name: BENCHMARKS[name] for name in arguments.names or BENCHMARKS})


def _run(chosen: dict[str, Benchmark]) -> int:
    hosts: list[str] = []
    failed = []
    for name, each in chosen.items():
        print(f"\n{name}", flush=True)
        began = time.monotonic()
        try:
            if each.needs_hosts:
                hosts = hosts if hosts and lab_hosts.existing() else fleet.join()
                fleet.wait_for_rest(hosts)
            lines = each.run(hosts) if each.needs_hosts else each.run()
            print("\n".join(f"  {line}" for line in lines), flush=True)
        except Exception:
            # The others take hours, so they go on after any error.
            traceback.print_exc()
            failed.append(name)
        print(f"  ({time.monotonic() - began:.0f} s)", flush=True)
    if failed:
        print(f"bench: failed: {' '.join(failed)}", file=sys.stderr)
    return 1 if failed else 0


if __name__ == "__main__":
    sys.exit(main())
