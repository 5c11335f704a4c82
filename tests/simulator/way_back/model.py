# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which images, files and rows ran when, and what the manual promises about them. It imports nothing of the product.

Rows are a number, which is new with each write. Where the manual leaves room, the model allows each outcome.
"""

from __future__ import annotations

from dataclasses import dataclass, field
from datetime import UTC, datetime

SERVICES = ("db", "web")
PERIOD_S, HOUR_S, DAY_S = 20, 3600, 86400
KEPT_S = 14 * DAY_S
# Until the fleet must have seen that a version is healthy, and that a file was edited.
HEALTHY_S, EDIT_S = 12, 125
MISSPELT = "18 montly"
_HOUR, _DAY, _WEEK, _MONTH = "%F %Hh", "%F", "%G week %V", "%Y-%m"
# {value of the label ringfleet.history: {period: how many of them keep a point}}
RULES = {"": {_HOUR: 24, _DAY: 7, _WEEK: 4}, "1 hourly": {_HOUR: 1}, "2 daily": {_DAY: 2}, "18 monthly": {_MONTH: 18}, MISSPELT: {_HOUR: 1000}}


@dataclass(frozen=True)
class Service:
    """``build``: the tag of its image, and after a blank what tells builds of one tag apart. ``name``: after ``docker rename``."""

    build: str
    rule: str = ""
    name: str = ""

    @property
    def tag(self) -> str:
        """As in the Compose file."""
        return self.build.split()[0]

    @property
    def is_broken(self) -> bool:
        """Whether it fails its health check."""
        return "broken" in self.build


@dataclass(frozen=True)
class Version:
    """``conf`` and ``compose``: the texts of a mounted file and of the Compose file."""

    db: Service
    web: Service
    conf: str
    compose: str

    @property
    def is_broken(self) -> bool:
        """Whether it can never become healthy."""
        return self.db.is_broken or self.web.is_broken

    def __repr__(self) -> str:
        return f"<{', '.join(filter(None, (self.db.build, self.db.rule, self.web.build, self.web.name, self.conf, self.compose)))}>"


@dataclass(frozen=True)
class State:
    """``rows``: 0 without data."""

    version: Version
    rows: int


@dataclass(eq=False)
class Run:
    """The time in which one version was deployed."""

    version: Version
    # All rows that it has had, in their order, and the last of them that had a copy when it ended.
    rows: list[int] = field(default_factory=list)
    last_copy: int = 0
    # How much longer it must run until the fleet surely knows its health.
    unseen_s: int = HEALTHY_S
    # Only a file was edited, and no container has started since.
    is_edit: bool = False
    # It has expired or is on an abandoned branch, so a rollback may pass over it.
    may_be_gone: bool = False
    # It was stopped in the second of its deployment. Without a record of its health, it counts as healthy.
    lacks_health: bool = False

    @property
    def is_sure(self) -> bool:
        """Whether a rollback must not pass over it."""
        return self.unseen_s <= 0 and not self.version.is_broken and not self.may_be_gone


@dataclass(frozen=True)
class Moment:
    """One tick. ``number`` gives the true order, whatever the clocks show."""

    number: int
    state: State
    run: Run
    branch: int
    # The versions that the fleet may still take for the present one, because an edit is less than a minute old.
    unedited: tuple[Version, ...]


class Model:
    """The past of one application."""

    def __init__(self, version: Version) -> None:
        self.runs = [Run(version)]
        self.rows = self.branch = self.ticks = 0
        # {the second on the clock of its host: what it had then}. During a restore, that is either of two.
        self.moments: dict[int, list[Moment]] = {}
        # {rows that a point must have: why}
        self.promised: dict[int, str] = {}
        # The last restore of data: the tick of its end, and its point.
        self.restored = (0, "")
        # The rules of retention that have not ended.
        self.rules = {version.db.rule}
        self._unedited: dict[Version, int] = {}

    @property
    def run(self) -> Run:
        """The present one."""
        return self.runs[-1]

    @property
    def state(self) -> State:
        """What it must have now."""
        return State(self.run.version, self.rows)

    def note(self, wall_ms: int) -> None:
        """It has the present State at a time."""
        self.ticks += 1
        unedited = tuple(version for version, until in self._unedited.items() if self.run.is_edit and self.ticks < until)
        self.moments.setdefault(wall_ms // 1000, []).append(Moment(self.ticks, self.state, self.run, self.branch, unedited))

    def has_rows(self, rows: int) -> None:
        """It has written them, or was given them."""
        self.rows = rows
        # Until its containers start with an edited file, the data is still that of the former version.
        for run in self.runs[-2 if self.run.is_edit else -1:]:
            run.rows.append(rows)

    def promise(self, rows: int, why: str) -> None:
        """A point must have these rows for 14 days."""
        if rows:
            self.promised[rows] = why

    def deploy(self, version: Version, copied: int, is_edit: bool = False) -> None:
        """A person deploys a version. :param copied: the rows of the last standby copy."""
        if version.db.rule not in ("", MISSPELT, self.run.version.db.rule):
            self.rules.clear()
        self._unedited = {**self._unedited, self.run.version: self.ticks + EDIT_S} if is_edit else {}
        if self.run.is_edit:
            # Edits are one version with the edit, restart or deployment that follows.
            self.runs.pop()
            copied = self.run.last_copy if is_edit else copied
        if not is_edit and not self._may_complete(version):
            self.promise(copied, "the last copy before a deployment")
        self.begin(Run(version, unseen_s=HEALTHY_S + EDIT_S * is_edit, is_edit=is_edit), copied)

    def _may_complete(self, version: Version) -> bool:
        """Services that are replaced one after the other before all are healthy are one deployment."""
        present = self.run.version
        is_twice = any(getattr(run.version, name) != getattr(present, name) != getattr(version, name) for run in self.runs[-2:-1] for name in SERVICES)
        return not (self.run.is_sure or is_twice)

    def begin(self, run: Run, copied: int) -> None:
        """The present version ends."""
        # Its first rows may have been copied under the version before.
        self.run.last_copy = copied if copied in self.run.rows[1:] else 0
        self.run.is_edit = False
        self.runs.append(run)
        run.rows.append(self.rows)
        self.rules = self.rules - {MISSPELT} | {run.version.db.rule}

    def former_runs(self) -> list[Run]:
        """Those that may be the last healthy version before the present one, newest first."""
        found = []
        for run in reversed(self.runs[:-1]):
            if not run.version.is_broken:
                found.append(run)
                if run.is_sure and run.version != self.run.version:
                    break
        return found

    def abandon_after(self, run: Run) -> None:
        """It goes on from a point of another branch."""
        first = self.runs.index(run) if run in self.runs else 0
        for each in self.runs[first:]:
            each.may_be_gone, each.last_copy = True, 0

    def expire(self) -> None:
        """14 days pass. Versions stay back to the last healthy one before the present one."""
        self.promised.clear()
        stays = (self.run, *self.former_runs()[:1])
        for run in self.runs:
            run.may_be_gone, run.last_copy = run.may_be_gone or run not in stays, 0

    def lost_periods(self, before: list[int], now: list[int]) -> list[str]:
        """The hours, days, weeks and months that have lost their last point against a rule. The arguments are times of points."""
        def periods(times: list[int], form: str) -> set[str]:
            return {datetime.fromtimestamp(each / 1000, UTC).strftime(form) for each in times}

        return [period for rule in sorted(self.rules) for form, count in RULES[rule].items()
                for period in sorted(periods(before + now, form))[-count:] if period not in periods(now, form)]
