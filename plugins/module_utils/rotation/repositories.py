# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Takes restore points from the former password to the new one.

restic cannot change the master key of a repository. Every host knows that of the repository
outside, so its points are copied to a new place. Only root on a host can read that host's own
repository, so a new password is enough there. Functions raise HistoryError or RotationRefused.
"""

from __future__ import annotations

import os
import re
from collections.abc import Sequence
from dataclasses import replace
from typing import NamedTuple

from ..data.history.repository import key_of
from ..data.history.restic import Location, Restic, Snapshot
from ..errors import CannotSave, HistoryError, NoRepository, RotationRefused, WrongPassword
from ..lib.redaction import credentials_in, redacted
from ..lib.texts import listed

_BATCH = 500
# After the copy, restic checks all structure, and reads one of so many shares of the data.
_SHARES = 100
_NEW_PLACE = ('Name an empty place in ringfleet_offsite: another bucket, or a folder beside the '
              'former one. The playbook copies all points there.')
_ABANDON = 'To go on without these points, add "-e ringfleet_abandon=true".'


class Copied(NamedTuple):
    """``sent``: the number of snapshots. ``abandoned``: the points and images that are lacking."""

    sent: int
    abandoned: list[str]


def change_password(restic: Restic, where: Location, former: Sequence[str],
                    keeps_former: bool) -> bool:
    """Let a repository on this host open with its password. Returns whether it has changed.

    :param former: the passwords that it may have, newest first.
    """
    if not os.path.exists(where.repository + '/config'):
        return False
    is_open, is_changed = bool(restic.key_of(where)), False
    for password in former:
        if is_open and (keeps_former or len(os.listdir(where.repository + '/keys')) == 1):
            break
        before = replace(where, password=password)
        if not is_open and restic.key_of(before):
            restic.add_key(before, where.password)
            is_open = is_changed = True
        while is_open and not keeps_former and (ident := restic.key_of(before)):
            restic.remove_key(where, ident)
            is_changed = True
    return is_changed


def name_of(repository: str) -> str:
    """A place outside for people, without its login."""
    name = re.sub('(//|^sftp:(?!//)).*@', r'\1', repository).rstrip('/')
    return redacted(name, credentials_in(name))


def check_apart(former: Location | None, new: Location | None) -> None:
    """Refuse a new place that a former password opens, or that would be deleted with the former."""
    if former is None or new is None:
        return
    if former.password == new.password:
        raise RotationRefused('The password in ringfleet_offsite is still the former one',
                              'Choose another one, or leave it out.')
    paths = [re.findall('[^:/]+', re.sub('^local:|https?://', '', name_of(each.repository)))
             for each in (former, new)]
    if all(one == other for one, other in zip(*paths, strict=False)):
        raise RotationRefused('The new place outside overlaps the former one', _NEW_PLACE)


def source_of(restic: Restic, former: Location | None, new: Location | None,
              abandon: bool) -> Location | None:
    """Check both places outside. Returns that from which to copy, if any. Changes nothing."""
    if new is None:
        if former is not None and not abandon:
            raise RotationRefused('The fleet has points outside, but the inventory has no '
                                  'ringfleet_offsite', '%s %s' % (_NEW_PLACE, _ABANDON))
        return None
    check_apart(former, new)
    identity = _identity(restic, new)
    if former is None:
        return None
    # One run of restic has one value for each variable, and the former credentials may be revoked.
    source = replace(former, environment={**former.environment, **new.environment})
    try:
        is_same = restic.identity(source) == identity
    except HistoryError as exc:
        if abandon:
            return None
        raise RotationRefused(
            'The former repository outside cannot be read with the new environment: %s' % exc,
            'Let the new credentials read it, or name its present URL in '
            'ringfleet_former_offsite. ' + _ABANDON) from exc
    if is_same:
        raise RotationRefused('ringfleet_offsite names the former repository, or a copy of its '
                              'files', _NEW_PLACE)
    if only_former := sorted(set(former.environment) - set(new.environment)):
        try:
            _identity(restic, replace(new, environment=source.environment))
        except HistoryError as exc:
            raise RotationRefused(
                'The new place outside fails with the former %s: %s' % (listed(only_former), exc),
                'Give ringfleet_former_offsite an environment that suits both places.') from exc
    return source


def check_unused(restic: Restic, where: Location, fleet: str) -> None:
    """Refuse a repository whose master key the fleet has had before."""
    if _identity(restic, where) and any(restic.scan(where, {'fleet': fleet})):
        raise RotationRefused('ringfleet_offsite names a repository that former keys have opened',
                              _NEW_PLACE)


def create(restic: Restic, where: Location) -> None:
    """Create the new repository outside, unless it exists."""
    if not _identity(restic, where):
        restic.init(where)


def copy(restic: Restic, source: Location, where: Location, fleet: str, abandon: bool) -> Copied:
    """Copy all points and images of a fleet."""
    def send(idents: Sequence[str]) -> None:
        try:
            restic.copy(source, where, idents)
        except CannotSave:
            raise
        except HistoryError as exc:
            # These raise if a storage is the cause. restic ends at the first damaged snapshot.
            restic.identity(source)
            restic.check_writing(where)
            if len(idents) == 1:
                failures.append(str(exc))
            else:
                send(idents[:len(idents) // 2])
                send(idents[len(idents) // 2:])

    failures: list[str] = []
    # restic silently leaves out snapshots that it cannot load, and data that the index lacks.
    unread, broken = restic.idents(source), set(restic.broken(source, {'fleet': fleet}))
    wanted: dict[str, tuple[str, ...]] = {}
    for each in restic.scan(source, {}):
        unread.discard(each.id)
        if each.tags.get('fleet') == fleet and key_of(each):
            wanted[each.id] = _content(each)
    have = set(map(_content, restic.scan(where, {'fleet': fleet})))
    idents = [each for each, it in wanted.items() if it not in have and each[:8] not in broken]
    for first in range(0, len(idents), _BATCH):
        send(idents[first:first + _BATCH])
    # A host may have sent its own snapshot of a damaged point.
    keys = set(map(key_of, restic.scan(where, {'fleet': fleet})))
    lacking = sorted({*(key for key, *_rest in wanted.values() if key not in keys),
                      *('snapshot ' + each[:8] for each in unread)})
    if damage := restic.check(where, 1, _SHARES):
        raise RotationRefused('The keys are changed, but the new repository outside seems damaged: '
                              '%s' % damage.cause,
                              'Keep the former repository, and run this again.')
    if not wanted and not lacking:
        return Copied(0, ['the former repository has none of this fleet'])
    if lacking and not abandon:
        raise RotationRefused(
            'The keys are changed, but the new repository outside lacks %s: %s' % (
                listed(lacking), next(iter(failures), 'the former repository is damaged')),
            'Keep the former repository and secret, and run this again. ' + _ABANDON)
    return Copied(len(idents) - len(failures), lacking)


def _content(snapshot: Snapshot) -> tuple[str, ...]:
    """What a copy keeps. A forged snapshot may have the key of a real one."""
    return key_of(snapshot), snapshot.tree, snapshot.tags.get('taken_at', '')


def _identity(restic: Restic, where: Location) -> str:
    try:
        return restic.identity(where)
    except NoRepository as exc:
        if where.repository.startswith('/') and not os.path.isdir(where.repository):
            raise RotationRefused('The folder in ringfleet_offsite does not exist',
                                  'Mount or create it.') from exc
        return ''
    except WrongPassword as exc:
        raise RotationRefused('ringfleet_offsite names a repository with other keys, which '
                              'restic cannot replace', _NEW_PLACE) from exc
