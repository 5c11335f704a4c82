# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The complete copies of the data of each workload on other hosts. The table ``fleet`` has one value for each workload with such copies."""
from __future__ import annotations

from dataclasses import dataclass, field, replace

from ..engine.failover_label import MANUAL, mode_in_force
from ..engine.labels import standby_max_age_s, standby_s
from ..from_dict import FromDict
from ..lib.timestamps import time_of
from ..model import FleetRow
from ..names import WITNESS
from ..store.retry import tried
from ..store.values import change_value, value_at, value_in
from .host_states import DOWN, LEFT
from .record import may_have_migrated
from .streams import Stream

_KEY = 'copies of '
# StandbyCopies.max_age_s after "ringfleet use-copy", with which every copy counts.
ANY_AGE_S = 100 * 365 * 86400
# StandbyCopy.way. The last replaces any other when the copy's source has missed a write.
SNAPSHOT, BLOCKS, FILES, DOUBTED = 'snapshot', 'changed blocks', 'whole files', 'in doubt'


@dataclass(frozen=True)
class StandbyCopy(FromDict):
    """A complete copy on one host.

    ``number``: newer copies have higher numbers. ``slot``: 0 or 1, the folder with the copy. ``instance`` and ``spec_hash``: of the workload when it was
    copied, at the wall-clock millisecond ``taken_at`` of its host. ``size``: bytes. ``pause_ms``: how long the workload was paused for it. ``lineage``:
    the identity of the data, '' if an older version made the copy. ``seals``: its history. ``generation``: its number, or 0 (data/entries.py).
    ``is_superseded``: a person has accepted other data since. ``is_changed``: somebody has changed the copy itself. ``revision``: that of the WorkloadRow.
    ``is_asked``: a person wants it to become a restore point. ``kept_for``: Point.why if it becomes one as the last copy before a change.
    ``host_names``: {container: the default host name with which it wrote this data}. ``idle``: the containers that stay stopped when it is restored,
    None if an older version made the copy.
    """
    number: int = 0
    slot: int = 0
    instance: str = ''
    spec_hash: str = ''
    taken_at: int = 0
    size: int = 0
    pause_ms: int = 0
    lineage: str = ''
    seals: tuple = ()
    is_superseded: bool = False
    is_changed: bool = False
    revision: int = 0
    kept_for: str = ''
    generation: int = 0
    is_asked: bool = False
    host_names: dict = field(default_factory=dict)
    # As data.history.points.Point.position.
    position: dict = field(default_factory=dict)
    idle: tuple | None = None
    # The Streams that continue it, one for each database.
    streams: tuple = ()
    # {container: the wall-clock millisecond up to which the copy has its writes} of programs that save seldom (data/standby/redis.py).
    saved_at: dict = field(default_factory=dict)
    # The containers that could write to the data through a mount such as /, and were not paused.
    agents: tuple = ()
    # Why a failover could not replay them and what that loses, and whether a person has run "ringfleet use-copy" since.
    replay_failure: str = ''
    may_lack_log: bool = False
    # As WorkloadRow.failed.
    failed: tuple = ()
    # {Point.ran_with: Point.ran_at} of the one-off containers before which it was the last copy.
    runs: dict = field(default_factory=dict)
    # How the pause has found its changes, and why it has compared large files whole.
    way: str = ''
    obstacle: str = ''
    # How often a move has taken files from the other folder.
    emptied: int = 0

    @classmethod
    def from_dict(cls, data):
        return super().from_dict(dict(data, streams=[Stream.from_dict(each) for each in data.get('streams') or ()]))

    @property
    def replay_loss(self):
        """What a start would lose after a failed replay; '' if none has failed, or a person has accepted that."""
        return '' if self.may_lack_log else self.replay_failure

    @property
    def good_size(self):
        """The size in bytes to compare the present data with; 0 after accept-data."""
        return 0 if self.is_superseded else self.size


