# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""``python -m ringfleet.migrations.main COMMAND --config -``: migrates what the ring stores.

The playbook upgrade runs ``migrate`` on each host, and then ``settle`` on one, while all
watchers stand by. Until the fleet's number has risen, the fleet may still be taken back. So a
migration before that point only adds, and can be repeated. Input and output are those of ringadmin.
"""

from __future__ import annotations

import time
from typing import Any

from ..ringadmin import access, schema, setup
from ..ringadmin.config import Config, RingAdminError
from ..ringadmin.main import main
from ..ringadmin.session import ADMIN, WATCHER, certain, connect
from ..ringadmin.status import POLL_S, members
from ..version import PROTOCOL, VERSION
from . import copies, locks

# A watcher writes its first heartbeat within this time.
_HEARTBEAT_S = 15.0


def settle(config: Config) -> dict[str, bool]:
    """Raise the fleet's number. :raises RingAdminError: a member runs another program."""
    with connect(config, ADMIN, config.admin_password) as session:
        known = schema.number(session)
        schema.check(known[0])
        rises = known[0] != PROTOCOL
        if rises:
            _wait_for_all(session)
            copies.stamp_all(session, known[0])
            schema.set_number(session, known)
        return {'changed': _drop_shared_role(config, session) or rises}


def _wait_for_all(session: Any) -> None:
    deadline = time.monotonic() + _HEARTBEAT_S
    while True:
        hosts = session.execute(certain('SELECT host, state FROM ringfleet.hosts'))
        beats = session.execute(certain('SELECT host, version FROM ringfleet.heartbeats'))
        others = {row['host'] for row in hosts if row['state'] not in (None, '', 'left')} - {
            row['host'] for row in beats if row['version'] == VERSION}
        if not others:
            return
        if time.monotonic() > deadline:
            raise RingAdminError('nothing was migrated, because the watcher of %s does not have '
                                 'version %s. Run this again' % (min(others), VERSION))
        time.sleep(POLL_S)


def _drop_shared_role(config: Config, session: Any) -> bool:
    """The watchers of f63470f (1.0) shared one role, which hosts that have left still know."""
    if WATCHER not in access.roles(session):
        return False
    # Such a host now cannot find out that it has left, and would start its outdated ring node.
    used = members(session, config.address)
    for row in session.execute(certain('SELECT host, state, address FROM ringfleet.hosts')):
        if row['state'] == 'left' and row['address'] and row['address'] not in used:
            access.block(session, row['address'], row['host'])
    access.drop(config, session, WATCHER)
    return True


if __name__ == '__main__':
    raise SystemExit(main(commands={'migrate': setup.with_retries(locks.carry_over),
                                    'settle': setup.with_retries(settle)}))
