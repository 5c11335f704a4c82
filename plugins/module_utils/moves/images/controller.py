# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Copies images ahead: those of this host's containers to its backup hosts, and here those of the hosts for which this one is a backup.

Runs on worker threads and only while no move involves this host.
"""
from __future__ import annotations

from collections.abc import Callable, Iterable
from logging import Logger

from ...cluster.detector.detector import FailureDetector
from ...cluster.host_states import NORMAL
from ...cluster.last_pass import LastPass
from ...cluster.membership import Membership
from ...cluster.workload_status import OURS
from ...engine.labels import standby_s
from ...errors import RingfleetError
from ...lib.clock import Clock
from ...lib.notes import Notes
from ...model import RUNNING
from ...names import DRILL
from ...settings import Settings
from ...workloads.workload import Workload
from .prefetch_receiver import PrefetchReceiver
from .prefetch_sender import PrefetchSender

# Period of both sides while an image is being copied.
_ACTIVE_S = 5.0
# Both sides have that period for so long after a deployment.
_NEW_S = 30.0


class ImagePrefetcher:
    """Runs the sender and the receiver of this host.

    ``backups``: names of this host's backups at the last pass.
    """

    def __init__(self, jobs, *, clock: Clock, detector: FailureDetector, last_pass: LastPass, log: Logger, members: Membership,
                 new_sender: Callable[[Callable[[], Iterable[Workload]]], PrefetchSender], receiver: PrefetchReceiver, settings: Settings):
        self._clock = clock
        self._detector = detector
        self._last_pass = last_pass
        self._log = log
        self._members = members
        self._settings = settings
        self._jobs = jobs
        self._sender = new_sender(self._containers)
        self._receiver = receiver
        # A watcher that has just started does not know all hosts yet and would copy images to the wrong backups.
        self._from = clock.monotonic() + settings.prefetch_s
        self._errors = Notes()
        self.backups = ()
        # The last Snapshot, the specifications in it that concern this host, and until when they are new.
        self._view, self._versions, self._new_until = None, frozenset(), 0.0
        self._owners = ()

    @property
    def period_s(self):
        """Seconds between two passes."""
        view, now = self._last_pass.view, self._clock.monotonic()
        if view is not self._view:
            versions = frozenset(row.spec_hash for row in view.rows.values() if row.owner in self._owners)
            self._view, self._versions, self._new_until = view, versions, now + _NEW_S if versions - self._versions else self._new_until
        is_active = self._sender.under_way or self._receiver.under_way or now < self._new_until
        return min(_ACTIVE_S, self._settings.prefetch_s) if is_active else self._settings.prefetch_s

    @property
    def streams(self):
        """Whether an image is being sent, pulled or loaded here."""
        return self._sender.sending or self._receiver.receiving

    @property
    def missing(self):
        """Images of this host's containers that a backup does not have yet: (image name, backup, reason or '')."""
        return self._sender.missing

    def message(self):
        """Which images are missing on backups, and why; '' if none."""
        missing = self._sender.missing
        parts = ['image %s is not on backup %s: %s' % each for each in missing if each[2]]
        to_come = sum(1 for each in missing if not each[2])
        if to_come:
            parts.insert(0, 'images to copy to backups: %d' % to_come)
        return '; '.join(parts + sorted(set(self._errors.all().values())))

    def run(self):
        """Start a pass of the sender and one of the receiver, each as a job."""
        if self._clock.monotonic() < self._from or not self._members.registered:
            return
        me, backups = self._settings.host, self._detector.backups()
        rows = {row.host: row for row in self._members.hosts() if row.state == NORMAL}
        mine = tuple(rows[name] for name in backups.get(me, ()) if name in rows)
        others = tuple(name for name in sorted(rows) if name != me and me in backups.get(name, ()))
        self.backups, self._owners = tuple(row.host for row in mine), (me, *others)
        self._jobs.start('send images', lambda: self._try('copying images to backups', lambda: self._sender.run(mine)))
        self._jobs.start('receive images', lambda: self._try('copying images to this host', lambda: self._receiver.run(others)))

    def _try(self, name, call):
        try:
            call()
        except RingfleetError as exc:
            # The next pass continues where this one stopped.
            self._errors.put(name, '%s: %s' % (name, exc))
            self._log.debug('%s: %s', name, exc)
        else:
            self._errors.drop(name)

    def _containers(self):
        view = self._last_pass.view
        for each in view.managed:
            row = view.rows.get(each.name)
            if view.statuses.get(each.name) != OURS or row is None or each.name == DRILL:
                continue
            # The backups store the images with the restore points.
            if each.name not in view.pinned and row.desired_state == RUNNING or row.spec_hash and standby_s(each.labels):
                yield each
