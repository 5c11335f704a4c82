# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides whether a machine may be the member that the inventory calls it.

Under a second name, the fleet would take the first one for dead, and start its applications again.
Neither /etc/machine-id nor the host name counts: machines from one template share them.
"""

from __future__ import annotations

import json
import re
import socket
from collections.abc import Callable, Collection, Iterable, Mapping
from dataclasses import dataclass
from pathlib import Path
from typing import Any

_CONNECT_S = 3.0
_CLEAN_CLONE = (
    'on the clone only, run "cd /etc/systemd/system && systemctl disable --now ringfleet-* && '
    'rm -r /etc/ringfleet /var/lib/ringfleet", remove the copied containers, their data and the '
    "folder ringfleet in Docker's folder, and run join with a name of its own")


@dataclass(frozen=True)
class Machine:
    """``addresses``: all that it has now. ``name``, ``address``: as a member, otherwise ''."""

    addresses: Collection[str]
    name: str = ''
    address: str = ''


def read_machine(addresses: Collection[str], root: Path = Path('/')) -> Machine:
    """The machine whose files are in ``root``. It is no member after exit or uninstall."""
    units = root / 'etc/systemd/system'
    # Every version writes this unit before the ring node joins. After an interrupted join, the
    # watcher's configuration may be missing, or be that of an earlier membership.
    guard = units / 'ringfleet-guard.service'
    is_watched = (units / 'multi-user.target.wants/ringfleet-watcher.service').is_symlink()
    is_member = guard.exists() and (is_watched or (root / 'var/lib/ringfleet/node/joined').exists())
    text = guard.read_text(encoding='utf-8') if is_member else ''
    found = re.search(r' --address (\S+) .*--host (\S+)', text)
    return Machine(addresses, found[2], found[1]) if found else Machine(addresses)


def guard_name(address: str, port: int) -> str:
    """The name of the member whose guard answers at an address, or ''."""
    try:
        with socket.create_connection((address, port), _CONNECT_S) as connection:
            return str(json.loads(connection.makefile('rb').readline())['host'])
    except (OSError, ValueError, KeyError, TypeError):
        return ''


def refusal(name: str, machine: Machine, inventory: Mapping[str, str],
            hosts: Iterable[Mapping[str, Any]], name_at: Callable[[str], str]) -> str:
    """Why the machine cannot be the member ``name``, with the remedy, or ''.

    :param inventory: {name: address}. :param hosts: as in host.info, empty if no member answers.
    :param name_at: like guard_name.
    """
    # A host that has left has no address.
    known = {each['host']: '' if each['state'] == 'left' else each['address'] for each in hosts}
    if machine.name:
        known.setdefault(machine.name, machine.address)
    # A machine that was removed while it was down still has its files.
    member = machine.name if known.get(machine.name) else ''
    claimed = member or name
    address = known.get(claimed, '')
    if address and address not in machine.addresses and name_at(address) == claimed:
        return _clone(name, member, address) if member else _taken_name(name, address)
    if member and member != name:
        is_in_place = address in machine.addresses
        return _renamed(name, member) + (
            '' if is_in_place else f' If it is a clone of {member} instead: {_CLEAN_CLONE}.')
    for other, address in inventory.items():
        if other != name and address in machine.addresses:
            return (f'{name} has the address {address} of {other}, so both are one machine. Remove '
                    'the newer name from the inventory, or correct its ansible_host and '
                    'ringfleet_address.')
    for other, address in known.items():
        if not member and other != name and address == inventory.get(name):
            return (f'{name} has the address {address} of the member {other}. Call it {other} in '
                    'the inventory, or first run the playbook exit with '
                    f'"-e ringfleet_target={other} -e ringfleet_dead=true".')
    return ''


def _clone(name: str, member: str, address: str) -> str:
    return (f'{name} is a clone of the member {member}, which runs at {address}. Take the clone '
            f'out of the inventory and switch it off. Or make it a new host: {_CLEAN_CLONE}.')


def _taken_name(name: str, address: str) -> str:
    return (f'{name} is the name of another machine, which runs at {address}. Give this one a name '
            'of its own in the inventory, or first remove the other with the playbook exit.')


def _renamed(name: str, member: str) -> str:
    return (f'{name} is already a member as {member}, and its applications would run twice. Call '
            f'it only {member} in the inventory. To rename it, then run the playbook exit with '
            f'"-e ringfleet_target={member}" (add "-e ringfleet_disarm=true" if fewer than three '
            'hosts stay; for the only host, use uninstall with "-e ringfleet_purge=true"), change '
            'the name, and run join.')
