# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a MoveRow contains: the request to move a workload, which is sent to the workload's owner, and the plan that the owner makes of it."""
from __future__ import annotations

from dataclasses import dataclass, field, replace

from ...cluster.host_states import DOWN
from ...engine.create_request import ports_of
from ...engine.health import grace_s
from ...errors import MoveRefused, ProtocolError
from ...from_dict import FromDict
from ...model import FAILOVER, STOP_FIRST, MovePlan
from ...rpc import envelope
from ...cluster.scheduler.cooldown import ASKED, DOWN as HOST_IS_DOWN, Cause
from ...workloads.data import data_in, mode_of
from ...workloads.idle import staying_down
from ...workloads.workloads import stop_timeout_s
from .state_machine import COMMITTED, DECLINED, IMAGE_READY, IMAGE_WANTED, NO_IMAGE, SOURCE_ENDS, TARGET_ENDS

METHOD = 'move.ask'
_REMEMBERED = 1000


@dataclass(frozen=True)
class MoveRequest(FromDict):
    """Asks the owner ``source`` to move a workload. If ``target`` is '', the owner chooses the best host.

    ``by``: who requests the move, for people. ``trigger``, ``resource`` and ``reasons``: see cluster.scheduler.cooldown.Cause. Hosts not to choose:
    ``declined`` have just declined the workload, ``failed`` recently failed to start it, ``avoid`` will be drained next.
    ``notes``: {host: why it declined}. ``limits``: why other workloads stay that might have moved instead.
    ``version``: hash of the stored creation request of another version, which is to run on the target with the data. ``deployed``: see ``as_target``.
    ``prepared_on``: the host that has prepared a failover. It is chosen if it can take the workload.
    """
    name: str
    source: str
    target: str = ''
    by: str = 'unknown'
    trigger: str = ASKED
    resource: str = ''
    reasons: tuple = ()
    declined: tuple = ()
    notes: dict = field(default_factory=dict)
    failed: tuple = ()
    avoid: tuple = ()
    limits: tuple = ()
    version: str = ''
    deployed: str = ''
    prepared_on: str = ''

    @property
    def cause(self):
        """The Cause of the move."""
        return Cause(self.trigger, self.resource, self.reasons)

    def reason(self, decision):
        """The reason to record with a decision: who requested the move, why, and what was decided."""
        return 'requested by %s: %s' % (self.by, '; '.join((*self.reasons, decision)))


def send(store, ident, request, to=''):
    """Store a MoveRequest, then add it to the open moves of the source, or of the host ``to`` if the source is down."""
    store.put_move(ident, asked=envelope.request(METHOD, request.to_dict(), ident))
    store.index_move(to or request.source, ident, request.name)


def move_request(move):
    """The MoveRequest in a MoveRow. :raises ProtocolError: this version does not understand it."""
    return MoveRequest.from_dict(envelope.parse_request(move.asked)[2])


def readable_plan(move):
    """The MovePlan in a MoveRow. None if there is no row, no plan yet, or a plan that this version does not understand."""
    try:
        return plan_of(move) if move is not None else None
    except ProtocolError:
        return None


def plan_of(move):
    """The MovePlan in a MoveRow, or None if there is no plan yet. :raises ProtocolError: this version does not understand it."""
    if not move.request:
        return None
    _ident, _method, params = envelope.parse_request(move.request)
    return MovePlan.from_dict(params)


def plan_from(spec, row, used, **more):
    """The MovePlan of a workload. Needs only its Spec, so that a failover can be planned on a host that never ran the workload.

    :param used: the workload's last LoadReport, or None. :param more: id, source, target, trigger, running, planned_at; optionally other fields.
    """
    requests, configs = spec.request['containers'], spec.configs
    mode = mode_of(spec.labels, spec.request['data'] + spec.request['shared']) if more['running'] else STOP_FIRST
    return MovePlan(
        name=row.name, exclusive=row.exclusive, epoch=row.epoch, instance=row.instance, spec_hash=spec.digest,
        images={name: image.to_dict() for name, image in spec.images.items()}, host_names=spec.host_names,
        stop_timeout=sum(stop_timeout_s({'Config': config}) for config in configs), health_grace=sum(grace_s({'Config': config}) for config in configs),
        ports=tuple(port for each in requests for port in ports_of(each)),
        memory=max(sum(config['HostConfig'].get('MemoryReservation') or 0 for config in configs), used.memory_used if used else 0),
        cpu=used.cpu_used if used else 0.0, **dict({'mode': mode, 'containers': {each['name']: '' for each in requests}}, **more))


def replacement_of(row, version):
    """MovePlan.replacement for another version of a workload. :param version: its Spec."""
    found = plan_from(version, row, None, id='', source='', target='', running=True)
    return {each: getattr(found, each) for each in ('spec_hash', 'images', 'containers', 'ports', 'health_grace', 'idle', 'running')}


