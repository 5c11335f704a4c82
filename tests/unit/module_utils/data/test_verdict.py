# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The verdict for each combination of what a host finds and what the ring has."""
from __future__ import annotations

from dataclasses import replace
from types import MappingProxyType

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.cluster.standby_copies import StandbyCopies, StandbyCopy
from ansible_collections.ringfleet.core.plugins.module_utils.data.entries import Entry, Holding, Place
from ansible_collections.ringfleet.core.plugins.module_utils.data.verdict import Found, Kind, Known, Verdict, judge

DB, MORE = 'volume db', 'folder /srv/more'
SAME, OTHER, ADDED = {DB: Place('/db', 'f1')}, {DB: Place('/db', 'f2')}, {MORE: Place('/srv/more', 'f3')}
HOLDING = Holding('first', 'c1', SAME, 'g5', 5, ('m1',))
ENTRY = Entry('first', 'g5', 5, 'h1', (DB,))
LATER = replace(ENTRY, generation='g6', number=6, host='h2')
UNRELATED = replace(LATER, identity='second')
CURRENT = Verdict(Kind.CURRENT, is_recorded=True, identity='first', history=('m1',))
AHEAD = replace(CURRENT, kind=Kind.AHEAD)
OLDER = Verdict(Kind.OLDER, is_recorded=True)
BEHIND = replace(OLDER, has_copies=True)
CHOSEN = Verdict(Kind.FOREIGN, is_chosen=True)
NEW = Found('c2', used=SAME)


def found(instance='c1', folder='f1', used=MappingProxyType(SAME), filled=(), loss='', **holding):
    return Found(instance, replace(HOLDING, **holding), {DB: folder}, frozenset(filled), used, loss=loss)


def copies(lineage='first', **copy):
    return StandbyCopies({'h3': StandbyCopy(lineage=lineage, **copy)})


