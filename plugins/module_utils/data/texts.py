# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A Verdict in words, with what a person can do about it. Pure."""

from __future__ import annotations

from ..lib.problems import kinds
from ..lib.problems.problem import Problem
from ..lib.timestamps import time_of
from .entries import Entry
from .verdict import Kind, Verdict


def reason(verdict: Verdict) -> str:
    """What is wrong with the data, or ''."""
    if verdict.bypassed:
        return 'it uses a local folder instead of the network storage at %s' % ', '.join(
            verdict.bypassed)
    if verdict.kind is Kind.OLDER:
        newer = 'its copies on other hosts' if verdict.has_copies else 'it was, as after a rollback'
        return 'its data here is older than %s' % (
            'that on %s' % verdict.holder if verdict.holder else newer)
    if verdict.kind is Kind.FOREIGN and verdict.holder:
        return 'its data is on %s, and it uses other data here' % verdict.holder
    damage = ['%s is gone' % part for part in verdict.gone]
    damage += ['%s has other data than before' % part for part in verdict.replaced]
    if verdict.kind is Kind.FOREIGN and not damage:
        return 'other hosts have copies of other data'
    return '; '.join(damage) or verdict.loss


def with_remedy(verdict: Verdict, name: str) -> str:
    """The reason and its remedy, or ''. :param name: that of the application."""
    found = reason(verdict)
    return found and '%s. %s' % (found, _remedy(verdict, name))


def wrong_data(verdict: Verdict, name: str) -> Problem | None:
    """The same as a Problem. All parts that find it report this value, so it is shown once."""
    if not reason(verdict):
        return None
    text = 'the data of %s is in doubt: %s' % (name, reason(verdict))
    return Problem(kinds.WRONG_DATA, text, _remedy(verdict, name), name)


def _former(verdict: Verdict) -> str:
    """The value of --to that loses least."""
    if not verdict.has_log:
        return 'copy'
    # The log may end with the statement that has emptied the database.
    is_emptied = verdict.kind is Kind.EMPTIED
    return 'TIME --exact, with a time before the loss' if is_emptied else 'latest --exact'


def _remedy(verdict: Verdict, name: str) -> str:
    if verdict.bypassed:
        remedy = 'Mount the storage, and restart it. If the local folder is right'
    elif verdict.has_copies and not verdict.holder and verdict.kind is not Kind.OLDER:
        remedy = ('To get the former data back: ringfleet restore %s --to %s. If the data here '
                  'is right' % (name, _former(verdict)))
        if not verdict.is_chosen:
            # A copy lacks the last writes.
            remedy = 'First check that its disk is mounted. ' + remedy
    elif verdict.kind is Kind.EMPTIED:
        remedy = 'If that is right'
    elif verdict.holder:
        remedy = 'Remove it here, and deploy it on %s. If the data here is right' % verdict.holder
    elif verdict.kind is Kind.OLDER and not verdict.has_copies:
        remedy = '"ringfleet data" on its former hosts may show newer data. If this is right'
    elif verdict.kind is Kind.OLDER:
        remedy = ('To start the newest copy, stop it and run here: ringfleet use-copy %s. If the '
                  'data here is right' % name)
    elif verdict.is_chosen:
        remedy = 'Deploy it with its former data. If the data here is right'
    else:
        remedy = 'Bring the data back. If what is there is right'
    return '%s: ringfleet accept-data %s' % (remedy, name)


def against_move(verdict: Verdict, name: str) -> str:
    """Why data must not move, with the remedy."""
    if not verdict.unused:
        return with_remedy(verdict, name)
    return ('%s would stay behind, because no container uses it. Start its service, or remove it. '
            'To leave it here: ringfleet accept-data %s' % (', '.join(verdict.unused), name))


def lost_since(entry: Entry, *hosts: str) -> str:
    """The times after which writes on these hosts of ``entry.forks`` are missing."""
    files, database = min(entry.forks[each] for each in hosts), min(map(entry.replayed_to, hosts))
    if database != files and any(entry.replay_of(each).has_other_data for each in hosts):
        return '%s (database) and %s (other files)' % (time_of(database), time_of(files))
    return str(time_of(database))


def left_behind(name: str, entry: Entry) -> list[Problem]:
    """The problems of an application whose failovers may have left writes behind."""
    hosts = tuple(sorted(entry.forks))
    if not hosts:
        return []
    is_replayed = all(entry.replay_of(each).reached_at for each in hosts)
    text = 'application %s lacks what it wrote on %s after %s, because %s' % (
        name, ' and '.join(hosts), lost_since(entry, *hosts),
        'of a failover' if is_replayed else 'a failover started its copy')
    for container, at in sorted(one for each in hosts
                                for one in entry.replay_of(each).saved_at.items()):
        text += '. Its container %s had last saved at %s' % (container, time_of(at))
    if silent := sorted({name for each in hosts for name in entry.replay_of(each).silent}):
        text += '. %s did not answer then, and may have a longer log' % ' and '.join(silent)
    remedy = ('If the disk has survived, "ringfleet data" on %s will show it. '
              'Once you have it, or if it is lost, run: ringfleet accept-data %s'
              % (' and '.join(hosts), name))
    return [Problem(kinds.DATA_LEFT_BEHIND, text, remedy, name, peers=hosts), *(
        Problem(kinds.REPLAY_FAILED, 'application %s has started from its plain copy. %s' % (
            name, failure), 'To dismiss this: ringfleet accept-data %s' % name, name, subject=each)
        for each in hosts if (failure := entry.replay_of(each).failure))]
