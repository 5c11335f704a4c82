# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds the connections to a container that have never carried a byte. Pure.

Reverse proxies open such connections in advance. When nginx is asked to stop, it waits for their
first request, until Docker kills it.
"""

from __future__ import annotations

import re

# Lists the TCP sockets of a network namespace with their counters, one per line.
LIST = ('ss', '--no-header', '--oneline', '--tcp', '--numeric', '--all', '--info')


def unused(listing: str) -> dict[tuple[str, str], float]:
    """{(own end, end of the client): seconds since it was opened}. :param listing: of ``LIST``."""
    lines = [line.split(None, 5) for line in listing.splitlines()]
    ports = {each[3].rpartition(':')[2] for each in lines if each[0] == 'LISTEN'}
    found = {}
    for state, _received, _sent, own, client, counters in (each for each in lines if each[5:]):
        # ss leaves out counters that are 0.
        if state == 'ESTAB' and own.rpartition(':')[2] in ports and 'data_segs_' not in counters:
            age = re.search(r'lastrcv:(\d+)', counters)
            found[own, client] = int(age[1]) / 1000 if age else 0.0
    return found
