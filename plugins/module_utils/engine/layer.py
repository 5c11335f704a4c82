# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Changed files in a container's writable layer. A move copies only those that Compose copied in, and lists the others."""
from __future__ import annotations

import math
import os
import posixpath
import re
import stat
from dataclasses import replace
from datetime import datetime

from ..names import LABEL_PROJECT
from .create_request import labels_of
from .interface import Change

# The kinds of changes in the answer of "docker diff".
_KINDS = {0: 'changed', 1: 'added', 2: 'deleted'}
_ORDER = ('added', 'changed', 'deleted')
_SECRETS = '/run/secrets/'
_SECOND = 10 ** 9
# When containers that have never run ended.
NEVER = '0001-01-01T00:00:00Z'
_STAMP = re.compile(r'(\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d)(?:\.(\d+))?(Z|[+-]\d\d:\d\d)')
_SHOWN = 100
# Compose gives its files the time of the host on which it runs. The clocks of a fleet may differ by this much.
_SKEW_S = 2
# Compose copies its files between the creation of a container and its start, which may wait for other services.
_FIRST_START_S = 600


def ns_of(text):
    """Convert Docker's RFC 3339 timestamp, with up to nine decimals, to nanoseconds since the epoch. :raises ValueError: for other texts."""
    stamp = _STAMP.fullmatch(text)
    if stamp is None:
        raise ValueError('%r is not a timestamp' % text)
    seconds, decimals, zone = stamp.groups()
    at = datetime.fromisoformat(seconds + ('+00:00' if zone == 'Z' else zone))
    return int(at.timestamp()) * _SECOND + int(((decimals or '') + '0' * 9)[:9])


def own_changes(diff, inspected):
    """The changed files of a container. Those that Compose may have copied in come first, because only the first ones get a modification time.

    :param diff: the answer of "docker diff", which also contains parent directories and mount points.
    """
    parents = {posixpath.dirname(each['Path']) for each in diff}
    mounts = {each['Destination'].rstrip('/') for each in inspected.get('Mounts') or ()}
    mounts |= {path.rstrip('/') for path in inspected['HostConfig'].get('Tmpfs') or ()}
    found = [Change(each['Path'], _KINDS[each['Kind']]) for each in diff
             if each['Path'] not in parents and not any((each['Path'] + '/').startswith(mount + '/') for mount in mounts)]
    # A later file may be a large download, whose time in whole seconds is its server's.
    is_early = _copy_test(inspected, _FIRST_START_S)
    timed = filter(None, (timed_on_disk(inspected, each) for each in found)) if folder_of(inspected) else ()
    early = {each.path for each in timed if is_early(each.modified_ns)}
    return sorted(found, key=lambda each: (not each.path.startswith(_SECRETS), each.path not in early, _ORDER.index(each.kind), each.path))


def folder_of(inspected):
    """The folder of this host with the writable layer of a container, or ''."""
    layer = ((inspected.get('GraphDriver') or {}).get('Data') or {}).get('UpperDir', '')
    return layer if os.path.isdir(layer) else ''


def timed_on_disk(inspected, change):
    """The Change with the modification time that its file has in the writable layer, or None for a directory.

    Some versions of Docker refuse "docker cp" for every container that mounts /var/run/docker.sock (moby/moby#52653).
    The layer must be a folder of this host.
    """
    try:
        found = os.lstat(folder_of(inspected) + change.path)
    except (FileNotFoundError, NotADirectoryError):
        # Removed since the diff.
        return change
    return None if stat.S_ISDIR(found.st_mode) else replace(change, modified_ns=found.st_mtime_ns)


def paths_of(paths):
    """The first 100 of sorted paths. If there are more, a last entry gives the number of the others."""
    return paths[:_SHOWN] + (['and %d more' % (len(paths) - _SHOWN)] if len(paths) > _SHOWN else [])


def copied_in(inspected, changes):
    """Paths of the files that Compose copied into a container when it created it: inline configs and secrets. Also newer ones of "docker cp".

    "docker compose up" does not copy them again, because it sees no change. The archive format of the Docker API stores whole seconds, so a changed
    file whose modification time has no fraction was copied in. Files that a process wrote have a fraction.
    """
    if LABEL_PROJECT not in labels_of(inspected):
        return []
    is_copied = _copy_test(inspected)
    return sorted(each.path for each in changes if is_copied(each.modified_ns))


def may_have_copied_in(inspected):
    """False if ``copied_in`` would certainly find nothing. It reads only the writable layer.

    "docker diff" reads the whole image, which takes seconds. Meanwhile Docker answers no other request about that container.
    """
    if LABEL_PROJECT not in labels_of(inspected):
        return False
    folders, is_copied = [folder_of(inspected)], _copy_test(inspected)
    try:
        while folders:
            with os.scandir(folders.pop()) as entries:
                for each in entries:
                    if each.is_dir(follow_symlinks=False):
                        folders.append(each.path)
                    elif is_copied(each.stat(follow_symlinks=False).st_mtime_ns):
                        return True
    except OSError:
        # The layer is no folder of this host, or has just changed. Docker knows.
        return True
    return False


def _copy_test(inspected, within_s=math.inf):
    created_s = ns_of(inspected['Created']) // _SECOND
    return lambda modified_ns: modified_ns % _SECOND == 0 and -_SKEW_S <= modified_ns // _SECOND - created_s <= within_s
