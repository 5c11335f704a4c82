# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Asks a published port as a client would."""

from __future__ import annotations

import contextlib
import http.client

from ...errors import NetworkError

# The message if nothing answers, not even with an error.
TIMED_OUT = 'timed out'
_TIMEOUT_S = 3.0
_MOST_BYTES = 1 << 16


def get(address: str, port: int) -> str:
    """The page at a port. Uses no proxy. :raises NetworkError: there is no answer within 3 s."""
    try:
        with contextlib.closing(http.client.HTTPConnection(address, port, _TIMEOUT_S)) as conn:
            conn.request('GET', '/')
            return conn.getresponse().read(_MOST_BYTES).decode('ascii', 'replace')
    except TimeoutError as exc:
        raise NetworkError(TIMED_OUT) from exc
    except OSError as exc:
        raise NetworkError(exc.strerror or str(exc)) from exc
    except http.client.HTTPException as exc:
        raise NetworkError('the answer is not HTTP') from exc