def failover_plan(spec, row, used, copy, **more):
    """The MovePlan of a workload whose host is down. Arguments as for ``plan_from``. :param copy: the StandbyCopy with which it starts, or None."""
    if copy is not None and copy.host_names:
        spec = replace(spec, host_names=copy.host_names)
    # A streamed log has the work of the jobs that have run since the copy.
    idle = staying_down(spec.request, row, copy.idle if copy is not None and not copy.streams else None)
    return plan_from(spec, row, used, source=row.owner, target='', trigger=HOST_IS_DOWN, mode=FAILOVER, running=True, idle=idle,
                     data=tuple(map(str, data_in(spec.request))), data_size=copy.size if copy is not None else 0, **more)


def as_target(plan):
    """A MovePlan as its target sees it.

    If the target creates another version of the workload, ``replacement`` has the fields of the plan that differ. It also has ``deployed``, the id of the
    containers on the target with which a user has deployed that version: they give way to those of the move.
    """
    if plan.again:
        plan = replace(plan, idle=tuple(each for each in plan.idle if each not in plan.again))
    return MovePlan.from_dict({**plan.to_dict(), **plan.replacement}) if plan.replacement else plan


def open_move_of(store, host, name, but=''):
    """The id of a move that still has to act on this host's copy of a workload, or ''. The workload's row may no longer name that move.

    :param but: id of a move to ignore.
    """
    for ident, listed in store.open_moves(host).items():
        move = store.move(ident) if ident != but and listed.name in ('', name) else None
        plan = readable_plan(move) if move is not None and move.request else None
        if plan is None or plan.name != name:
            continue
        leaves = plan.source == host and move.source_step not in SOURCE_ENDS
        comes = plan.target == host and COMMITTED in move.target_times and move.target_step not in TARGET_ENDS
        if leaves or comes:
            return ident
    return ''


def replaced_by(store, row):
    """The MovePlan with which the present version of a workload has replaced a former one. It may have moved since.

    :param row: its WorkloadRow. :raises MoveRefused: there is none.
    """
    moves, instance = {move.instance: move for move in store.moves() if move.instance}, row.instance
    while instance in moves:
        plan = readable_plan(moves.pop(instance))
        if plan is not None and plan.replacement:
            return plan
        instance = plan.instance if plan is not None else ''
    raise MoveRefused('The present version of application %s has not replaced one on another host' % row.name, 'Deploy the version that you want.')


class MoveReader:
    """Reads moves for queries that are repeated every second. Moves that have ended no longer change, so they are read only once."""

    def __init__(self, store):
        self._store = store
        self._ended = {}
        self._open = {}

    def read(self, idents, listed=None):
        """The MoveRows with these ids, oldest first, without those that have expired.

        :param listed: the open moves of their source. With it, a move is read again only after an important step of its target.
        """
        before, listed = self._ended, listed or {}
        found = [before.get(ident) or self._open.get((ident, listed.get(ident))) or self._store.move(ident) for ident in sorted(set(idents))]
        found = [move for move in found if move is not None]
        self._open = {(move.id, listed[move.id]): move for move in found
                      if move.id in listed and listed[move.id].changed_at and not listed[move.id].is_ahead_of(move)}
        ended = {move.id: move for move in found if move.source_step in SOURCE_ENDS and move.target_step in TARGET_ENDS}
        # Replaced as a whole, because several queries may run at the same time.
        self._ended = dict(sorted({**before, **ended}.items())[-_REMEMBERED:])
        return found


def last_of(store, ident, host):
    """The MoveRow of the last attempt: of this move, or of the last one that followed it because a target declined. None if it has expired."""
    move = store.move(ident) if ident else None
    while move is not None:
        following = store.move(next_id(move.id))
        # After a crash the request may be stored but not listed in the host's open moves. Such a request is never answered, so ignore it.
        if following is None or (not following.source_step and following.id not in store.open_moves(host)):
            return move
        move = following
    return None


def next_id(ident):
    """The id of the move to the next-best host. Always the same for a given id, so that a repeated request creates no second move."""
    parts = ident.split('-')
    number = int(parts[2]) if len(parts) > 2 else 1
    return '-'.join(parts[:2] + [str(number + 1)])


def send_next_best(store, move, plan, host):
    """If the planner's choice declined, request a move to the next-best host. Returns the id of the new move, or ''.

    :param host: this host, which acts as the source.
    """
    request = move_request(move)
    # In a failover the source cannot send the image, so a target that cannot get it elsewhere counts as declined.
    missing = plan.mode == FAILOVER and IMAGE_WANTED in move.target_times and IMAGE_READY not in move.target_times
    if request.target or not (move.target_step == DECLINED or missing):
        return ''
    following = next_id(move.id)
    notes = {**request.notes, plan.target: NO_IMAGE % plan.target if missing else move.target_note}
    send(store, following, replace(request, declined=request.declined + (plan.target,), notes=notes), host)
    return following


def coordinator_of(plan, hosts):
    """The host that acts in place of the source of a failover, or ''. :param hosts: HostRows."""
    row = next((each for each in hosts if each.host == plan.source), None)
    if row is None or plan.mode != FAILOVER:
        return ''
    # After the return of a host, its row still names its last coordinator.
    acts_itself = plan.source_lives and row.state != DOWN and not (plan.exclusive and row.lease_expired)
    return '' if acts_itself else row.coordinator