@dataclass(frozen=True)
class StandbyCopies(FromDict):
    """``hosts``: {host: StandbyCopy}. ``max_age_s``: a failover does not use older copies. ``size``: bytes that the next copy will need.

    ``forced_at``: LoadReport.sampled_at of the last report of the workload before "ringfleet use-copy".
    ``stretched_s``: the period of the copies if the last pause was too long for that in the label, otherwise 0.
    ``last_changes_ms``: how long the changes for the last pause took to send, also in a trial. A move does that while the workload is down.
    """
    hosts: dict = field(default_factory=dict)
    max_age_s: int = 0
    size: int = 0
    forced_at: int = 0
    stretched_s: int = 0
    last_changes_ms: int | None = None
    # The mode that the owner has chosen, '' for the default. Read it with engine.failover_label.mode_in_force.
    failover: str = ''
    # How often a person has deleted the folders of a host.
    deletions: int = 0

    @classmethod
    def from_dict(cls, data):
        return super().from_dict(dict(data, hosts={host: StandbyCopy.from_dict(each) for host, each in (data.get('hosts') or {}).items()}))

    @property
    def lineage(self):
        """That of the newest copy; None if there are no copies."""
        return self.newest.lineage if self.newest is not None else None

    @property
    def newest(self):
        """The last StandbyCopy, or None."""
        return max(self.hosts.values(), key=lambda each: each.number, default=None)

    @property
    def is_forced(self):
        """Whether a person has run "ringfleet use-copy" since the last copy."""
        return self.max_age_s == ANY_AGE_S

    @property
    def replay_loss(self):
        """That of the newest copy that has one, or ''."""
        return next((each.replay_loss for each in sorted(self.hosts.values(), key=lambda each: -each.number) if each.replay_loss), '')

    def forced(self, at):
        """The same after "ringfleet use-copy". It accepts the loss of a log only if the person could know of it. :param at: ``forced_at``."""
        hosts = {host: replace(each, may_lack_log=bool(each.replay_failure)) for host, each in self.hosts.items()}
        return replace(self, hosts=hosts, max_age_s=ANY_AGE_S, forced_at=at)

    def overrides(self, report):
        """Whether "ringfleet use-copy" was run after this LoadReport. A pinned workload may get no new copy, which would end ``is_forced``."""
        return self.is_forced and report is not None and report.sampled_at <= self.forced_at

    def is_manual(self, row):
        """Whether there are copies, and only "ringfleet use-copy" starts one. :param row: the WorkloadRow."""
        return bool(self.hosts) and mode_in_force(row, self.failover) == MANUAL

    def unforced(self, labels):
        """The same after the failover for which a person ran "ringfleet use-copy", or after the return of the host."""
        hosts = {host: replace(each, may_lack_log=False) for host, each in self.hosts.items()}
        return replace(self, hosts=hosts).paced(labels, self.stretched_s) if self.is_forced else self

    def paced(self, labels, stretched_s):
        """The same with the period and the greatest age that follow from the labels of the workload and its last pause."""
        max_age_s = standby_max_age_s(labels, stretched_s)
        # A greatest age in a label counts more than the share of pauses. The next copy needs time too.
        stretched_s = min(stretched_s, max_age_s // 2)
        return replace(self, stretched_s=stretched_s if stretched_s > standby_s(labels) else 0, max_age_s=max_age_s, forced_at=0)

    def without(self, host):
        """The same without the copy on a host."""
        return replace(self, hosts={name: each for name, each in self.hosts.items() if name != host})

    def deleted(self, host):
        """The same before the folders of a host are deleted. No copy that has begun counts then, not even a first one."""
        return replace(self.without(host), deletions=self.deletions + bool(self.size))

    def marked_changed(self, host, copy):
        """The same after somebody has changed a StandbyCopy on a host. The record stays, because it protects the other copies from emptied data."""
        now = self.hosts.get(host)
        return replace(self, hosts={**self.hosts, host: replace(now, is_changed=True)}) if now is not None and now.slot == copy.slot else self

    def doubted(self):
        """The same after their source has missed a write. All count as changed: any file in their folders may once have been patched."""
        return replace(self, hosts={host: replace(each, is_changed=True, way=DOUBTED) for host, each in self.hosts.items()})

    def emptied(self, host, copy):
        """The same before a move takes files from the other folder of a StandbyCopy. A copy into that folder that is under way then does not count."""
        return replace(self, hosts={**self.hosts, host: replace(copy, emptied=copy.emptied + 1)}) if self.hosts.get(host) == copy else self

    def marked_unreplayable(self, host, copy, failure):
        """The same after the replay onto a StandbyCopy on a host has failed."""
        now = self.hosts.get(host)
        is_same = now is not None and now.number == copy.number
        text = '%s. Without the log, the copy lacks all that was written after %s' % (failure.rstrip('.'), time_of(copy.taken_at))
        return replace(self, hosts={**self.hosts, host: replace(now, replay_failure=text, may_lack_log=False)}) if is_same else self

    def flaw(self, row, copy, ran_until):
        """Why no failover starts a StandbyCopy, or ''. The only place that decides it.

        :param row: the WorkloadRow. :param ran_until: the last wall-clock millisecond at which the workload may have written.
        """
        if copy.replay_loss:
            return copy.replay_loss
        if any(each.replay_loss and _precedes(copy, each) for each in self.hosts.values()):
            return 'it is from before the log whose replay has failed'
        if self.is_forced:
            return ''
        if copy.is_changed:
            return 'it may lack a write' if copy.way == DOUBTED else 'somebody has changed it'
        if copy.is_superseded:
            return 'the data was restored or replaced since'
        if copy.revision < row.data_since:
            return 'it was made before the last deployment or restore'
        if copy.streams and may_have_migrated(row):
            return 'a deployment is open, so the log may have what the next version has written'
        age_s = (ran_until - copy.taken_at) / 1000
        return 'it is %d min old, and ringfleet.standby.max_age allows %d min' % (age_s // 60, self.max_age_s // 60) if age_s > self.max_age_s else ''

    def aged(self, seconds):
        """The same copies, taken so many seconds earlier."""
        return replace(self, hosts={host: replace(each, taken_at=each.taken_at - round(seconds * 1000)) for host, each in self.hosts.items()})

    def kept(self, why):
        """The same copies, of which the newest become a restore point. :param why: Point.why."""
        return self._with_newest(lambda each: replace(each, kept_for=each.kept_for or why))

    def kept_for_run(self, marks, at, since):
        """The same for a one-off container. :param since: earlier runs are forgotten, because a copy of unchanged data is never replaced."""
        return self._with_newest(lambda each: replace(each, runs={**{one: ran for one, ran in each.runs.items() if ran >= since}, marks: at}))

    def _with_newest(self, change):
        last = max((each.generation for each in self.hosts.values()), default=0)
        return replace(self, hosts={host: change(each) if each.generation == last else each for host, each in self.hosts.items()})

    def superseded(self):
        """The same copies after a person has accepted other data."""
        return replace(self, hosts={host: replace(each, is_superseded=True) for host, each in self.hosts.items()})

    def usable(self, row, hosts, report):
        """{host: StandbyCopy} of the copies with which a failover can start, newest first.

        :param row: the WorkloadRow. :param hosts: the HostRows of the fleet. :param report: as failover.unreported.with_obstacles returns it.
        """
        up = {each.host for each in hosts if each.state not in (DOWN, LEFT) and WITNESS not in each.facts}
        found = {host: each for host, each in sorted(self.hosts.items(), key=lambda item: (item[1].is_changed, -item[1].number))
                 if host in up and not self.flaw(row, each, report.sampled_at if report else row.moved_at)}
        # The person has accepted the loss of the newer copy's log, and no more.
        return {host: each for host, each in found.items() if not any(other.may_lack_log and _precedes(each, other) for other in found.values())}

    def why_unusable(self, row, hosts, report):
        """Why a failover of the workload has to wait for its host, or ''. Arguments as in ``usable``."""
        if not report.data or self.usable(row, hosts, report):
            return ''
        if not self.hosts:
            return '; '.join(report.data)
        if self.replay_loss:
            return 'its replay has failed. %s (to try again, and otherwise start the plain copy: ringfleet use-copy)' % self.replay_loss
        if flaw := self.flaw(row, self.newest, report.sampled_at):
            return 'the newest copy of its data does not count: %s (to start it anyway: ringfleet use-copy)' % flaw
        has_witness = any(each.host in self.hosts and WITNESS in each.facts for each in hosts)
        return 'the hosts with copies of its data are down%s: %s' % (' or witnesses' if has_witness else '', ', '.join(sorted(self.hosts)))


def starts_with(row, copy):
    """The hash of the specification with which a failover starts a StandbyCopy, or None. Only "ringfleet use-copy" starts a former one."""
    return copy.spec_hash if copy is not None and copy.revision < row.data_since else row.spec_hash


def _precedes(copy, other):
    """Whether a copy is older than another, and its log cannot reach that one."""
    return copy.number < other.number and [each.id for each in copy.streams] != [each.id for each in other.streams]


def copies_of(store, name):
    """The StandbyCopies of a workload."""
    return value_at(store, _KEY + name, StandbyCopies)


def all_copies(store):
    """{workload: StandbyCopies} of all workloads that have some."""
    found = {row.key[len(_KEY):]: value_in(row, StandbyCopies) for row in store.scan(FleetRow) if row.key.startswith(_KEY)}
    return {name: each for name, each in found.items() if each.hosts}


def keep_newest(store, name, why, is_due=bool):
    """Let the newest copy of a workload become a restore point. :param why: Point.why. :param is_due: is called with that StandbyCopy."""
    def change(copies):
        return copies.kept(why) if copies.hosts and is_due(copies.newest) else copies

    found = copies_of(store, name)
    if change(found) != found:
        change_copies(store, name, change)


def change_copies(store, name, change):
    """Replace the StandbyCopies of a workload by ``change(copies)``. A change that another host has begun before this one is not applied any more.

    :raises Conflict: other hosts keep changing them.
    """
    tried(lambda: change_value(store, _KEY + name, StandbyCopies, change))
