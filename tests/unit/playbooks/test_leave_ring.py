# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""When a ring node leaves, copies are removed one at a time with repairs in between, so that a majority always has every acknowledged write."""

from __future__ import annotations

import pathlib

import pytest
from simulator.cassandra_ring import address
from simulator.ring_node_play import Play, repaired


class Leaving(Play):
    """A ring whose last host leaves."""

    def __init__(self, folder: pathlib.Path, size: int, dead: bool, **ring: object) -> None:
        super().__init__(folder, size, dead=(f"h{size}",) if dead else (), **ring)
        self.dead = dead

    def leave(self, speaker: str = "h1") -> tuple[int, str]:
        """Remove the last host. Returns (exit status, output)."""
        last = self.hosts[-1]
        return self(speaker, "remove_node", member_leaving=address(last), member_leaving_host=last, member_leaving_dead=self.dead)


EVERYTHING = repaired(["h1"], True)
EACH = repaired(["h1", "h2", "h3", "h4"], False)


@pytest.mark.parametrize(("size", "dead", "copies", "seen"), [
    pytest.param(2, False, 2, [*EVERYTHING, "1 copies", "h2: decommission"], marks=pytest.mark.extended),
    (3, False, 3, ["2 copies", "h3: decommission", *EVERYTHING]),
    pytest.param(4, True, 3, ["h1: removenode id-10.0.0.4", *EVERYTHING], marks=pytest.mark.extended),
    pytest.param(5, False, 5, ["4 copies", "h5: decommission", *EVERYTHING, "3 copies", *EACH], marks=pytest.mark.extended),
    pytest.param(5, True, 5, ["4 copies", "h1: removenode id-10.0.0.5", *EVERYTHING, "3 copies", *EACH], marks=pytest.mark.extended),
])
def test_a_majority_has_every_acknowledged_write(tmp_path: pathlib.Path, size: int, dead: bool, copies: int, seen: list[str]) -> None:
    # After a reduction from 3 copies to 2, a write may exist on only one of them.
    leaving = Leaving(tmp_path, size, dead, copies=copies, **({"has": 1} if size == 2 else {}))
    code, output = leaving.leave()
    assert code == 0, output
    assert leaving.seen() == seen
    assert (leaving.ring().state["missed"] and not dead, leaving.ring().is_settled()) == (False, True)


# Interrupted during the repair, and after the removal of the dead node.
@pytest.mark.extended
@pytest.mark.parametrize(("size", "dead", "copies", "cut"), [(5, False, 5, 6), (4, True, 3, 3)])
def test_another_host_completes_the_repair_of_an_interrupted_run(tmp_path: pathlib.Path, size: int, dead: bool, copies: int, cut: int) -> None:
    leaving = Leaving(tmp_path, size, dead, copies=copies)
    leaving.cut(cut)
    code, output = leaving.leave()
    assert (code, leaving.ring().is_settled()) == (2, False), output
    before = leaving.seen()
    code, output = leaving.leave("h2")
    assert code == 0, output
    done = leaving.seen()[len(before):]
    assert [each for each in done if each.startswith("h2")][:3] == repaired(["h2"], True)
    assert (leaving.ring().state["missed"] and not dead, leaving.ring().is_settled(), leaving.ring().copies()) == (False, True, 3)
    done = leaving.ring().state
    code, output = leaving.leave("h3")
    assert (code, "changed=0" in output, leaving.ring().state) == (0, True, done), output
