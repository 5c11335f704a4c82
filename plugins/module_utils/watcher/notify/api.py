# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The API methods ``notify.*``."""

from __future__ import annotations

from typing import Any

from ...cluster.membership import Membership
from ...data.transfer.ssh import SshTransfer
from ...lib.clock import Clock
from ...lib.workers import ForEach
from ...rpc.registry import method, query
from .delivery import Delivery
from .election import Election
from .journal import Message
from .receivers import PING, Courier, Receivers
from .shared_journal import SharedJournal


class NotifyApi:
    """Other hosts may call these methods too. No answer contains a URL."""

    def __init__(self, *, clock: Clock, courier: Courier, delivery: Delivery, election: Election,
                 fleet: str, for_each: ForEach, host: str, journal: SharedJournal,
                 members: Membership, receivers: Receivers, transfer: SshTransfer) -> None:
        self._clock = clock
        self._courier = courier
        self._delivery = delivery
        self._election = election
        self._fleet = fleet
        self._for_each = for_each
        self._host = host
        self._journal = journal
        self._members = members
        self._receivers = receivers
        self._transfer = transfer

    @query('notify.info')
    def info(self) -> dict[str, Any]:
        """The ``sender``, the ``open`` problems that were told, and the titles of ``waiting``
        messages, as of the last minute. ``failures``: the URLs for which they wait.
        """
        journal = self._journal.now
        return {'observer': self._host, 'sender': self._election.sender,
                'urls': len(self._receivers.urls),
                'failures': list(map(str, self._delivery.problems(journal, 60.0))),
                'hosts': sorted({self._host, *(row.host for row in self._members.others())}),
                'open': sorted(each.text for each in journal.open_problems().values()),
                'waiting': [each.title for _ident, each in journal.waiting()]}

    @method('notify.test')
    def test(self, host: str) -> dict[str, str]:
        """Let a host try all its URLs. Returns {name of a URL: why it failed, or ''}."""
        if host != self._host:
            return dict(self._transfer.call(self._members.row(host), 'notify.test', host=host))
        receivers = self._receivers
        message = Message(self._clock.wall(), '%s: test from %s' % (self._fleet, host),
                          'Notifications from %s arrive here.' % host, 'info')
        found = dict.fromkeys(map(receivers.name, receivers.urls), '')
        self._for_each(lambda url: found.update({
            receivers.name(url): self._delivery.test(url, message)}), receivers.urls)
        if receivers.ping:
            found[PING] = self._courier.ping(receivers.ping).reason
        return found
