# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Compares a host with its wanted state, and changes what differs."""
from __future__ import annotations

import os

from . import archives, files, helpers, placeholders, units, way_back
from .host import LOCK, lock, run

UNIT_FOLDERS = ('/etc/systemd/', '/run/systemd/')


def ensure(host, wanted):
    """Bring a host to its wanted state. Running it again continues an interrupted run.

    Changes nothing while an archive is missing: returns its path in ``missing``, so that the controller can copy it to the host.

    :param host: host.Host. :param wanted: the parameters of the module host_state.
    """
    with lock(LOCK):
        if wanted.get('way_back') == 'begin' and not host.check_mode:
            with way_back.switching(wanted):
                return _ensure(host, wanted)
        return _ensure(host, wanted)


def _ensure(host, wanted):
    missing = archives.missing(wanted['archives'])
    if missing and not host.check_mode:
        return {'changed': False, 'changes': [], 'outdated': [], 'missing': missing}
    # The services run as users of their own, whatever root's umask is.
    os.umask(0o022)
    if wanted.get('way_back') == 'end':
        way_back.forget(host)
    units.ensure_stopped(host, wanted['stopped'])
    if wanted.get('without_placeholders'):
        placeholders.ensure_absent(host)
        helpers.ensure_absent(host)
    for step, items in ((files.ensure_user, wanted['users']), (files.ensure_folder, wanted['folders']), (archives.ensure_archive, wanted['archives']),
                        (files.ensure_link, wanted['links']), (files.ensure_ssh_key, wanted['ssh_keys'])):
        for item in items:
            step(host, item)
    removed = [path for path in wanted['absent'] if files.ensure_absent(host, path)]
    written = [each for each in wanted['files'] if files.ensure_file(host, each)]
    for service in sorted({each['reload'] for each in written if each['reload']}):
        host.change('reload %s' % service, units.reload, service)
    new_units = [unit for unit in wanted['units'] if units.write_unit(host, unit)]
    if not host.check_mode and (new_units or any(path.startswith(UNIT_FOLDERS) for path in removed + [each['path'] for each in written])):
        run('systemctl', 'daemon-reload')
    outdated = units.ensure_units(host, wanted['units'])
    return {'changed': bool(host.changes), 'changes': host.changes, 'outdated': outdated, 'missing': [], 'diff': host.diff}
