# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Replaces a workload that the user deployed again on another host with the label ``ringfleet.on_conflict=replace``. Pure.

One conditional write makes the new workload the current version, and the old one a leftover copy. If the workload is exclusive, the new one
must not start before the old one has stopped. Until then ``move`` in the row has the mark of a replacement, and ``previous`` is the old host. The old
host removes the mark after it has stopped its copy. If it cannot, the new owner removes the mark after the lease of the old host has expired.

A workload with data is replaced by a move instead, which brings the data (moves/replacement/controller.py). ``misfit`` says whether the new version would find
it.
"""
from __future__ import annotations

from ..model import RUNNING, WorkloadRow
from ..workloads.data import data_in
from .host_states import LEFT

# The ids of real moves start with a digit.
_MARK = 'replace-'


def is_replacing(row):
    """Whether a WorkloadRow waits until the copy that it replaces has stopped."""
    return row.move.startswith(_MARK)


def taken_over(row, here, me):
    """The WorkloadRow with ``here``, a container on host ``me``, as its new version."""
    again = row.owner == me
    mark = '%s%d-%s' % (_MARK, row.epoch + 1, here.instance[:12]) if here.exclusive else ''
    return WorkloadRow(name=row.name, owner=me, epoch=row.epoch + 1, revision=row.revision + 1, data_since=row.revision + 1,
                       instance=here.instance, spec_hash=here.spec_hash,
                       image=here.image, desired_state=RUNNING,
                       move=mark, move_to=me if mark else '', previous=row.previous if again else row.owner, priority=here.priority,
                       exclusive=here.exclusive, nonce=row.nonce)


def is_down(host):
    """Whether the exclusive workloads that a host ran in earlier epochs have stopped for good.

    That is so if its lease has expired, because its guard has then stopped them and starts only what a row names, or if a person removed the host.

    :param host: its HostRow, read after the takeover, or None.
    """
    return host is not None and (host.lease_expired or host.state == LEFT)


def in_words(row):
    """What a WorkloadRow with the mark waits for."""
    return 'it replaces the copy on %s, which may still be running' % row.previous


def misfit(old, new):
    """Why the data of one version of a workload would not be in its place in another one, or ''.

    :param old, new: their creation requests, as returned by workloads.workloads.Workloads.request.
    """
    missing = sorted({each['name'] for each in old['containers']} - {each['name'] for each in new['containers']})
    if missing:
        # An interrupted "docker compose up", or one with the name of a service, creates only a part of the project.
        return 'it has no container %s' % ', '.join(missing)
    before, after = set(data_in(old)), set(data_in(new))
    if before != after:
        return 'the data is in %s, and the new version has %s' % (_places(before - after), _places(after - before))
    images = {each['name']: each['config'] for each in new['containers']}
    for each in old['containers']:
        known, now = each['config']['Image'], images[each['name']]['Image']
        if _program(known) != _program(now) and any(_uses(each, data) for data in before):
            return 'container %s has the image %s, and its data is that of %s' % (each['name'], now, known)
    return ''


def _places(data):
    return ', '.join(sorted('%s (%s in %s)' % (each, each.path, each.container) if each.container else str(each) for each in data)) or 'no other place'


def _program(image):
    """The last part of the name of an image, without its registry and version."""
    return image.partition('@')[0].rpartition('/')[2].partition(':')[0]


def _uses(container, data):
    """Whether a container of a request mounts Data."""
    host = container['config'].get('HostConfig') or {}
    sources = [each.partition(':')[0] for each in host.get('Binds') or ()] + [each.get('Source') for each in host.get('Mounts') or ()]
    return data.container == container['name'] or (data.volume or data.path) in sources
