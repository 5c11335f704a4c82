# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The files between watcher and guard: orders and a notice for other hosts from the watcher, and receipts from the guard. All are JSON.

Each file has one writer, which replaces it as a whole (rename(2)), so nobody reads half a file. No command comes over the network. Orders name a boot
id and are only valid until the next boot, because their deadlines are seconds of CLOCK_BOOTTIME, the clock that all processes share.
"""
from __future__ import annotations

import json
import os
from dataclasses import asdict, dataclass, field

# A deadline that is always past: the container must not run at all.
NEVER = 0.0


@dataclass(frozen=True)
class ContactTerms:
    """After ``until``, containers run only for ``contact_s`` after each contact with a majority (contact.py). ``peers``: addresses of the other members."""
    until: float
    contact_s: float
    peers: tuple


@dataclass(frozen=True)
class Orders:
    """``deadlines``: {container id: second from which on it must not run}. Each change has a higher ``sequence``."""
    boot_id: str = ''
    sequence: int = 0
    deadlines: dict = field(default_factory=dict)
    contact: ContactTerms | None = None


@dataclass(frozen=True)
class Receipt:
    """``sequence``: of the orders that the guard follows. ``down``: ids of containers that must not run and have no processes.
    ``fenced``: {id: second at which the guard last sent a signal to the container}. ``contact_until``: the deadline of contact.py, for the next guard.
    """
    boot_id: str = ''
    sequence: int = 0
    down: tuple = ()
    fenced: dict = field(default_factory=dict)
    contact_until: float = 0.0


class Post:
    """Reads and writes the files.

    :param orders_path: written by the watcher, with its notice beside it. :param receipt_path: written by the guard.
    """

    def __init__(self, orders_path, receipt_path):
        self._orders_path = orders_path
        self._notice_path = '%s.notice' % orders_path
        self._receipt_path = receipt_path

    def give(self, orders):
        """Write the Orders. :raises OSError: they cannot be written, and the last ones stay valid."""
        write_json(self._orders_path, asdict(orders))

    def orders(self):
        """The Orders, None if there are none. :raises ValueError: the file is damaged."""
        return _read(self._orders_path, lambda data: Orders(
            str(data['boot_id']), int(data['sequence']), {str(ident): float(at) for ident, at in data['deadlines'].items()}, _terms(data.get('contact'))))

    def changed(self):
        """A value that differs after each write of the orders. Cheaper than reading them."""
        try:
            stat = os.stat(self._orders_path)
        except FileNotFoundError:
            return None
        return stat.st_ino, stat.st_mtime_ns, stat.st_size

    def publish(self, notice):
        """Write the notice, a dictionary that the guard sends to every host that connects. :raises OSError: it cannot be written."""
        write_json(self._notice_path, notice)

    def notice(self):
        """The notice, {} if it is missing or damaged."""
        try:
            return _read(self._notice_path, dict) or {}
        except (OSError, ValueError):
            return {}

    def acknowledge(self, receipt):
        """Write the Receipt. :raises OSError: it cannot be written."""
        write_json(self._receipt_path, asdict(receipt))

    def receipt(self):
        """The Receipt, an empty one if it is missing or damaged."""
        try:
            return _read(self._receipt_path, lambda data: Receipt(
                str(data['boot_id']), int(data['sequence']), tuple(data['down']), dict(data['fenced']), float(data.get('contact_until', 0.0)))) or Receipt()
        except (OSError, ValueError):
            return Receipt()


def _terms(data):
    return ContactTerms(float(data['until']), float(data['contact_s']), tuple(map(str, data['peers']))) if data else None


def write_json(path, data):
    """Replace a file as a whole."""
    made = '%s.new' % path
    with open(made, 'w', encoding='utf-8') as stream:
        # Watcher and guard run as different users, so the file must be readable whatever the umask. It holds no secrets.
        os.fchmod(stream.fileno(), 0o644)
        json.dump(data, stream)
    os.replace(made, path)


def _read(path, parse):
    try:
        with open(path, encoding='utf-8') as stream:
            return parse(json.load(stream))
    except FileNotFoundError:
        return None
    except (AttributeError, KeyError, TypeError) as exc:
        raise ValueError('%s: %s: %s' % (path, type(exc).__name__, exc)) from exc