CASES = {
    'the generation of the entry': (found(), Known(ENTRY), CURRENT),
    'containers were not inspected': (found(used=None), Known(ENTRY), CURRENT),
    'new containers with the same folders': (found('c2'), Known(ENTRY), CURRENT),
    'an added part': (found(used={**SAME, **ADDED}), Known(ENTRY), CURRENT),
    'a dropped part ends the history': (found(places={**SAME, **ADDED}), Known(ENTRY), replace(CURRENT, history=())),
    'a folder whose identity was never known': (found(places={DB: Place('/db')}), Known(ENTRY), CURRENT),
    'containers without data': (found(used={}), Known(LATER, holder='h2'), Verdict(Kind.CURRENT)),

    'no ring': (found(), None, Verdict(Kind.UNKNOWN, is_recorded=True)),
    'no ring and no record': (NEW, None, Verdict(Kind.UNKNOWN)),
    'no record and no containers': (Found('c1'), Known(ENTRY), Verdict(Kind.UNKNOWN)),
    'only the folder of former containers is gone': (found('c2', '', None), Known(ENTRY), Verdict(Kind.UNKNOWN)),

    'a folder is gone': (found(folder=''), None, Verdict(Kind.MISSING, gone=(DB,))),
    'an unrecorded folder is gone': (replace(found(), folders={MORE: ''}), None, Verdict(Kind.MISSING, gone=(MORE,))),
    'another folder that is empty': (found(folder='f2'), Known(ENTRY), Verdict(Kind.MISSING, replaced=(DB,))),
    'another folder with files': (found(folder='f2', filled=[DB]), Known(ENTRY), Verdict(Kind.FOREIGN, replaced=(DB,))),

    'network storage is bypassed': (replace(found(), bypassed=('/nfs',)), None, replace(CHOSEN, bypassed=('/nfs',))),
    'the same containers use only other parts': (found(used=ADDED), Known(ENTRY), replace(CHOSEN, replaced=(MORE,))),
    'new data would replace copies': (found('c2', 'f2', OTHER), Known(ENTRY, copies()), replace(CHOSEN, replaced=(DB,), has_copies=True)),
    'another host has these parts': (NEW, Known(LATER, holder='h2'), replace(CHOSEN, holder='h2')),
    'recorded data of another identity': (found(), Known(UNRELATED, holder='h2'), replace(CHOSEN, holder='h2', is_recorded=True)),
    'copies of other data': (NEW, Known(copies=copies()), replace(CHOSEN, has_copies=True)),
    'a move does not vouch for replaced data': (found('c2', 'f2', OTHER), Known(copies=copies(), moved='c2'), replace(CHOSEN, replaced=(DB,), has_copies=True)),
    'an upgraded former host': (found(generation='', number=None), Known(UNRELATED, holder='h2'), replace(CHOSEN, holder='h2', is_recorded=True)),

    'the first deployment': (NEW, Known(), Verdict(Kind.AHEAD, identity='c2')),
    'new data without copies': (found('c2', 'f2', OTHER), Known(ENTRY), Verdict(Kind.AHEAD, identity='c2')),
    'another host has only other parts': (Found('c2', used=ADDED), Known(LATER, holder='h2'), Verdict(Kind.AHEAD, identity='c2')),
    'an anonymous volume': (Found('c2', used={DB: Place('/db', 'f1', False)}), Known(LATER, holder='h2'), Verdict(Kind.AHEAD, identity='c2')),
    'copies of an older version': (NEW, Known(copies=copies('')), Verdict(Kind.AHEAD, identity='c2')),
    'an older version moved it here': (NEW, Known(copies=copies(), moved=NEW.instance), Verdict(Kind.AHEAD, identity='first')),
    'the upgraded last host': (found(generation='', number=None), Known(UNRELATED, holder='h2', is_last_host=True), AHEAD),
    'a crash before the ring had it': (found(generation='g7', number=7), Known(LATER, holder='h2'), AHEAD),
    'a new ring': (found(), Known(), AHEAD),
    'it has just arrived': (found(number=None), Known(LATER, copies(), 'h2', is_last_host=True), AHEAD),
    'the newer data no longer exists': (found(), Known(LATER, copies(generation=5)), AHEAD),

    'another host has a later generation': (found(), Known(LATER, holder='h2'), replace(OLDER, holder='h2')),
    'the same number with another id': (found(number=6), Known(LATER, holder='h2'), replace(OLDER, holder='h2')),
    'a person deployed it with older data': (found('c2'), Known(LATER, holder='h2'), replace(OLDER, holder='h2', is_chosen=True)),
    'a move that never committed': (found(number=None), Known(LATER, holder='h2'), replace(OLDER, holder='h2')),
    'a copy is newer': (found(), Known(LATER, copies(generation=6)), BEHIND),
    'a copy without a number': (found(), Known(LATER, copies()), BEHIND),
    'rolled back to its arrival': (found(number=None), Known(LATER, copies(seals=('g5',)), is_last_host=True), BEHIND),
    'older data stays older when it is emptied': (found(loss='empty'), Known(LATER, copies()), BEHIND),

    'emptied': (found(loss='empty'), Known(ENTRY), Verdict(Kind.EMPTIED, is_recorded=True, loss='empty')),
}


@pytest.mark.parametrize('here, known, verdict', CASES.values(), ids=CASES)
def test_the_verdict(here, known, verdict):
    assert judge(here, known) == verdict


def test_the_cases_cover_every_kind():
    assert {judge(here, known).kind for here, known, _verdict in CASES.values()} == set(Kind)


@pytest.mark.parametrize('kind, is_right, may_start, is_own', [
    (Kind.CURRENT, True, True, True), (Kind.AHEAD, True, True, True), (Kind.OLDER, False, False, False), (Kind.FOREIGN, False, False, True),
    (Kind.MISSING, False, False, True), (Kind.EMPTIED, False, True, True), (Kind.UNKNOWN, False, True, True)])
def test_chosen_data_may_start_and_move_but_only_right_data_replaces_copies(kind, is_right, may_start, is_own):
    recorded, chosen = Verdict(kind, is_recorded=True), Verdict(kind, is_chosen=True)
    assert (recorded.is_right, recorded.may_start, recorded.may_move, recorded.is_own) == (is_right, may_start, is_right, is_own)
    assert (chosen.is_right, chosen.may_start, chosen.may_move, chosen.is_own) == (is_right, True, True, False)
