# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Data that workloads left behind on this host. It is renamed, so that nothing can start with it, and kept until a person deletes it.

The names are recorded before anything is renamed. After a crash in between, ``finish`` does the rest.
"""
from __future__ import annotations

import posixpath
import threading

from ..errors import FilesError
from ..names import ASIDE
from .host_files import FOLDER, MISSING

_RECORD = 'aside'
_VOLUMES = '/volumes/'


def all_paths(known):
    """{original path or name of a writable layer: present path} of an entry of ``Aside.listed``."""
    return {**known['paths'], **{'writable layer of %s' % container: path for container, path in known.get('layers', {}).items()}}


def _root_of(layer):
    """The folder on the disk of a writable layer where it can be kept."""
    return next((layer.partition(each)[0] for each in ('/overlay2/', '/io.containerd.snapshotter.') if each in layer), posixpath.dirname(layer))


def _volume_name(known, path):
    return known['volumes'].get(path, {}).get('Name', '')


class Aside:
    """The data that was put aside on one host.

    :param host_files: HostFiles. :param clock: ``wall()`` milliseconds. :param lock: () to a new lock, which is held while Docker is asked.
    """

    def __init__(self, host_files, clock, lock=threading.Lock):
        self._files = host_files
        self._clock = clock
        self._lock = lock()
        # Counts the changes of ``listed``, so that others notice them without reading it.
        self.changes = 0

    def listed(self):
        """{id of the copy: {name of the workload, at: wall-clock millisecond, paths: {original path: present path}, volumes, pending, ...}}.

        ``volumes``: {original path: request that creates the volume}. ``pending``: original paths of the data that is not renamed yet. ``unused``: id of
        the failed move that copied the data here, if no container has ever used it. ``replaced``: whether it was decided if placeholders take its place.
        ``layers``: {container: folder with what was in its writable layer}. ``sealed``: {move, at_ns, parts} if the target of that move has all of the data.
        """
        return self._files.read_record(_RECORD)

    def plan(self, name, ident, volumes):
        """Record that data will be put aside. Can be repeated, also when only some of its containers are left.

        :param ident: id of the copy. :param volumes: {path: request that creates the volume, or None for a folder or file of the host}.
        """
        # Data on a disk of its own stays there, and Docker would delete it with the volume.
        volumes = {path: None if self._files.is_mount_point(path) else volume for path, volume in volumes.items()}
        if volumes:
            with self._lock:
                found = self.listed()
                known = found.get(ident) or {'name': name, 'at': self._clock.wall(), 'paths': {}, 'volumes': {}, 'pending': []}
                known['paths'].update({path: self.new_path(path, volume, ident) for path, volume in volumes.items()})
                known['volumes'].update({path: volume for path, volume in volumes.items() if volume})
                known['pending'] = sorted({*known['pending'], *volumes})
                self._write(dict(found, **{ident: known}))

    def finish(self, ident, is_used, remove_volume):
        """Rename the data of a copy and remove its volumes. Does nothing if that has been done: a later volume of the same name has other data.

        :param is_used: whether a container uses a path. Such data stays, because it belongs to another copy by now.
        """
        with self._lock:
            known = self.listed().get(ident)
            if known is None or not known['pending']:
                return
            removed = []
            for path in known['pending']:
                new, volume = known['paths'][path], known['volumes'].get(path)
                is_renamed = self._files.kind(new) != MISSING
                if is_used(path):
                    if not is_renamed:
                        del known['paths'][path]
                    continue
                if not is_renamed and self._files.kind(path) != MISSING:
                    self._files.rename(path, new)
                # After a crash its user may have created the volume again.
                if volume and self._files.kind(path) == MISSING:
                    removed.append(volume['Name'])
        # Docker can take long, and other copies need the lock.
        for volume in removed:
            remove_volume(volume)
        with self._lock:
            found = dict(self.listed(), **{ident: dict(known, pending=[])})
            if not known['paths'] and not known.get('layers'):
                del found[ident]
            self._write(found)

    def take_back(self, ident, placeholders, forget_history):
        """Give the data of a copy its original names again. Returns the paths. Can be repeated after a crash.

        :param ident: id of the copy, or its first characters. :param placeholders: workloads.placeholders.Placeholders, which give way.
        :param forget_history: is called with the name of the workload.
        :raises FilesError: there is no such copy, or its place is taken. Nothing has changed then.
        """
        with self._lock:
            found = self.listed()
            matching = [each for each in found if each.startswith(ident) and not found[each]['pending']]
            if len(matching) != 1:
                raise FilesError('There is no single copy %s that left its data here' % ident,
                                 'Copies: %s.' % (', '.join(each[:12] for each in sorted(found)) or 'none'))
            known = found.pop(matching[0])
            if not known['paths']:
                raise FilesError('Copy %s has only files from inside its containers' % ident,
                                 'Copy what you need from %s.' % ', '.join(all_paths(known).values()))
            if known.get('layers'):
                found[matching[0]] = dict(known, paths={}, volumes={})
            # After a crash some of it is back already.
            left = [path for path, new in sorted(known['paths'].items()) if self._files.kind(new) != MISSING]
            taken = [path for path in left if self._is_taken(path, known['paths'][path]) and not placeholders.is_at(path, _volume_name(known, path))]
            if taken:
                raise FilesError('%s exists already' % ', '.join(taken), 'If no application uses it, rename it, and try again.')
            for volume in known['volumes'].values():
                placeholders.create_volume(volume)
            for path in left:
                if not self._files.is_mount_point(path):
                    self._files.delete(path)
                self._files.rename(known['paths'][path], path)
            self._write(found)
            placeholders.forget(known['name'])
        forget_history(known['name'])
        return sorted(known['paths'])

    def add(self, name, ident, paths, volumes):
        """Record data that its caller has renamed to ``new_path``. It gets no placeholders. Arguments as in ``listed``."""
        if paths:
            with self._lock:
                entry = {'name': name, 'at': self._clock.wall(), 'paths': paths, 'volumes': volumes, 'pending': [], 'replaced': True}
                self._write({ident: entry, **self.listed()})

    def mark_unused(self, ident, move):
        """Note that a move copied this data here, and that no container has ever used it."""
        self._note(ident, unused=move)

    def keep_layers(self, name, ident, layers):
        """Keep the writable layers of a copy whose containers will be removed. Can be repeated. A layer without files of value is not kept.

        :param layers: {container: folder}. :raises FilesError: that is not possible.
        """
        found = {container: posixpath.join(_root_of(path), 'ringfleet', ident[:12], 'writable layer of %s' % container) for container, path in layers.items()}
        found = {container: new for container, new in found.items() if self._files.keep_layer(layers[container], new)}
        if found:
            with self._lock:
                known = self.listed()
                entry = known.get(ident) or {'name': name, 'at': self._clock.wall(), 'paths': {}, 'volumes': {}, 'pending': []}
                self._write(dict(known, **{ident: dict(entry, layers=found)}))

    def seal(self, ident, move, at_ns, parts):
        """Note that the target of a move has these parts of data, which did not change after a time in nanoseconds since the epoch."""
        self._note(ident, sealed={'move': move, 'at_ns': at_ns, 'parts': list(parts)})

    def mark_replaced(self, ident):
        """Note that it was decided whether placeholders take the place of this data."""
        self._note(ident, replaced=True)

    def _note(self, ident, **more):
        with self._lock:
            found = self.listed()
            if ident in found:
                self._write(dict(found, **{ident: dict(found[ident], **more)}))

    def _write(self, found):
        self._files.write_record(_RECORD, found)
        self.changes += 1

    def delete(self, ident):
        """Delete the data of a copy for good."""
        for path in all_paths(self.listed().get(ident, {'paths': {}})).values():
            self._files.delete(path)
            folder = posixpath.dirname(path)
            if folder.endswith('/ringfleet/' + ident[:12]) and not self._files.children(folder):
                self._files.delete(folder)
        with self._lock:
            self._write({other: each for other, each in self.listed().items() if other != ident})

    def new_path(self, path, volume, ident):
        """Where data is kept: on the same disk, because it may be large."""
        if volume and _VOLUMES in path:
            return posixpath.join(path.rpartition(_VOLUMES)[0], 'ringfleet', ident[:12], volume['Name'])
        folder, name = (path, 'data') if self._files.is_mount_point(path) else posixpath.split(path)
        return posixpath.join(folder, '.%s%s%s' % (name, ASIDE, ident[:12]))

    def _is_taken(self, path, new):
        """Whether there is other data at the path to which data shall return."""
        there = self._files.children(path)
        if self._files.is_mount_point(path):
            # Its content returns piece by piece. After a crash in between, some of it is there.
            return bool({posixpath.basename(each) for each in there} & {posixpath.basename(each) for each in self._files.children(new)})
        return bool(there) or self._files.kind(path) not in (FOLDER, MISSING)
