# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The mounts of a container whose data is in other places, such as in a restore point. Pure."""

from __future__ import annotations

import posixpath
from collections.abc import Callable, Iterator
from typing import Any

from .data import VOLUME, Data, data_in, project_in
from .file_versions import is_below
from .pinned import left_out

# As workloads.workloads.Workloads.request returns it, and the parts of Docker's API in it.
Request = dict[str, Any]


def _wanted_mounts(container: Request) -> Iterator[Request]:
    host = container['config']['HostConfig']
    for bind in host.get('Binds') or ():
        source, target, options = (*bind.split(':'), '')[:3] if ':' in bind else ('', bind, '')
        yield {'Type': 'bind' if source.startswith('/') else 'volume', 'Source': source,
               'Target': target, 'ReadOnly': 'ro' in options.split(',')}
    yield from host.get('Mounts') or ()


def relocated_mounts(request: Request, container: Request,
                     source_of: Callable[[Data | None, str], str],
                     new_volume: Callable[[str], str] | None = None) -> Iterator[Request]:
    """:param source_of: returns what to mount for a path below Data, or for another path of the
        host with None; '' to leave it out.
    :param new_volume: names the empty volume for a named one that is no Data. By default, each
        container gets an anonymous one.
    """
    data = (*data_in(request), *project_in(request))
    devices = {each['Name']: (each['DriverOpts'] or {}).get('device', '')
               for each in request['volumes']}
    anonymous = {each.path: each for each in data
                 if each.kind == VOLUME and not each.volume and each.container == container['name']}
    mounts = {path: {'Type': 'volume', 'Target': path} for path in anonymous}
    mounts.update((posixpath.normpath(each['Target']), each) for each in _wanted_mounts(container))
    for target, mount in mounts.items():
        source, found = mount.get('Source') or '', ''
        path = posixpath.normpath(source) if mount['Type'] == 'bind' else devices.get(source, '')
        volume = anonymous.get(target) or next(
            (each for each in data if source and each.volume == source), None)
        subpath = (mount.get('VolumeOptions') or {}).get('Subpath', '')
        if mount['Type'] == 'volume' and volume is not None:
            found = source_of(volume, '/' + subpath)
        elif path.startswith('/') and path not in left_out(request):
            path = posixpath.join(path, subpath) if subpath else path
            around = next((each for each in data
                           if each.kind != VOLUME and is_below(path, (each.path,))), None)
            found = source_of(around, path[len(around.path):] if around else path)
        if found:
            yield {'Type': 'bind', 'Source': found, 'Target': target,
                   'ReadOnly': bool(mount.get('ReadOnly'))}
        elif mount['Type'] == 'tmpfs':
            yield mount
        elif mount['Type'] == 'volume':
            yield {'Type': 'volume', 'Target': target,
                   **({'Source': new_volume(source)} if new_volume and source else {})}
