# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The standby copies on this host: where the data of other hosts' workloads arrives, and how a failover uses it.

Each workload has two folders. New data goes into one while the other one keeps the last complete copy. They are on the disk of Docker's volumes.
"""
from __future__ import annotations

import hashlib
import posixpath
from urllib.parse import quote

from ..cluster.spec_store import kept
from ..cluster.standby_copies import change_copies, copies_of
from ..errors import EngineError, MoveRefused, RingfleetError
from ..model import FAILOVER, WorkloadRow
from ..names import UP
from ..workloads.data import LAYER, LOG, VOLUME, data_in, moved_with, project_in
from ..workloads.host_files import FOLDER, MISSING
from . import state_machine
from .request import readable_plan

_HOME = 'ringfleet/standby'
# Beside the folder of a copy: a file with the nanosecond since the epoch at which data last arrived in it.
_ARRIVED = '.arrived'
_LONGEST_NAME = 255
# Other hosts look for this text, so it must not change.
_NO_ORIGINAL = 'what was copied stays on the target, where "ringfleet data" shows it'
# They come last, so that nobody builds an image from half of its source.
BUILD_FILES = ('*[dD]ockerfile*', '*[cC]ontainerfile*')


def folder_of(engine, *below):
    """The folder with all copies, with those of a workload, or with one of them.

    :param below: name of the workload, and slot of the copy or name of a file.
    """
    return posixpath.join(engine.about()['root'], _HOME, *map(str, below))


def name_of(data):
    """The name of Data in the folder of a copy, such as ``volume db``."""
    found = quote('%s of %s' % (data.kind, data.container) if data.kind == LAYER else str(data), safe=' ')
    # The ends of two long paths may be equal.
    return found if len(found) <= _LONGEST_NAME else '%s %s' % (hashlib.sha256(found.encode()).hexdigest(), found[-_LONGEST_NAME + 65:])


def _place_of(parts, folder, data, everything):
    """The path of Data in a copy. In copies of version 1.0, two Data with long paths may have the same name: then neither is found."""
    path = posixpath.join(folder, name_of(data))
    if parts.records.kind(path) == MISSING and len(name_of(data)) == _LONGEST_NAME:
        ends = [quote(str(each), safe=' ')[-_LONGEST_NAME:] for _number, each in everything]
        former = quote(str(data), safe=' ')[-_LONGEST_NAME:]
        return posixpath.join(folder, former) if ends.count(former) == 1 else path
    return path


def copied_data(request):
    """[(number, Data)] of everything that a standby copy contains: all that a move copies except logs. The numbers are those of a move."""
    return [(number, each) for number, each in enumerate(moved_with(request)) if each.kind != LOG]


def project_data(request):
    """[(number, Data)] of a project folder that is too large for configuration. The numbers are those of a move."""
    return list(enumerate(project_in(request), len(moved_with(request))))


def arriving_path(parts, source, instance, number):
    """The path into which the host ``source`` may copy data of its workload. ``instance`` is the id of the workload on that host.

    :param parts: migration.context.Context. :raises MoveRefused: it may not. Once another host takes the workload over, its copies must not change.
    """
    rows = [row for row in parts.store.scan(WorkloadRow) if row.instance == instance]
    row = parts.store.read(WorkloadRow, rows[0].name) if rows else None
    if row is None or (row.owner, row.instance, row.move) != (source, instance, ''):
        raise MoveRefused('%s does not own the application %s, or it is moving' % (source, instance[:12]))
    request = kept(parts.store, parts.key, row.name, row.spec_hash).request
    wanted = dict(copied_data(request) + project_data(request)).get(number)
    if wanted is None:
        raise MoveRefused('Application %s has no data with the number %d' % (row.name, number))
    copies = copies_of(parts.store, row.name)
    folder = folder_of(parts.engine, row.name, next_slot(copies.hosts.get(parts.host)))
    _check_disk(parts, folder, copies.size)
    parts.records.delete(folder + _ARRIVED)
    path = posixpath.join(folder, name_of(wanted))
    parts.records.create_empty(path, FOLDER if wanted.kind in (VOLUME, LAYER) else wanted.kind)
    return path


def _check_disk(parts, folder, size):
    """:raises MoveRefused: the disk has no room. :param size: bytes of the whole copy. An older one in the folder gives its place to it."""
    if parts.free_disk() >= parts.settings.disk_reserve + size:
        # The workload may be paused, and measuring a million files takes ten seconds.
        return
    there = parts.records.disk_usage(folder) if parts.records.kind(folder) != MISSING else 0
    needed = parts.settings.disk_reserve + max(0, size - there)
    if parts.free_disk() < needed:
        raise MoveRefused('The disk of %s has %d MiB, and the copy and the reserve need %d MiB' % (parts.host, parts.free_disk() >> 20, needed >> 20))


def note_arrival(parts, path):
    """A transfer into a path has ended. If that is part of a standby copy, later changes are not the fleet's."""
    folder = posixpath.dirname(path)
    if posixpath.dirname(posixpath.dirname(folder)).endswith('/' + _HOME):
        parts.records.delete(folder + _ARRIVED)
        parts.records.write_new(folder + _ARRIVED, str(now_ns(parts)))


