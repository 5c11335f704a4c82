# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The exceptions of ringfleet. Each has a message that names the object and the problem, and a remedy.

They pass the socket as the ``data`` of a JSON-RPC error and are raised as the same class on the other side, so a module reports exactly what the
watcher found.
"""
from __future__ import annotations


class RingfleetError(Exception):
    """Base of all errors.

    :param message: the object and its problem. :param remedy: what the reader can do; '' if nothing.
    """

    def __init__(self, message, remedy=''):
        super().__init__(message)
        self.message = message
        self.remedy = remedy

    def __str__(self):
        return '%s. %s' % (self.message.rstrip('.'), self.remedy) if self.remedy else self.message

    def to_data(self):
        """The error as the data of a JSON-RPC error: ``{kind, message, remedy}``."""
        return {'kind': type(self).__name__, 'message': self.message, 'remedy': self.remedy}


class ConfigError(RingfleetError):
    """A setting is missing, unknown or of the wrong type."""


class WatcherUnavailable(RingfleetError):
    """The local watcher cannot be reached through its socket."""


class NotPermitted(RingfleetError):
    """Only root may call this method."""


class ProtocolError(RingfleetError):
    """A message is malformed, or its method or version is unknown. ``code`` is the error code of JSON-RPC 2.0."""

    def __init__(self, message, remedy='', code=-32600):
        super().__init__(message, remedy)
        self.code = code


class StoreError(RingfleetError):
    """Base of the errors of the fleet's store."""


class StoreUnavailable(StoreError):
    """The store did not execute the request. A conditional write was definitely not applied."""


class OutcomeUnknown(StoreError):
    """A conditional write may have been applied or not, and the attempt to find out failed."""


class Conflict(StoreError):
    """The row has changed since it was read."""


class EngineError(RingfleetError):
    """The Docker engine refused a request or failed to execute it."""


class EngineUnavailable(EngineError):
    """The Docker engine cannot be reached."""


class ContainerLocked(EngineUnavailable):
    """Docker answers no requests about one container, for example during ``docker cp``. Other containers are not affected."""


class TransferTimeout(EngineError):
    """A transfer of data was ended at its time limit."""


class NoSuchContainer(EngineError):
    """The engine has no such container."""


class NoSuchImage(EngineError):
    """The engine has no such image."""


class NoSuchVolume(EngineError):
    """The engine has no such volume."""


class NoSuchNetwork(EngineError):
    """The engine has no such network."""


class FilesError(RingfleetError):
    """Configuration files of a workload cannot be read or written on this host."""


class NetworkError(RingfleetError):
    """The packet filter of this host cannot be changed or read."""


class FenceError(RingfleetError):
    """A fence agent has failed, or its answer cannot be true."""


class InvalidName(RingfleetError):
    """A name breaks the rules for names."""


class UnknownHost(RingfleetError):
    """The fleet has no host of this name."""


class UnknownWorkload(RingfleetError):
    """The fleet has no managed workload of this name."""


class UnknownMove(RingfleetError):
    """There is no move with this id."""


class LabelError(RingfleetError):
    """A ``ringfleet.*`` label is invalid."""


class NotMovable(RingfleetError):
    """The workload cannot be recreated on another host without changing it."""


class MoveRefused(RingfleetError):
    """The move cannot start: wrong owner, another open move, or an unsuitable target.

    :param considered: the candidate hosts, as cluster.scheduler.decision_log.Considered. Not sent over the socket.
    """

    def __init__(self, message, remedy='', considered=None):
        super().__init__(message, remedy)
        self.considered = considered


class NotAdopted(MoveRefused):
    """The workload was created again or stopped just now, and its row does not show that yet."""


class SameSource(MoveRefused):
    """The target of a move keeps its own project folder, which builds the same images."""

    # rsync passes on nothing but a line of text, so the sender looks for this code in it.
    CODE = '[same-source]'


class AdoptionRefused(RingfleetError):
    """A workload cannot be adopted or released now, because it is being moved or no longer on its host."""


class LockRefused(RingfleetError):
    """A workload cannot be locked or unlocked, because someone else has locked it or it is being moved."""


class RequestExpired(RingfleetError):
    """A host read a request after its deadline and did not carry it out."""


class StateRefused(RingfleetError):
    """The state of a host does not allow the operation."""


class ScaleRefused(RingfleetError):
    """An application cannot have replicas, or a host cannot start or remove one."""


class DrainRefused(RingfleetError):
    """A host cannot be drained, because it is the last one or the others lack room for its workloads."""


class DrillRefused(RingfleetError):
    """A drill cannot begin, or its result is not known."""


class HistoryError(RingfleetError):
    """A restore point cannot be made, found or restored."""


class OperationRefused(RingfleetError):
    """An operation is unknown, or cannot be started or cancelled now."""


class JobRefused(RingfleetError):
    """A job is unknown, or cannot run or be cleared now."""


class NoRepository(HistoryError):
    """There is no repository of restic at a location."""


class WrongPassword(HistoryError):
    """A repository of restic has no key for a password."""


class CannotSave(HistoryError):
    """A storage does not take the data of restic, for example because it is full."""


class RotationRefused(RingfleetError):
    """The fleet's keys cannot be changed or found."""


class ReplayFailed(HistoryError):
    """The streamed log of a database cannot be replayed onto its copy."""


class ExitRefused(RingfleetError):
    """A host cannot leave the fleet, because it still has workloads or the others cannot work without it."""


class SpecTooLarge(NotMovable):
    """The sealed creation request exceeds the limit for a row (1 MiB)."""


class SealError(RingfleetError):
    """A sealed creation request cannot be decrypted with this host's key."""


class SampleError(RingfleetError):
    """A resource value cannot be read from the kernel's files."""


def _subclasses(base):
    yield base
    for child in base.__subclasses__():
        yield from _subclasses(child)


def from_data(data, message=''):
    """Rebuild an error from the result of ``to_data``. A kind that this version does not know becomes a RingfleetError."""
    kinds = {kind.__name__: kind for kind in _subclasses(RingfleetError)}
    data = data if isinstance(data, dict) else {}
    kind = kinds.get(data.get('kind'), RingfleetError)
    return kind(data.get('message', message), data.get('remedy', ''))


def report(module, work):
    """Run an Ansible module: return the result of ``work()`` to Ansible, or report its error through ``fail_json``."""
    try:
        result = work()
    except RingfleetError as exc:
        module.fail_json(msg=str(exc), kind=type(exc).__name__, remedy=exc.remedy)
    except OSError as exc:
        module.fail_json(msg='%s: %s' % (exc.filename or 'The host', exc.strerror or exc))
    module.exit_json(**result)
