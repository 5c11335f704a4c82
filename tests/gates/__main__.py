# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""``python -m gates [OPTION | PART ...]``: run tests and print a summary. Without arguments, those of make test."""

from __future__ import annotations

import argparse
import sys
import time
from collections.abc import Sequence

from gates import changes, choice, failures, lab, parts
from gates.part import LOGS, ROOT, Outcome, Plan
from gates.running import Run, interrupt_on_sigterm

# The parts that create hosts.
_LABS = {"lab", "lab-disks"}
# CI has 90 minutes. The rest is for estimates that are too low.
CI_MINUTES = 78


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


def for_changes(spent: float | None) -> tuple[list[Plan], list[str]]:
    """(plans with the slow parts that are due, the names of those that are due and do not fit).

    :param spent: the minutes that CI has needed for make test, which also show how slow the machine is. None: there is no limit.
    """
    changed, slow = changes.since_last_release(ROOT), choice.slow_parts(parts.SHARES)
    failed = failures.names() | changed.retest
    shares = (parts.LATER_IN_CI, *parts.SHARES)
    owed = [part for part in parts.LATER_IN_CI.parts if spent is not None or part.name in failed]
    ordered = sorted([*owed, *choice.in_order(slow, changed.lines, failed, changed.releases)], key=lambda part: part.name not in failed)
    due = [part for part in ordered if part in owed or part.name in failed or choice.covered(part) & changed.lines.keys()]
    print(f"changed since {changed.since}, or failed before: {' '.join(part.name for part in due) or 'no slow part'}")
    if spent is None:
        plans = choice.plans_for(due, shares)
    else:
        plans = choice.fitting(ordered, shares, (CI_MINUTES - spent) / max(1, spent / parts.TEST_MINUTES))
    chosen = [part for plan in plans for part in plan.parts if part.covers]
    print(f"chosen: {' '.join(part.name for part in chosen) or 'none'}", flush=True)
    return plans, [part.name for part in due if part not in chosen]


def of_parts(names: Sequence[str]) -> Plan:
    """A plan with these parts, each in the stage that it has in its own plan."""
    stages = {stage: tuple({part.name: part for plan in (*parts.PLANS, *parts.IN_CI) for part in getattr(plan, stage) if part.name in names}.values())
              for stage in ("early", "background", "setup")}
    # The hosts come first, whichever plan has them.
    stages["setup"] = tuple(sorted(stages["setup"], key=lambda part: part.name not in _LABS))
    # In the order of the names, because a part may remove the fleet.
    on_lab = {part.name: part for plan in parts.PLANS for part in plan.on_lab}
    return Plan(" ".join(names), **stages, on_lab=tuple(on_lab[name] for name in dict.fromkeys(names) if name in on_lab))


def _options() -> argparse.Namespace:
    names = list(dict.fromkeys(part.name for plan in (*parts.PLANS, *parts.IN_CI) for part in plan.parts))
    parser = argparse.ArgumentParser(prog="gates", description=__doc__)
    parser.add_argument("parts", nargs="*", metavar="PART", help=f"one of: {' '.join(names)}")
    parser.add_argument("--fast", action="store_true", help="run the parts of make fast")
    parser.add_argument("--in-ci", action="store_true", help="run make test without the parts that --spent takes up")
    parser.add_argument("--changed", action="store_true", help="run the slow parts that the changes since the last release touch")
    parser.add_argument("--spent", type=float, metavar="MINUTES", help="with --changed: fill the time that CI has left after so many minutes")
    parser.add_argument("--share", type=int, choices=range(1, len(parts.SHARES) + 1), metavar="N", help=f"run share 1 to {len(parts.SHARES)}")
    parser.add_argument("--all", action="store_true", help="run make test and every share")
    parser.add_argument("--list", action="store_true", help="list the parts")
    options = parser.parse_args()
    unknown = sorted(set(options.parts) - set(names))
    if unknown:
        parser.error(f"unknown part: {' '.join(unknown)}. The parts are: {' '.join(names)}")
    if options.list:
        print("\n\n".join("\n".join([plan.name, *(f"  {part.name:<14}{part.what}" for part in plan.parts)]) for plan in parts.PLANS))
        parser.exit()
    return options


def _named(options: argparse.Namespace) -> Sequence[Plan]:
    if options.all:
        return [parts.TEST, *parts.SHARES, *[parts.WITH_REGISTRY] * lab.has_registry()]
    if options.in_ci:
        return [parts.FIRST_IN_CI]
    if options.share:
        return [parts.SHARES[options.share - 1]]
    return [of_parts(options.parts) if options.parts else parts.FAST if options.fast else parts.TEST]


def main() -> int:
    """Run the chosen plans. Returns 0 only if all their parts have run and passed, and no part that has failed before was left out."""
    options = _options()
    plans, left_out = for_changes(options.spent) if options.changed else (_named(options), [])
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
    if left_out:
        print(f"due, but left out for lack of time: {' '.join(left_out)} (make test and make test-changed run them too)")
    outcomes = [outcome for run in runs for outcome, _seconds in run.done.values()]
    for name in sorted(failures.names().intersection(left_out)):
        outcomes.append(Outcome(0, 1, names=(f"{name}, which has failed before and was left out",)))
    # Print the failures last: a long log is read from its end.
    for name in [name for outcome in outcomes for name in outcome.names]:
        print(f"did not pass: {name}")
    if again := failures.names() & ran:
        print(f"If the next run is on another machine, end a commit message with: Retest: {' '.join(sorted(again))}")
    failed = sum(outcome.failed for outcome in outcomes)
    print(f"{sum(outcome.passed for outcome in outcomes)} passed, {failed} failed")
    return 0 if failed == 0 and len(outcomes) == sum(len(plan.parts) for plan in plans) else 1


if __name__ == "__main__":
    sys.exit(main())