def mark_if_changed(parts, name, copy):
    """Record in the ring if somebody has changed the StandbyCopy on this host. Returns whether that is so. Slow with many files."""
    folder, files = folder_of(parts.engine, name, copy.slot), parts.records
    # Older versions did not note the time.
    files.write_new(folder + _ARRIVED, str(now_ns(parts)))
    arrived = files.read_text(folder + _ARRIVED)
    if copy.is_changed or not arrived.isdigit() or files.kind(folder) == MISSING:
        return copy.is_changed
    # The search may have taken so long that the folder has received the copy after the next.
    if not files.changed_here_since(folder, int(arrived)) or files.read_text(folder + _ARRIVED) != arrived:
        return False
    change_copies(parts.store, name, lambda copies: copies.marked_changed(parts.host, copy))
    return True


def now_ns(parts):
    """The end of the present millisecond, in nanoseconds since the epoch."""
    return (parts.clock.wall() + 1) * 10 ** 6


def next_slot(complete):
    """The folder for the next copy. :param complete: the StandbyCopy on that host, or None."""
    return 1 - complete.slot if complete is not None else 0


def restore(parts, name, request, instance, filled):
    """Fill the volumes, folders and files of new containers that have never run with the complete copy on this host. Can be repeated after a crash.

    :param instance: id of the workload that was created. :param filled: called with the path of each volume, folder or file when it is complete.
    :raises EngineError: there is no complete and unchanged copy here.
    """
    copies = copies_of(parts.store, name)
    copy = copies.hosts.get(parts.host)
    if copy is None:
        raise EngineError('%s has no complete copy of the data of %s' % (parts.host, name))
    if not copies.is_forced and mark_if_changed(parts, name, copy):
        raise EngineError('Somebody has changed the copy of the data of %s on %s' % (name, parts.host))
    containers, folder = parts.workloads.inspect(instance), folder_of(parts.engine, name, copy.slot)
    for _number, each in copied_data(request):
        path, there = _place_of(parts, folder, each, copied_data(request)), each.on_host(containers)
        if parts.records.kind(path) != MISSING and there:
            parts.transfer.copy_back(path, there)
            if each.kind != LAYER:
                filled(there)
        elif each.kind != LAYER:
            raise EngineError('The copy of the data of %s on %s is incomplete: %s is missing' % (name, parts.host, each))
    parts.workloads.data.flush()


def restore_project(parts, plan):
    """Fill a large project folder from the standby copy with which a workload has started here. What another project or a person has there stays.

    :return: why that failed, or ''.
    """
    copy = copies_of(parts.store, plan.name).hosts.get(parts.host) if plan.data and not is_copied(plan) else None
    if copy is None:
        return ''
    known, found = parts.workloads.data.projects.entries(), []
    for _number, each in project_data(parts.request_of(plan)):
        path = posixpath.join(folder_of(parts.engine, plan.name, copy.slot), name_of(each))
        if parts.records.kind(path) != MISSING and known.get(each.path, {}).get('move') == plan.id:
            found.append((path, each))
    try:
        for without in (BUILD_FILES, ()):
            for path, each in found:
                if each.kind == FOLDER or not without:
                    parts.records.create_empty(each.path, each.kind)
                    parts.transfer.copy_back(path, each.path, without)
    except RingfleetError as exc:
        return 'the project folder is incomplete, so no image can be built on %s: %s' % (parts.host, exc)
    return ''


def is_copied(plan):
    """Whether the data of a move comes from its source, and not from a standby copy."""
    return plan.mode != FAILOVER or bool(plan.lineage)


