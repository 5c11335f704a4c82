# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Stands for watcher.notify.receivers.Courier."""

from __future__ import annotations


class Services:
    """The simulated notification services. ``away``: the URLs that return an error. ``got``: [(URL, sending host, Message or None for a ping)]."""

    def __init__(self):
        self.away, self.got = set(), []


class FakeCourier:
    """The courier of one host. A host that is ``alone`` reaches nothing."""

    def __init__(self, host, services):
        self._host, self._services = host, services

    def send(self, url, message):
        if url in self._services.away or self._host.alone:
            return "it answers with status 503"
        self._services.got.append((url, self._host.name, message))
        return ""

    def ping(self, url):
        return self.send(url, None)
