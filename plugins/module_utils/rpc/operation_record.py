# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The record of an operation. Moves, drains and replicas are shown as one, too. Pure."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any, NamedTuple

OPEN, DONE, FAILED, CANCELLED = 'open', 'done', 'failed', 'cancelled'
# Its host is down or has long been silent. The host reports the outcome when it returns.
UNKNOWN = 'unknown'
BACKUP, DEPLOYMENT, DRILL = 'backup', 'deployment', 'drill'
# Of a deployment by Watchtower or plain Compose, and of a replica.
SUPERVISION = 'supervision'
RESTORE, ROLLBACK, RESTORE_AS, RESTORE_INTO, TRIAL, PLACEMENT = READING_POINTS = (
    'restore', 'rollback', 'restore-as', 'restore-into', 'trial', 'placement')
# These have their own protocols. The id of the last two is "kind:subject".
MOVE, DRAIN, REPLICAS = 'move', 'drain', 'replicas'


# Not a dataclass: importing dataclasses would slow down the start of every command.
class Operation(NamedTuple):
    """Every member and every reader sees it, so it must have no secret."""

    id: str = ''
    kind: str = ''
    # The application or the host that it works on.
    subject: str = ''
    # The host that carries it out.
    host: str = ''
    # Wall-clock milliseconds, 0 if unknown.
    began_at: int = 0
    ended_at: int = 0
    outcome: str = OPEN
    step: str = ''
    waits_for: str = ''
    # Of the transfer in this step. Both are 0 without one.
    done_bytes: int = 0
    total_bytes: int = 0
    can_cancel: bool = False
    # The result for people, and for programs.
    message: str = ''
    result: Mapping[str, Any] = {}

    @classmethod
    def from_dict(cls, data: Mapping[str, Any]) -> Operation:
        """Ignores the keys of newer versions. A module gets None for a time that is unknown."""
        return cls(**{key: data[key] for key in cls._fields if data.get(key) is not None})

    def to_dict(self) -> dict[str, Any]:
        """All fields."""
        return dict(self._asdict(), result=dict(self.result))

    @property
    def is_open(self) -> bool:
        """Whether it is under way."""
        return self.outcome == OPEN

    @property
    def title(self) -> str:
        """Its name in a sentence, such as "backup of shop"."""
        nouns = {RESTORE_AS: 'restore', RESTORE_INTO: 'restore', REPLICAS: 'update of the replicas'}
        if self.kind == PLACEMENT:
            return 'choice of a host for %s' % self.subject
        noun = nouns.get(self.kind, self.kind or 'operation')
        return '%s of %s' % (noun, self.subject) if self.subject else noun

    def ended(self, outcome: str, message: str, at: int = 0) -> Operation:
        """The same operation after its end."""
        return Operation(self.id, self.kind, self.subject, self.host, self.began_at, at, outcome,
                         message=message)

    def lost(self) -> Operation:
        """The same operation after its host has stopped answering."""
        remedy = '"ringfleet operations --all" shows its end when the host returns.'
        if self.kind in (RESTORE, ROLLBACK):
            remedy = ('If the application fails over, it has its former data. Otherwise the host '
                      'completes or undoes the restore when it returns.')
        elif self.kind == BACKUP:
            remedy = '"ringfleet history %s" shows whether the point was made.' % self.subject
        return self.ended(UNKNOWN, 'Host %s has stopped answering during the %s. %s' % (
            self.host, self.title, remedy))


def of_move(move: Mapping[str, Any]) -> Operation:
    """:param move: as in the answer of move.info."""
    times = [each['at'] for each in move['steps']] or [0]
    found = Operation(move['id'], MOVE, move['name'], move['source'], times[0])
    if move['outcome'] in ('open', 'committed'):
        return found._replace(step=_step_of(move),
                              waits_for=move['waits_for'] if move['stuck_s'] else '')
    return found.ended(DONE if move['outcome'] == 'done' else FAILED, outcome_of(move), times[-1])


def is_sending(move: Mapping[str, Any]) -> bool:
    """Whether the source of a move may be sending data."""
    return (move['outcome'], move['target_step']) == ('open', 'created')


def _step_of(move: Mapping[str, Any]) -> str:
    step, target = move['target_step'], move['target'] or 'another host'
    if step in ('declined', 'failed', 'withdrawn'):
        return 'giving up, because %s cannot take it' % target
    if step == 'stuck':
        return 'it does not start on %s: %s' % (target, move['target_note'])
    if step in ('admitted', 'image wanted'):
        return 'bringing its images to %s' % target
    if step in ('', 'image ready'):
        return 'preparing it on %s' % target
    if step == 'created' and move['source_step'] == 'copying data':
        return 'copying its data to %s while it runs' % target
    if step == 'created' and move['mode'] == 'stop-first':
        times = {each['step']: each['at'] for each in move['steps']}
        round_s = (times.get('source data copied', 0) - times.get('source copying data', 0)) // 1000
        return 'stopping it on %s, and copying what has changed%s' % (
            move['source'], ', which took %d s while it ran' % round_s if round_s >= 2 else '')
    if move.get('stopped'):
        return 'handing it over to %s' % target
    return 'starting it on %s, and waiting until it is healthy' % target


def outcome_of(move: Mapping[str, Any]) -> str:
    """What a person needs to know about a move that has ended, as a sentence."""
    if move['outcome'] == 'aborted':
        return 'Application %(name)s stays on %(source)s: %(source_note)s' % move
    if move['outcome'] == 'abandoned':
        return 'The move of %(name)s was abandoned: no host works on it.' % move
    if move['outcome'] == 'unhealthy':
        return ('Application %(name)s runs on %(target)s now but is not healthy: %(target_note)s. '
                'Check its log, or move it again.' % move)
    if move.get('stopped'):
        return 'Application %(name)s is on %(target)s now, and stays stopped.' % move
    return 'Application %(name)s runs on %(target)s.' % move


def of_drain(status: Mapping[str, Any]) -> Operation:
    """:param status: the answer of drain.status."""
    host, left = status['host'], status['left']
    found = Operation('%s:%s' % (DRAIN, host), DRAIN, host, host, status['since_at'])
    if status['ended']:
        return found.ended(FAILED if status['failure'] else DONE,
                           status['failure'] or '%s is %s.' % (host, status['state']))
    reasons = {each['name']: each['reason'] for each in status['blockers']}
    awaited = ['%s (%s)' % each for each in reasons.items()]
    awaited += [name for name in left if name not in reasons]
    if len(awaited) > 3:
        awaited[3:] = ['%d more' % (len(awaited) - 3)]
    return found._replace(step='moving its applications away', waits_for=', '.join(awaited),
                          can_cancel=True)


def of_replicas(info: Mapping[str, Any]) -> Operation:
    """:param info: the answer of replicas.info."""
    found = Operation('%s:%s' % (REPLICAS, info['name']), REPLICAS, info['name'])
    if info['ended']:
        return found.ended(FAILED if info['failure'] or info['shortage'] else DONE, info['message'])
    return found._replace(step=info['message'], waits_for=', '.join(
        each['name'] for each in info['replicas'] if each['state'] != 'healthy'))
