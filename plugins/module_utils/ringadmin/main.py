# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""`python -m ringfleet.ringadmin.main COMMAND --config -`: runs an administrative command on the ring over CQL, for the module ring_admin.

Prints one line of JSON: {"changed": ...} with exit status 0, or {"error": text} with exit status 1."""

from __future__ import annotations

import argparse
import json
import sys

from ..lib.redaction import redacted
from . import access, auth, others, removal, replication, schema, setup, status, unit
from .config import RingAdminError, load

COMMANDS = {
    'create': setup.create,
    'find': status.find,
    'update': setup.update,
    'removed': removal.removed,
    'others': others.ensure_up,
    'split': others.stays_split,
    'listens': unit.listens,
    'wait': status.wait,
    'replication': replication.ensure,
    'lower': replication.lower,
    'forget': schema.forget,
    'status': status.status,
    'readmit': access.readmit,
    'admit': setup.with_retries(access.admit),
    'expel': setup.with_retries(access.expel),
}


def main(argv=None, commands=None):
    """Run one command. Every failure is reported as one line of JSON."""
    commands = commands or COMMANDS
    parser = argparse.ArgumentParser(prog='ringadmin', description=__doc__)
    parser.add_argument('command', choices=sorted(commands))
    parser.add_argument('--config', required=True, choices=['-'], help='read the settings from standard input')
    options = parser.parse_args(argv)
    config = None
    try:
        config = load(sys.stdin)
        result = commands[options.command](auth.with_valid_admin(config))
    except RingAdminError as error:
        return _failed(str(error), config)
    except Exception as error:  # pylint: disable=broad-except
        # The driver raises dozens of exception types, and the role can only show an error that is one line of JSON.
        return _failed(f'{type(error).__name__}: {error}', config)
    sys.stdout.write(json.dumps(result) + '\n')
    return 0


def _failed(text, config):
    """Print an error. Passwords are masked, because the server may quote the statement that contained them."""
    if config:
        text = redacted(text, (config.admin_password, config.watcher_password, config.reader_password, config.host_password, config.former_password))
    sys.stdout.write(json.dumps({'error': text}) + '\n')
    return 1


if __name__ == '__main__':
    raise SystemExit(main())
