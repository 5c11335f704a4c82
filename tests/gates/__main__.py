# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""``python -m gates [--cheap | --extended | --list | PART ...]``: run the parts of the test suite and print a summary."""

from __future__ import annotations

import argparse
import math
import sys
import time
from collections.abc import Sequence

from gates import lab, parts
from gates.part import LOGS, Outcome, Part
from gates.running import Run, interrupt_on_sigterm


def table(chosen: list[Part], done: dict[str, tuple[Outcome, float]]) -> str:
    """The summary: one line per part, including parts that did not run."""
    lines = [f"{'part':<13}{'passed':>7}{'failed':>7}{'time':>8}  "]
    for part in chosen:
        if part.name not in done:
            lines.append(f"{part.name:<13}{'-':>7}{'-':>7}{'-':>8}  not run")
            continue
        outcome, seconds = done[part.name]
        lines.append(f"{part.name:<13}{outcome.passed:>7}{outcome.failed:>7}{seconds:>7.0f}s  {outcome.detail or part.what}")
    return "\n".join(lines)


def main() -> int:
    """Run the selected parts. Returns 0 only if all of them passed, apart from those for which ``--minutes`` left no time."""
    names = [part.name for part in parts.PARTS]
    parser = argparse.ArgumentParser(prog="gates", description=__doc__)
    parser.add_argument("parts", nargs="*", metavar="PART", help=f"one of: {' '.join(names)}")
    parser.add_argument("--extended", action="store_true", help="run the parts of make test-extended instead of those of make test")
    parser.add_argument("--minutes", type=float, default=math.inf, help="start no further part on the lab after this time")
    parser.add_argument("--cheap", action="store_true", help="run only the parts that need no lab")
    parser.add_argument("--list", action="store_true", help="list the parts")
    options = parser.parse_args()
    unknown = sorted(set(options.parts) - set(names))
    if unknown:
        parser.error(f"unknown part: {' '.join(unknown)}. The parts are: {' '.join(names)}")

    usual = parts.EARLY + parts.BACKGROUND + parts.LAB_SETUP + parts.ON_LAB
    extended = parts.EXTENDED_BACKGROUND + parts.LAB_SETUP[:1] + parts.EXTENDED_ON_LAB
    wanted = options.parts or [part.name for part in (parts.PARTS if options.list else extended if options.extended else usual)]

    def selected(group: tuple[Part, ...]) -> list[Part]:
        return [part for part in group if part.name in wanted]

    early, background = selected(parts.EARLY), selected(parts.BACKGROUND + parts.EXTENDED_BACKGROUND)
    # The parts that remove the hosts or their fleet come last.
    on_lab = sorted(selected(parts.ON_LAB + parts.EXTENDED_ON_LAB + parts.ON_DEMAND), key=lambda part: part.name in parts.LAST)
    lab_setup, on_lab = ([], []) if options.cheap else (selected(parts.LAB_SETUP), on_lab)
    chosen = early + background + lab_setup + on_lab
    if options.list:
        print("\n".join(f"{part.name:<13}{part.what}" for part in chosen))
        return 0

    LOGS.mkdir(parents=True, exist_ok=True)
    interrupt_on_sigterm()
    run, deadline = Run(), time.monotonic() + options.minutes * 60
    late: Sequence[Part] = ()
    try:
        if run.until_failure(early):
            if lab_setup or on_lab:
                with run.in_background(background):
                    if run.until_failure(lab_setup):
                        late = run.run_all(on_lab, deadline)
            else:
                run.run_all(background)
    finally:
        if "lab" in run.done:
            lab.down()
    print(f"\n{table(chosen, run.done)}\n")
    if late:
        print(f"no time was left for: {' '.join(part.name for part in late)}")
    # Print the failures last: a long log is read from its end.
    for name in [name for outcome, _seconds in run.done.values() for name in outcome.names]:
        print(f"did not pass: {name}")
    passed = sum(outcome.passed for outcome, _seconds in run.done.values())
    failed = sum(outcome.failed for outcome, _seconds in run.done.values())
    print(f"{passed} passed, {failed} failed")
    return 0 if run.done and failed == 0 and len(run.done) + len(late) == len(chosen) else 1


if __name__ == "__main__":
    sys.exit(main())
