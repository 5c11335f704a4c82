# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Stands for watcher.notify.receivers.Courier."""

from __future__ import annotations

from ansible_collections.ringfleet.core.plugins.module_utils.watcher.notify.result import Fate, SendResult


class Services:
    """The simulated notification services. ``away``: the URLs that return an error. ``got``: [(URL, sending host, Message or None for a ping)].

    ``silent``: the URLs that take a message, but do not answer. ``refused``: words that no message may have.
    """

    def __init__(self):
        self.away, self.got = set(), []
        self.silent, self.refused = set(), set()


class FakeCourier:
    """The courier of one host. A host that is ``alone`` reaches nothing."""

    def __init__(self, host, services):
        self._host, self._services = host, services

    def send(self, url, message):
        if url in self._services.away or self._host.alone:
            return SendResult(Fate.UNREACHABLE, "it answers with status 503")
        if message and any(word in message.body for word in self._services.refused):
            return SendResult(Fate.REFUSED, "it answers with status 400")
        self._services.got.append((url, self._host.name, message))
        return SendResult(Fate.UNCONFIRMED, "it has not answered in time") if url in self._services.silent else SendResult()

    def ping(self, url):
        return self.send(url, None)
