# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""``python -m gates [--fast | --share [N] | --all | --list | PART ...]``: run tests and print a summary. Without arguments, those of make test."""

from __future__ import annotations

import argparse
import sys
import time
from collections.abc import Sequence

import yaml

from gates import lab, parts
from gates.part import LOGS, ROOT, Plan
from gates.running import Run, interrupt_on_sigterm

# The parts that create hosts.
_LABS = {"lab", "lab-disks"}


def summary(plan: Plan, run: Run, seconds: float) -> str:
    """One line per part, including parts that did not run."""
    lines = [f"{plan.name}: {seconds // 60:.0f} min {seconds % 60:.0f} s", f"{'part':<14}{'passed':>7}{'failed':>7}{'time':>8}"]
    for part in plan.parts:
        if part.name not in run.done:
            lines.append(f"{part.name:<14}{'-':>7}{'-':>7}{'-':>8}  not run")
            continue
        outcome, took_s = run.done[part.name]
        lines.append(f"{part.name:<14}{outcome.passed:>7}{outcome.failed:>7}{took_s:>7.0f}s  {outcome.detail or part.what}")
    return "\n".join(lines)


def turn(version: str) -> Plan:
    """The share of a version. Only its minor number counts, so the fix for a failed share runs that share again."""
    return parts.SHARES[(int(version.split(".")[1]) - parts.FIRST_TURN) % len(parts.SHARES)]


def of_parts(names: Sequence[str]) -> Plan:
    """A plan with these parts, each in the stage that it has in its own plan."""
    stages = {stage: tuple({part.name: part for plan in parts.PLANS for part in getattr(plan, stage) if part.name in names}.values())
              for stage in ("early", "background", "setup")}
    # The hosts come first, whichever plan has them.
    stages["setup"] = tuple(sorted(stages["setup"], key=lambda part: part.name not in _LABS))
    # In the order of the names, because a part may remove the fleet.
    on_lab = {part.name: part for plan in parts.PLANS for part in plan.on_lab}
    return Plan(" ".join(names), **stages, on_lab=tuple(on_lab[name] for name in dict.fromkeys(names) if name in on_lab))


def _chosen() -> Sequence[Plan]:
    """The plans that the command line asks for."""
    names = list(dict.fromkeys(part.name for plan in parts.PLANS for part in plan.parts))
    parser = argparse.ArgumentParser(prog="gates", description=__doc__)
    parser.add_argument("parts", nargs="*", metavar="PART", help=f"one of: {' '.join(names)}")
    parser.add_argument("--fast", action="store_true", help="run the parts of make fast")
    parser.add_argument("--share", type=int, nargs="?", const=0, choices=range(len(parts.SHARES) + 1), metavar="N",
                        help=f"run share 1 to {len(parts.SHARES)}; without a number, that of this minor version")
    parser.add_argument("--all", action="store_true", help="run make test and every share")
    parser.add_argument("--list", action="store_true", help="list the parts")
    options = parser.parse_args()
    unknown = sorted(set(options.parts) - set(names))
    if unknown:
        parser.error(f"unknown part: {' '.join(unknown)}. The parts are: {' '.join(names)}")
    if options.list:
        print("\n\n".join("\n".join([plan.name, *(f"  {part.name:<14}{part.what}" for part in plan.parts)]) for plan in parts.PLANS))
        parser.exit()
    if options.all:
        return [parts.TEST, *parts.SHARES, *[parts.WITH_REGISTRY] * lab.has_registry()]
    if options.share == 0:
        return [turn(yaml.safe_load((ROOT / "galaxy.yml").read_text(encoding="utf-8"))["version"])]
    if options.share:
        return [parts.SHARES[options.share - 1]]
    return [of_parts(options.parts) if options.parts else parts.FAST if options.fast else parts.TEST]


def main() -> int:
    """Run the chosen plans. Returns 0 only if all their parts have run and passed."""
    plans = _chosen()
    LOGS.mkdir(parents=True, exist_ok=True)
    interrupt_on_sigterm()
    runs, summaries = [Run() for _plan in plans], []
    for plan, run in zip(plans, runs, strict=True):
        begun = time.monotonic()
        # Even an idle fleet takes CPU time from the parts in the background.
        run.follow(plan, lab.down if _LABS & {part.name for part in plan.setup} else lambda: None)
        summaries.append(summary(plan, run, time.monotonic() - begun))
    print("", *summaries, sep="\n\n", end="\n\n")
    ran = {part.name for plan in plans for part in plan.parts}
    others = [plan.name for plan in parts.PLANS if not ran >= {part.name for part in plan.parts}]
    if others:
        print(f"not in this run: {', '.join(others)} (see make parts)")
    outcomes = [outcome for run in runs for outcome, _seconds in run.done.values()]
    # Print the failures last: a long log is read from its end.
    for name in [name for outcome in outcomes for name in outcome.names]:
        print(f"did not pass: {name}")
    failed = sum(outcome.failed for outcome in outcomes)
    print(f"{sum(outcome.passed for outcome in outcomes)} passed, {failed} failed")
    return 0 if failed == 0 and len(outcomes) == sum(len(plan.parts) for plan in plans) else 1


if __name__ == "__main__":
    sys.exit(main())