def history_of(parts, plan):
    """(lineage, seals) of the data that a move brings to this host (workloads/tracking/places.py, old_data/ancestry.py).

    The lineage is '' if an older version planned the move. The move itself seals what it copies from a living host.
    """
    if is_copied(plan):
        # Without Docker, the source has not ended by a clean stop.
        return plan.lineage, plan.seals if plan.mode == FAILOVER else (*plan.seals, plan.id)
    copy = copies_of(parts.store, plan.name).hosts.get(parts.host) if plan.data else None
    return (copy.lineage, copy.seals) if copy is not None else ('', ())


def replaced(store, workloads, name, instance, containers):
    """What is wrong if other data is in the place of the data of a workload that this host owns, or ''.

    :param instance: its id. :param containers: its inspected containers.
    """
    data = workloads.data
    mounts = data.sort(containers)
    data.storage.record(name, [each['Id'] for each in containers], mounts.of_the_host)
    if mounts.bypassed:
        return ('it uses a local folder instead of the network storage at %s. Mount the storage, and restart it. '
                'If the local folder is right: ringfleet accept-data %s' % (', '.join(mounts.bypassed), name))
    if not (mounts.data or data.places.paths_of(name) or data.restores.found(name)):
        return ''
    row = store.read(WorkloadRow, name)
    is_moved = row is not None and row.instance == instance and bool(row.moved_for)
    found = workloads.data.settle_places(name, instance, containers, copies_of(store, name).lineage, is_moved)
    return found and '%s. Copies on other hosts stay as they are. If the data here is right: ringfleet accept-data %s' % (found, name)


def refusal(parts, name, instance, containers=()):
    """Why the data of a workload of this host must not move, or ''. Emptied data would look right on another host, and replace its copies.

    :param containers: its inspected containers.
    """
    data = parts.workloads.data
    damaged = data.refusal(name, instance, to_move=True)
    if damaged:
        return damaged
    for text, place in data.places.paths_of(name).items():
        path = parts.records.real(place)
        inner = [each for each in parts.records.mounted_below(path) if each != path]
        if inner and any(str(each) == text and not each.read_only for each in data.sort(containers).data):
            # The disk would be put aside with the folder. After a move back and a reboot, it would cover the newer files.
            return 'a disk is mounted inside its data, at %s' % inner[0]
    # A running workload was checked when it started.
    is_stopped = containers and not any(each['State']['Status'] in UP for each in containers)
    restored = data.restored(name, containers) if is_stopped else data.restores.found(name)
    try:
        # Equal sizes skip the size check, which is slow and which the target makes before its own copies.
        lost = restored or data.contents.loss(name, data.places.paths_of(name).values(), size=1, copied=1)
    except OSError as exc:
        return 'its data cannot be read: %s' % exc
    newest = copies_of(parts.store, name).newest if lost else None
    return '%s. If that is right: ringfleet accept-data %s' % (lost, name) if newest is not None and newest.good_size else ''


def vanished(parts, row):
    """What is wrong with the data of a workload of this host that is down because of that, or ''.

    :param parts: migration.context.Context or watcher.core.Core. :param row: its WorkloadRow. Raises as store and engine do.
    """
    here = [each for each in parts.workloads.list() if each.name == row.name or each.id == row.instance]
    if any(map(parts.records.children, parts.workloads.data.places.replaced(row.name))):
        # A person has put other data there, such as a backup or a copy on a new disk, and must say what is right.
        return ''
    if not row.instance or any(each.state in UP or each.id != row.instance for each in here):
        return ''
    if here:
        return '; '.join(parts.workloads.data.places.damaged(row.name, row.instance))
    return '; '.join(parts.workloads.data.lost(row.name, data_in(kept(parts.store, parts.key, row.name, row.spec_hash).request)) if row.spec_hash else ())


def has_original(parts, ident):
    """Whether the data that a failed move brought to this host is certainly still where it came from, so that this copy can be deleted.

    :param ident: id of the move. Its source has ended it, and so has its own copy, or the data came from a standby copy that is still here.
    """
    move = parts.store.move(ident)
    plan = readable_plan(move)
    if plan is None:
        return False
    if not is_copied(plan):
        return plan.name in copies_here(parts)
    return move.source_step == state_machine.ABORTED and _NO_ORIGINAL not in move.source_note


def keep_note(parts, plan):
    """The text for the source's abort note that stops the target from deleting the data it has received, or ''."""
    data = parts.workloads.data
    is_lost = plan.data and is_copied(plan) and (data.places.damaged(plan.name, plan.instance) or data.emptied(plan.name))
    return _NO_ORIGINAL if is_lost else ''


def copies_here(parts):
    """Names of the workloads of which this host has a folder with standby copies."""
    return [posixpath.basename(each) for each in parts.records.children(folder_of(parts.engine))]
