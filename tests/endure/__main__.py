# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""``python -m endure`` disturbs five databases on the lab at random while they are written to, and looks for every acknowledged row."""

from __future__ import annotations

import argparse
import os
import random
import sys
import time

from integration.fleet import Fleet, join
from lab import databases, engine, hosts

from endure.actions import ACTIONS
from endure.database import KINDS, Database, Lost


def disturb(fleet: Fleet, seed: int, seconds: float, kinds: list[str]) -> None:
    """Run random actions, and compare all rows after each one. :raises Lost: with what is gone."""
    chance, began = random.Random(seed), time.monotonic()
    found = [Database(fleet, kind, int(time.time())) for kind in kinds]
    for each in found:
        each.create(fleet[1])
        each.start_writing()
    # The applications of which a copy of changed blocks was seen.
    followed = set()
    try:
        while time.monotonic() - began < seconds:
            (action,) = chance.choices(list(ACTIONS), list(ACTIONS.values()))
            print(f"{time.monotonic() - began:5.0f} s  {action(fleet, found, chance)}", flush=True)
            for each in found:
                each.check()
            followed.update(each["name"] for each in fleet[1].call("standby.info")["copies"] if each["way"] == "changed blocks")
    finally:
        for each in found:
            each.stop()
    for each in found:
        each.check()
        print(f"{each.name}: all {len(each.acked)} acknowledged rows are there{'; copied by changed blocks' * (each.name in followed)}", flush=True)
    # The files of the others are small.
    assert followed or not {"postgres", "mariadb"} & set(kinds), "no copy has used the tracker"


def main() -> int:
    """Returns 0 if no row is gone."""
    parser = argparse.ArgumentParser(prog="endure", description=__doc__)
    parser.add_argument("--minutes", type=float, default=30)
    parser.add_argument("--seed", type=int, default=int(time.time()))
    parser.add_argument("--kinds", nargs="*", choices=KINDS, default=list(KINDS))
    options = parser.parse_args()
    print(f"endure: seed {options.seed}", flush=True)
    engine.ensure()
    image = databases.ensure()
    # Only such hosts follow the writes to large files.
    os.environ.setdefault("LAB_DISKS", "1")
    for fleet in join(hosts.existing() or hosts.up(3)):
        fleet.each(lambda host: hosts.load(host.name, image))
        try:
            disturb(fleet, options.seed, options.minutes * 60, options.kinds)
        except (Lost, AssertionError) as error:
            print(f"FAILED with seed {options.seed}: {error}\n{fleet[1].sh('ringfleet', 'status', check=False)}", flush=True)
            return 1
    return 0


if __name__ == "__main__":
    sys.exit(main())
