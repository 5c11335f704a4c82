# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Is this the right data? The only place that decides it. Pure.

Adoption, starts, copies, moves and deletions all ask ``judge``, through data/ledger.py.
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field, replace
from enum import Enum

from ..cluster.standby_copies import StandbyCopies
from .entries import Entry, Holding, Place


class Kind(Enum):
    """How the data on a host relates to the ledger."""

    CURRENT = 'current'
    # It is right, and the ledger does not have it yet.
    AHEAD = 'ahead'
    # Another host has a later state of the same data.
    OLDER = 'older'
    FOREIGN = 'foreign'
    MISSING = 'missing'
    # The folders are the right ones, but they look emptied or restored.
    EMPTIED = 'emptied'
    # Nothing is wrong on this host, and the ring was not asked or did not answer.
    UNKNOWN = 'unknown'


@dataclass(frozen=True)
class Found:
    """What a host finds for one copy of an application, whose id is ``instance``.

    ``folders``: {recorded part: the Place.folder at its path now, '' if there is none}.
    ``filled``: the recorded parts with another folder that has files. ``used``: the places of its
    containers, or None if they were not inspected. ``bypassed``: paths at which they use a local
    folder instead of network storage. ``loss``: what the check of the content found, or ''.
    """

    instance: str
    holding: Holding | None = None
    folders: Mapping[str, str] = field(default_factory=dict)
    filled: frozenset[str] = frozenset()
    used: Mapping[str, Place] | None = None
    bypassed: tuple[str, ...] = ()
    loss: str = ''


@dataclass(frozen=True)
class Known:
    """What the ring has about an application.

    ``holder``: another member that has the data of the entry, or ''. ``is_holder``: this host has
    it. ``is_last_host``: it owns the application, or did so until that was removed. ``moved``: the
    id of the copy that a move has brought here, or ''.
    """

    entry: Entry = Entry()
    copies: StandbyCopies = StandbyCopies()
    holder: str = ''
    is_last_host: bool = False
    moved: str = ''
    is_holder: bool = False


@dataclass(frozen=True)
class Verdict:
    """The answer of ``judge``.

    ``is_chosen``: a person has deployed the application with this data, although it is not the
    right one. ``is_recorded``: the folders are those of this host's Holding. ``gone`` and
    ``replaced``: parts. ``holder``: the other host with the right data, or '' if only copies have
    it. ``bypassed`` and ``loss``: as in Found. ``identity``, ``history``: as in Holding, for data
    that is right. ``is_suspect``: it is right, but looks too empty to prove anything. ``unused``:
    lasting parts that are still here, although no container uses them now. ``has_copies``: the
    data is not right, and the application has standby copies. ``has_log``: the newest of them
    has streams.
    """

    kind: Kind
    is_chosen: bool = False
    is_recorded: bool = False
    gone: tuple[str, ...] = ()
    replaced: tuple[str, ...] = ()
    holder: str = ''
    bypassed: tuple[str, ...] = ()
    loss: str = ''
    identity: str = ''
    history: tuple[str, ...] = ()
    is_suspect: bool = False
    has_copies: bool = False
    unused: tuple[str, ...] = ()
    has_log: bool = False

    @property
    def is_right(self) -> bool:
        """Whether the data may replace its copies."""
        return self.kind in (Kind.CURRENT, Kind.AHEAD)

    @property
    def is_own(self) -> bool:
        """Whether the host has recorded this data, and no newer state of it is known."""
        return self.is_recorded and self.kind is not Kind.OLDER

    @property
    def may_start(self) -> bool:
        """Whether the fleet may start containers with the data."""
        return self.is_chosen or self.kind not in (Kind.OLDER, Kind.FOREIGN, Kind.MISSING)

    @property
    def may_move(self) -> bool:
        """Whether the data may move. Chosen data loses its identity, so it stays foreign."""
        return (self.is_right or self.is_chosen) and not self.unused


def judge(found: Found, known: Known | None) -> Verdict:
    """The Verdict about data on this host. :param known: None without the ring."""
    holding = found.holding
    gone, replaced = _damage(found)
    is_same_copy = holding is not None and holding.instance == found.instance
    if found.bypassed:
        return Verdict(Kind.FOREIGN, is_chosen=True, bypassed=found.bypassed)
    if is_same_copy and (gone or replaced):
        kind = Kind.FOREIGN if found.filled.intersection(replaced) else Kind.MISSING
        return Verdict(kind, gone=gone, replaced=replaced)
    changed = _changed(holding, found.used) if found.used is not None else (*gone, *replaced)
    is_recorded = holding is not None and not changed
    if known is None or found.used is None and not is_recorded:
        return Verdict(Kind.UNKNOWN, is_recorded=is_recorded)
    if found.used is not None and not found.used:
        # These containers have no data, so they can neither replace nor lack any.
        return Verdict(Kind.CURRENT)
    verdict = _compare(found, holding if is_recorded else None, known)
    has_copies = bool(known.copies.hosts)
    has_log = has_copies and bool(known.copies.newest.streams)
    if changed and (verdict.kind is Kind.FOREIGN or is_same_copy and verdict.is_right):
        return Verdict(Kind.FOREIGN, is_chosen=True, replaced=changed, holder=verdict.holder,
                       has_copies=has_copies, has_log=has_log)
    if found.loss and verdict.is_right:
        return Verdict(Kind.EMPTIED, is_recorded=is_recorded, loss=found.loss,
                       has_copies=has_copies, has_log=has_log)
    return replace(verdict, is_recorded=is_recorded,
                   has_copies=has_copies and not verdict.is_right,
                   has_log=has_log and not verdict.is_right,
                   unused=_unused(found) if verdict.is_right and is_recorded else ())


