# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""``python -m ringfleet.rotation.main COMMAND``, for the module rotation.

Reads a request.Request as JSON from standard input. Prints one line of JSON, which has the key
``error`` if the exit status is 1.
"""

from __future__ import annotations

import json
import sys
from collections.abc import Callable

from ..errors import RingfleetError
from ..lib.redaction import redacted
from ..ringadmin.access import Answer
from ..ringadmin.config import RingAdminError
from ..ringadmin.setup import with_retries
from . import joining, steps
from .request import Request, request_of

COMMANDS: dict[str, Callable[[Request], Answer]] = {
    'check': steps.check, 'begin': steps.begin, 'turn': steps.turn, 'finish': steps.finish,
    'seal': steps.reseal, 'copy': steps.copy, 'report': steps.report,
    'find': joining.find, 'adopt': joining.adopt, 'outdated': joining.outdated}


def main() -> int:
    """Run one command."""
    given = json.load(sys.stdin)
    try:
        request = request_of(given)
        answer = with_retries(lambda _config: COMMANDS[sys.argv[1]](request))(request.config)
    except Exception as exc:  # pylint: disable=broad-except
        # The driver has dozens of errors, and the server may quote a statement with a password.
        text = str(exc) if isinstance(exc, (RingfleetError, RingAdminError)) else repr(exc)
        answer = {'error': redacted(text, (given['keys']['admin'], given['former']['admin']))}
    sys.stdout.write(json.dumps(answer) + '\n')
    return int('error' in answer)


if __name__ == '__main__':
    raise SystemExit(main())
