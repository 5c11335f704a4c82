# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""systemd units. A service is restarted only if its process was started with another configuration than the current one.

The unit file contains the hash of everything that the service reads at its start, as environment variable RINGFLEET_CONFIG."""
from __future__ import annotations

import hashlib
import os
import re

from .files import ensure_file
from .host import run

FOLDER = '/etc/systemd/system'
PLACEHOLDER = '@config@'
VARIABLE = 'RINGFLEET_CONFIG'
_SHOWN = 'Id,ActiveState,UnitFileState,MainPID,NeedDaemonReload'


def write_unit(host, wanted):
    """Write a unit file. Returns whether it changed."""
    if wanted['content'] is None:
        return False
    return ensure_file(host, {'path': os.path.join(FOLDER, wanted['name']), 'owner': 'root', 'group': 'root', 'mode': '0644', 'secret': None,
                              'content': wanted['content'].replace(PLACEHOLDER, _digest(wanted)), 'validate': None})


def ensure_units(host, wanted):
    """Enable units, and start those that do not run or run with an older configuration.

    Returns the names of the units that still have to be started, because they have ``start: false``."""
    if not wanted:
        return []
    shown = _show([each['name'] for each in wanted])
    if any(each['NeedDaemonReload'] == 'yes' for each in shown.values()) and not host.check_mode:
        run('systemctl', 'daemon-reload')
    outdated = []
    for unit in wanted:
        name, state = unit['name'], shown[unit['name']]
        if state['UnitFileState'] != 'enabled':
            host.change('enable %s' % name, run, 'systemctl', 'enable', '--quiet', name)
        runs = state['ActiveState'] == 'active'
        if runs and _is_current(unit, state.get('MainPID', '0')):
            continue
        if unit['start'] or host.check_mode:
            host.change('%s %s' % ('restart' if runs else 'start', name), _restart, name, state['ActiveState'])
        else:
            outdated.append(name)
    return outdated


def ensure_stopped(host, names):
    """Stop and disable units. Units that do not exist are skipped."""
    for name, state in (_show(names) if names else {}).items():
        if state['ActiveState'] not in ('inactive', 'failed') or state['UnitFileState'] == 'enabled':
            host.change('stop %s' % name, run, 'systemctl', 'disable', '--now', '--quiet', name)


def reload(name):
    """Let a running service read its configuration again. One that got its socket from systemd is restarted: sshd would not survive the reload."""
    socket = name.rpartition('.')[0] + '.socket'
    run('systemctl', 'try-restart' if _show([socket])[socket]['ActiveState'] == 'active' else 'try-reload-or-restart', name)


def restart(name):
    """Restart a service, whatever its configuration."""
    _restart(name, _show([name])[name]['ActiveState'])


def process_of(name):
    """The id of the main process of a service, or 0."""
    return int(_show([name])[name]['MainPID'])


def _digest(unit):
    return hashlib.sha256('\0'.join([unit['content'], unit['config']]).encode('utf-8')).hexdigest()[:16]


def _show(names):
    """{name: {property: value}} of units, also of those that do not exist."""
    shown = {}
    for block in run('systemctl', 'show', '-p', _SHOWN, *names).strip().split('\n\n'):
        values = dict(line.split('=', 1) for line in block.splitlines())
        shown[values['Id']] = values
    return {name: shown[name] for name in names}


def _is_current(unit, pid):
    """Whether the process of a unit was started with its current configuration. True for units without a process or without the variable."""
    if unit['content'] is None:
        wanted = _variable(os.path.join(FOLDER, unit['name']), r'^Environment=%s=(\w+)$' % VARIABLE)
    else:
        wanted = _digest(unit) if PLACEHOLDER in unit['content'] else None
    return pid in ('', '0') or not wanted or _variable('/proc/%s/environ' % pid, r'(?:^|\0)%s=(\w+)' % VARIABLE) == wanted


def _variable(path, pattern):
    try:
        with open(path, encoding='utf-8', errors='replace') as stream:
            found = re.search(pattern, stream.read(), re.MULTILINE)
    except OSError:
        return None
    return found.group(1) if found else None


def _restart(name, state):
    if state == 'failed':
        # systemd refuses to start a unit that failed too often until this is reset.
        run('systemctl', 'reset-failed', name)
    run('systemctl', 'restart', name, remedy='Run "journalctl -u %s" to find the cause.' % name)
