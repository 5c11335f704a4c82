# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The folder ``application`` in a restore point: everything but the data.

``point.json`` has the creation request, ``files`` the Compose and configuration files below their
absolute paths, and ``start.sh`` starts the application on a host without ringfleet.
"""

from __future__ import annotations

import base64
import json
import posixpath
from collections.abc import Sequence
from dataclasses import dataclass, replace

from ...cluster.record import release_of
from ...cluster.spec_store import Spec, new_spec
from ...cluster.streams import Stream
from ...engine import wal_label
from ...engine.history_label import rule_of
from ...engine.images import ImageIdentity
from ...errors import FilesError, HistoryError, LabelError
from ...workloads.code import stored_in
from ...workloads.data import data_in
from ...workloads.host_files import HostFiles
from ...workloads.idle import idle_at_start
from ...workloads.pinned import unsaved
from .points import Point, image_key, streams_of
from .start_script import start_script

FOLDER = 'application'
_FORMAT = 1


@dataclass(frozen=True)
class Manifest:
    """``idle``: the names of the containers that were stopped."""

    spec: Spec
    idle: tuple[str, ...] = ()


def described(point: Point, key: bytes, spec: Spec) -> Point:
    """The point with what follows from its specification."""
    return replace(
        point, release=release_of(key, spec), spec_hash=spec.digest,
        version=', '.join(sorted(each.partition('@')[0] for each in spec.images)),
        images=tuple(sorted(stored_apart(spec))),
        policy=rule_of(each.get('Labels') or {} for each in spec.configs),
        log_keep_s=max((_log_keep_s(spec, each) for each in streams_of(point)), default=0),
        needs_data=bool(data_in(spec.request)), unsaved=', '.join(unsaved(spec.request)))


def stored_apart(spec: Spec) -> dict[str, str]:
    """{key in a repository: the name of an image, or the path of large mounted code}."""
    return {**{image_key(name, each.layers): name for name, each in spec.images.items()},
            **{image_key(path, [each]): path for path, each in stored_in(spec.request).items()}}


def _log_keep_s(spec: Spec, stream: Stream) -> int:
    labels = {each['name']: each['config'].get('Labels') for each in spec.request['containers']}
    try:
        return wal_label.keep_s(labels.get(stream.container) or {})
    except LabelError:
        # The database's host reports it.
        return wal_label.USUAL_KEEP_S


def files_in(folder: str) -> str:
    """What stands for the root of the host in a point that was written into a folder."""
    return posixpath.join(folder, FOLDER, 'files')


def packed_paths(files: HostFiles, spec: Spec) -> list[str]:
    """The configuration of a Spec, with the targets of those paths that are links."""
    archive = base64.b64decode(spec.request['files'])
    return sorted({*spec.request['paths'], *(files.roots(archive) if archive else ())})


def write(files: HostFiles, folder: str, spec: Spec, idle: Sequence[str],
          point: Point | None = None) -> None:
    """Create FOLDER in a folder. It has secrets, so only root can read it. Raises FilesError."""
    inside = posixpath.join(folder, FOLDER)
    files.delete(inside)
    files.write_private(inside + '/point.json', json.dumps({
        'format': _FORMAT, 'request': spec.request, 'idle': list(idle),
        'host_names': spec.host_names,
        'images': {name: each.to_dict() for name, each in spec.images.items()}}, indent=1))
    files.write_private(inside + '/start.sh',
                        start_script(spec, packed_paths(files, spec), idle, point))
    if spec.request['files']:
        files.extract(base64.b64decode(spec.request['files']), files_in(folder))


def read(files: HostFiles, folder: str, key: bytes, name: str) -> Manifest:
    """The Manifest of the application ``name``. :raises HistoryError: it cannot be read."""
    try:
        with files.opened(posixpath.join(folder, FOLDER, 'point.json')) as stream:
            found = json.load(stream)
    except (FilesError, ValueError) as exc:
        raise HistoryError('The description of the point cannot be read: %s' % exc) from exc
    if found['format'] > _FORMAT:
        raise HistoryError('A newer version of ringfleet has made this point', 'Upgrade this host.')
    request = dict(found['request'], name=name)
    images = {image: ImageIdentity.from_dict(each) for image, each in found['images'].items()}
    spec = new_spec(key, request, images, found.get('host_names', {}))
    return Manifest(spec, idle_at_start(request, found['idle']))
