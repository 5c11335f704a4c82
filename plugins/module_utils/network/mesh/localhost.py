# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# pylint: disable=ansible-bad-function  # run_command needs an AnsibleModule.
"""Lets published ports of other hosts answer at 127.0.0.1 of this host, too.

The kernel sends packets from 127.0.0.1 to another host only with the option ``route_localnet``.
With it, it would also accept packets from the network to 127.0.0.1, where programs listen that
trust this host alone. So a table of its own drops those first. The table is there before the option
is set, until after it is reset, and the watcher loads it again if another program has flushed it.
"""

from __future__ import annotations

import subprocess
import sys
from pathlib import Path

from ..kernel.nftables import removal

OPTION = Path('/proc/sys/net/ipv4/conf/all/route_localnet')
# The service has this folder while it runs. The file in it says that the option was not set before.
_CHANGED = Path('/run/ringfleet-localhost/changed')
# Before connection tracking, which gives answers their address 127.0.0.1 back.
TABLE = 'ringfleet_localhost'
_REMOVE = removal(TABLE, ('ip',))
GUARD = _REMOVE + f'''table ip {TABLE} {{
  chain from_outside {{
    type filter hook prerouting priority -310;
    iifname != "lo" ip daddr 127.0.0.0/8 drop;
    iifname != "lo" ip saddr 127.0.0.0/8 drop;
  }}
}}
'''


def is_open() -> bool:
    """Whether packets from 127.0.0.1 can leave this host."""
    try:
        return OPTION.read_text(encoding='ascii').strip() == '1'
    except OSError:
        return False


def _load(table: str) -> None:
    subprocess.run(('nft', '-f', '-'), input=table, text=True, check=True, timeout=10)


def start() -> None:
    """Add the table, then set the option. :raises subprocess.SubprocessError: nft refuses."""
    _load(GUARD)
    if not is_open():
        _CHANGED.touch()
        OPTION.write_text('1', encoding='ascii')


def stop() -> None:
    """Reset the option if ``start`` has set it, then remove the table."""
    if _CHANGED.exists():
        OPTION.write_text('0', encoding='ascii')
        _CHANGED.unlink()
    _load(_REMOVE)


if __name__ == '__main__':
    # ringfleet-localhost.service runs this.
    {'start': start, 'stop': stop}[sys.argv[1]]()
