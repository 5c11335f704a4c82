# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Unpacks archives into folders whose names identify the content, so that an existing folder is never unpacked again."""
from __future__ import annotations

import bz2
import compileall
import glob
import os
import shutil

from .files import point
from .host import HostError, run

# A link with this suffix leads to the version that an upgrade may go back to.
FORMER = '.former'


def missing(archives):
    """Paths of the folders that do not exist and whose archives are not on this host."""
    return [each['path'] for each in archives if not each['file'] and not os.path.isdir(each['path'])]


def ensure_archive(host, wanted):
    """Unpack an archive unless its folder exists, and let the optional link point to it. wanted: one of the module's ``archives``."""
    path, link = wanted['path'], wanted['link']
    if not os.path.isdir(path):
        host.change('unpack %s' % path, _unpack, wanted)
    if link and (not os.path.islink(link) or os.readlink(link) != path):
        host.change('link %s to %s' % (link, path), _switch, link, path)


def _unpack(wanted):
    """Unpack next to the folder and rename at the end: a folder is complete or does not exist."""
    path, partial = wanted['path'], wanted['path'] + '.partial'
    if not wanted['file']:
        raise HostError('The archive for %s is not on this host' % path)
    shutil.rmtree(partial, ignore_errors=True)
    os.makedirs(partial, mode=0o755)
    if wanted.get('program'):
        # Minimal systems have no command for that.
        with bz2.open(wanted['file']) as packed, open(os.path.join(partial, wanted['program']), 'wb') as program:
            shutil.copyfileobj(packed, program)
            os.fchmod(program.fileno(), 0o755)
    else:
        run('tar', '--no-same-owner', '--strip-components', str(wanted['strip_components']), '-C', partial, '-xf', wanted['file'])
    if wanted['python']:
        # The services that run this code cannot write to its folder.
        compileall.compile_dir(partial, quiet=2, stripdir=partial, prependdir=path)
    # Also after a power failure.
    run('sync', '-f', partial)
    os.rename(partial, path)


def _switch(link, path):
    """Let the link point to the new version. Keep the previous version, because running processes may still load files from it."""
    previous = os.path.realpath(link)
    point(link, path)
    for other in glob.glob('%s-*' % path.rpartition('-')[0]):
        if other not in (path, previous, os.path.realpath(link + FORMER)):
            shutil.rmtree(other)
