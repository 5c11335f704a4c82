# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Chooses the one host that tells people. It needs no ring: the guards serve the candidacies."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from dataclasses import dataclass, replace

from ...cluster.hints.notice import Content
from ...from_dict import FromDict
from .delivery import Delivery
from .receivers import TIMEOUT_S

KEY = 'notify'
PERIOD_S = 10.0
# A guard goes on serving the notice of a watcher that has died.
_SILENT_S = 45.0
# If its guard does not answer either, the host is down, which must be told within a minute.
_UNANSWERED_S = 15.0
# Until a new watcher has heard from the others.
_WARM_UP_S = 25.0
# Shorter failures of tasks are common, and must not change the sender.
_BLIND_S = 20.0


@dataclass(frozen=True)
class SenderCandidate(FromDict):
    """``is_blind``: its ``status`` cannot see the fleet. ``is_cut_off``: it reaches none of its
    URLs. ``beat`` changes while it lives. ``is_sending`` and ``receipts``: as in Delivery.
    """

    host: str
    has_urls: bool = False
    has_ping: bool = False
    is_blind: bool = False
    is_cut_off: bool = False
    is_sender: bool = False
    beat: int = 0
    is_sending: bool = False
    receipts: tuple[str, ...] = ()

    def flaws(self) -> tuple[bool, ...]:
        """What makes it a worse sender, the worst first."""
        return not self.has_urls, self.is_blind, self.is_cut_off, not self.has_ping

    def rank(self) -> tuple[tuple[bool, ...], bool, str]:
        """The lowest one sends. A host that returns does not displace the sender."""
        return self.flaws(), not self.is_sender, self.host


class Election:
    """``sender``: the host that tells people as this one sees it, or '' before it knows.
    ``may_send``: it is this host, and the former sender has finished. ``receipts``: of the others.

    :param notices: returns {other host: its verified notice}. :param publish: replaces this part
        of the own notice, and raises OSError. :param now: returns monotonic seconds.
    """

    def __init__(self, me: SenderCandidate, notices: Callable[[], Mapping[str, Content]],
                 publish: Callable[[Content], None], is_failing: Callable[[], bool],
                 delivery: Delivery, now: Callable[[], float]) -> None:
        self._me = me
        self._notices = notices
        self._publish = publish
        self._is_failing = is_failing
        self._delivery = delivery
        self._now = now
        self._started = self._has_seen = self._elected = now()
        self._heard: dict[str, tuple[SenderCandidate, float]] = {}
        self._is_mute = False
        self.sender = ''
        self.may_send = False
        self.receipts: frozenset[str] = frozenset()

    def run(self) -> None:
        """Decide again. Call it every PERIOD_S."""
        now, others = self._now(), self._living()
        self._has_seen = self._has_seen if self._is_failing() else now
        me = replace(self._me, is_blind=now - self._has_seen > _BLIND_S,
                     is_cut_off=self._delivery.is_cut_off(), beat=self._me.beat + 1)
        if now - self._started >= _WARM_UP_S:
            # A host that cannot write its notice looks dead to the others.
            is_out = self._is_mute and any(each.flaws() <= me.flaws() for each in others)
            self.sender = min([*others, *[me] * (not is_out)], key=SenderCandidate.rank).host
        if not me.is_sender:
            self._elected = now
        self.receipts = frozenset(receipt for each, _at in self._heard.values()
                                  for receipt in each.receipts)
        # A former sender that does not hear this host never gives way.
        is_taken = now - self._elected < TIMEOUT_S and any(
            each.is_sender or each.is_sending for each in others)
        self.may_send = self.sender == me.host and not is_taken
        self._me = replace(me, is_sender=self.sender == me.host,
                           is_sending=self._delivery.is_sending, receipts=self._delivery.receipts)
        try:
            self._publish({KEY: self._me.to_dict()})
            self._is_mute = False
        except OSError:
            self._is_mute = True

    def _living(self) -> list[SenderCandidate]:
        now, notices = self._now(), self._notices()
        for host, notice in notices.items():
            if KEY in notice:
                found = SenderCandidate.from_dict(notice[KEY])
                if host not in self._heard or self._heard[host][0] != found:
                    self._heard[host] = found, now
        return [each for each, at in self._heard.values()
                if now - at < (_SILENT_S if notices.get(each.host) else _UNANSWERED_S)]