def _unused(found: Found) -> tuple[str, ...]:
    if found.holding is None or found.used is None:
        return ()
    places = found.holding.places
    return tuple(part for part in found.holding.lasting if part not in found.used
                 if places[part].folder and found.folders.get(part) == places[part].folder)


def _damage(found: Found) -> tuple[tuple[str, ...], tuple[str, ...]]:
    """The recorded parts that are gone, and those that have another folder."""
    places = found.holding.places if found.holding is not None else {}
    wrong = sorted(part for part, folder in found.folders.items() if (
        places[part].is_used and _differs(places[part], folder) if part in places else not folder))
    return (tuple(part for part in wrong if not found.folders[part]),
            tuple(part for part in wrong if found.folders[part]))


def _differs(recorded: Place | None, folder: str) -> bool:
    return recorded is not None and recorded.folder not in ('', folder)


def _changed(holding: Holding | None, used: Mapping[str, Place]) -> tuple[str, ...]:
    """The parts that containers use in place of the recorded ones. An added part is not one."""
    if holding is None:
        return ()
    added = sorted(part for part in used.keys() - holding.places.keys() if used[part].is_lasting)
    if added and any(holding.places[part].is_used for part in set(holding.lasting) - used.keys()):
        return tuple(added)
    return tuple(sorted(part for part, place in used.items()
                        if _differs(holding.places.get(part), place.folder)))


def _compare(found: Found, holding: Holding | None, known: Known) -> Verdict:
    """:param holding: None if the data is new on this host."""
    entry, copied = known.entry, known.copies.lineage
    if holding is not None:
        identity, parts = holding.identity, holding.lasting
    else:
        # The first versions recorded nothing on the target of a move.
        is_unrecorded = known.moved == found.instance and not (found.holding or known.is_holder)
        identity = copied if copied and is_unrecorded else found.instance
        parts = tuple(part for part, place in (found.used or {}).items() if place.is_lasting)
    holder = known.holder
    # Its last host knows best what older versions have done with the data.
    is_upgraded = holding is not None and not holding.generation and holding.number is None
    is_held = holder and identity != entry.identity and not set(parts).isdisjoint(entry.parts)
    if is_held and not (is_upgraded and known.is_last_host):
        return Verdict(Kind.FOREIGN, is_chosen=True, holder=holder)
    if _is_rolled_back(found.holding, known):
        return Verdict(Kind.OLDER, is_chosen=holding is None or holding.instance != found.instance)
    if copied not in (None, '', identity):
        return Verdict(Kind.FOREIGN, is_chosen=True)
    if holding is None:
        return Verdict(Kind.AHEAD, identity=identity)
    is_current = (identity, holding.generation) == (entry.identity, entry.generation)
    if not is_current and identity == entry.identity and _is_outdated(holding, known):
        return Verdict(Kind.OLDER, is_chosen=holding.instance != found.instance, holder=holder)
    has_all = found.used is None or {*found.used, *_unused(found)} >= holding.places.keys()
    return Verdict(Kind.CURRENT if is_current else Kind.AHEAD, identity=identity,
                   history=holding.history if has_all else ())


def _is_rolled_back(holding: Holding | None, known: Known) -> bool:
    """Whether the entry names this host with a generation that it does not know."""
    if not known.is_holder:
        return False
    if holding is None:
        return True
    is_behind = holding.number is not None and holding.number <= known.entry.number
    return is_behind and holding.generation != known.entry.generation


def _is_outdated(holding: Holding, known: Known) -> bool:
    """Whether newer data exists than a Holding that is not the generation of the entry."""
    copies, number = known.copies.hosts.values(), holding.number
    if number is not None and number > known.entry.number:
        return False
    if number is None and known.is_last_host:
        # It has just arrived, unless this host was rolled back to that moment.
        return any(holding.generation in each.seals for each in copies)
    # Older versions drop the number of a copy.
    return bool(known.holder) or any(
        (each.generation or known.entry.number) > (number or 0) for each in copies)
