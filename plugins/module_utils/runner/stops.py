# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Who stopped a container? The only reader of Docker's events about signals and stops.

After a reboot, Docker shows the same for a container that the reboot stopped and for one that had
ended long before. A new watcher also receives the latest events again, among them the stops of its
predecessor. So the record ``runs`` has the containers that run, and those that the fleet stopped.
"""

from __future__ import annotations

import threading
from collections.abc import Callable, Collection, Mapping, Sequence
from dataclasses import dataclass
from logging import Logger

from ..engine.create_request import labels_of, name_of
from ..engine.interface import Event, Inspected
from ..engine.layer import ns_of
from ..errors import FilesError
from ..lib.clock import Clock
from ..lib.files.record import RecordFiles
from ..lib.timestamps import is_before
from ..names import LABEL_SERVICE, UP
from ..workloads.start_order import jobs_of
from .decision import Stopper

_RECORD = 'runs'
# Docker's events arrive within this time. If Docker is still up after it, it was not shutting down.
SETTLED_S = 10.0
# "docker restart" starts a container within this time of its stop.
_RESTART_S = 0.5
# A signal may begin a stop, which takes up to this long. The event "stop" follows "die" at once.
_STOP_FOLLOWS_S = {'kill': 30.0, 'die': 1.0}
# Databases may take this much longer.
_SLOW_STOP_S = 90.0
# If Docker goes away so soon after it stopped a container, it did that for its own shutdown.
_DOCKERS_OWN_S = 60.0
# A shutdown stops all containers within this time, and a deployment starts them.
_SHUTDOWN_MS = _DEPLOYMENT_MS = 600_000
# The times in the record are this old at most.
_REFRESH_MS = 60_000
# Exit codes after SIGKILL and SIGTERM.
_SIGNALLED = (137, 143)
# Docker's exit code for a container that ran when the power failed.
_LOST = 255
# SIGHUP, SIGUSR1 and SIGUSR2, with which programs usually reload their files.
_RELOADS = ('1', '10', '12')


@dataclass
class _Run:
    """The last run of a container. Times are seconds since the boot, as in the guard's receipts."""

    started_at: float | None = None
    ended_at: float | None = None
    # When Docker has reported a stop that is not the fleet's.
    stopped_at: float | None = None
    # Until then, a stop may be under way.
    stopping_until: float = 0.0
    is_signalled: bool = False
    has_stop_signal: bool = False
    is_killed: bool = False
    # By "docker stop" or "docker rm -f". Watchtower only sends signals, and begins with a mild one.
    is_meant: bool = False
    # Its time in the record when it ended, in case that turns out to be a shutdown.
    seen: int | None = None
    # When the run before it has ended by itself.
    crashed_at: float | None = None
    # Its row may still say that it is stopped.
    is_unrecorded: bool = False


class Stops:
    """The loop passes the events on. Any thread may ask, and may announce a stop.

    ``ident`` is the id of a container. ``before_boot``: those that ran before this host booted.

    :param fenced: returns {id: when the guard last stopped that container}.
    """

    def __init__(self, files: RecordFiles, clock: Clock,
                 fenced: Callable[[], Mapping[str, float]], log: Logger) -> None:
        self._files = files
        self._clock = clock
        self._fenced = fenced
        self._log = log
        self._lock = threading.RLock()
        known = files.read_record(_RECORD)
        self._written = {key: known.get(key, {}) for key in ('seen', 'own', 'interrupted')}
        # {id: wall-clock millisecond}: when it was last seen running; when the fleet stopped it;
        # when the fleet stopped it to start it again as after a reboot.
        self._seen: dict[str, int] = dict(self._written['seen'])
        self._own: dict[str, int] = dict(self._written['own'])
        self._interrupted: dict[str, int] = dict(self._written['interrupted'])
        self._inherited = set(self._own)
        self.before_boot = {ident for ident, at in self._seen.items()
                            if at < self.booted_at() or ident in self._interrupted}
        self._runs: dict[str, _Run] = {}
        # The former watcher has seen older starts.
        self._recorded_until: int = known.get('at', clock.wall())
        # {name of a container that a person may have stopped: (its id, when that is certain)}
        self._stopping: dict[str, tuple[str, float]] = {}

    # -- events -----------------------------------------------------------------------------------

    def event(self, event: Event, is_managed: bool) -> None:
        """Take note of an event. :param is_managed: whether a row may have to record a stop."""
        if event.action not in ('start', 'kill', 'die', 'stop', 'destroy'):
            return
        with self._lock:
            if event.action in ('start', 'destroy'):
                self._begin(event)
            elif not self.is_interruption(event):
                self._end(event, is_managed)

    def _begin(self, event: Event) -> None:
        now = self._clock.wall()
        last = self._runs.pop(event.id, _Run())
        if event.action == 'start':
            began, ended = self._clock.boottime(), last.ended_at
            is_fenced = ended is not None and event.id in self._fenced()
            crashed_at = None if last.is_signalled or is_fenced else ended
            self._runs[event.id] = _Run(began, crashed_at=crashed_at, is_unrecorded=(
                not is_before(event.at_ms, self._recorded_until, now)))
            self._seen[event.id] = now
            self._stopping.pop(event.name, None)
        # The event may be older than the stop: events wait in a queue, and are repeated.
        for stops in (self._own, self._interrupted):
            if event.id in stops and not is_before(event.at_ms, stops[event.id], now):
                del stops[event.id]

    def _end(self, event: Event, is_managed: bool) -> None:
        run, now = self._runs.setdefault(event.id, _Run()), self._clock.boottime()
        if event.action in _STOP_FOLLOWS_S:
            run.stopping_until = now + _STOP_FOLLOWS_S[event.action]
        was_told = run.has_stop_signal
        if event.action == 'kill':
            run.has_stop_signal = event.labels.get('signal') not in _RELOADS
            run.is_killed = event.labels.get('signal') == '9'
        if event.action == 'die':
            run.ended_at = None if event.id in self._own else now
            run.seen = self._seen.pop(event.id, None)
        elif event.id not in self._own:
            run.is_meant |= event.action == 'stop' or run.is_killed and not was_told
            run.is_signalled = True
            # A stop overrules the start before it.
            run.is_unrecorded = run.is_unrecorded and event.action != 'stop'
            if event.action == 'stop' and is_managed:
                run.stopped_at = now
                wait_s = _RESTART_S if event.is_before_shutdown else SETTLED_S
                self._stopping[event.name] = (event.id, now + wait_s)

    def is_interruption(self, event: Event) -> bool:
        """Whether an event belongs to a stop that was announced with ``interrupt``."""
        return event.action in ('kill', 'die', 'stop') and event.id in self._interrupted

    def stream_broke(self, shutdown_s: float) -> None:
        """Docker went away after a shutdown of so many seconds. It may have stopped containers."""
        began = self._clock.boottime() - shutdown_s
        with self._lock:
            self._stopping.clear()
            for ident, run in self._runs.items():
                if run.ended_at is not None:
                    if run.is_signalled and run.seen and run.ended_at > began - _DOCKERS_OWN_S:
                        self._seen[ident] = run.seen
                    if run.ended_at > began - SETTLED_S:
                        run.ended_at = None
                run.is_signalled, run.is_meant, run.stopped_at = False, False, None

    def update(self, running: Collection[str], present: Collection[str]) -> None:
        """Note which containers run, and forget those that are not present. Raises like ``save``.
        """
        with self._lock:
            self._seen = {ident: at for ident, at in self._seen.items() if ident in present}
            self._seen.update((ident, self._clock.wall()) for ident in running
                              if not self.is_listed_late(ident))
            self._interrupted = {ident: at for ident, at in self._interrupted.items()
                                 if ident in present}
            # The former watcher's stop has been undone, and no event may tell that any more.
            for ident in self._inherited.intersection(running) | (self._inherited - set(present)):
                self._inherited.discard(ident)
                self._own.pop(ident, None)
            self.save()

    def save(self) -> None:
        """Write the record if it has changed. :raises FilesError: it cannot be written."""
        with self._lock:
            before, seen = self._written['seen'], self._seen
            is_old = any(at - before.get(ident, 0) >= _REFRESH_MS for ident, at in seen.items())
            found = {'seen': dict(seen) if is_old or seen.keys() != before.keys() else before,
                     'own': dict(self._own), 'interrupted': dict(self._interrupted)}
            if found == self._written:
                return
            self._files.write_record(_RECORD, {**found, 'at': self._clock.wall()})
            self._written = found

    # -- what the fleet does ----------------------------------------------------------------------

    def announce(self, idents: Collection[str]) -> None:
        """The fleet is about to stop containers. That must not count as a person's stop."""
        with self._lock:
            self._inherited.difference_update(idents)
            self._own.update(dict.fromkeys(idents, self._clock.wall()))
            try:
                self.save()
            except FilesError as exc:
                # An application must be able to leave a full disk.
                self._log.warning('the stops of containers are not recorded: %s', exc)

    def withdraw(self, idents: Collection[str]) -> None:
        """The fleet is about to start containers, so their next stop is somebody else's."""
        with self._lock:
            self._own = {ident: at for ident, at in self._own.items() if ident not in idents}

    def interrupt(self, idents: Collection[str]) -> None:
        """The stop of these containers counts as a shutdown. Raises like ``save``."""
        with self._lock:
            for stops in (self._interrupted, self._seen):
                stops.update(dict.fromkeys(idents, self._clock.wall()))
            self.save()

    # -- questions --------------------------------------------------------------------------------

    def stopper(self, container: Inspected, project: Sequence[Inspected] = ()) -> Stopper:
        """Who stopped an inspected container that is down. :param project: all of its project."""
        ident = container['Id']
        run, fenced = self._runs.get(ident, _Run()), self._fenced().get(ident)
        if self.is_stopping(name_of(container)) or self.was_just_stopped(ident):
            return Stopper.PERSON
        if self.was_running(container):
            return Stopper.SHUTDOWN
        if ident in self._own:
            return Stopper.FLEET
        if fenced is not None and fenced >= (run.started_at or 0.0):
            return Stopper.GUARD
        is_own_end = run.ended_at is not None or _has_ended_alone(container, project)
        return Stopper.ITSELF if is_own_end else Stopper.UNKNOWN

    def ran(self, ident: str) -> bool:
        """Whether a container runs, or ran when Docker or this host went away."""
        return ident in self._seen

    def was_running(self, container: Inspected) -> bool:
        """The same for an inspected container that is down now.

        If it ended while no watcher ran, and long before the reboot, a person may have stopped it.
        """
        seen = self._seen.get(container['Id'])
        if seen is None:
            return False
        try:
            ended = int(ns_of(container['State'].get('FinishedAt') or '')) // 10**6
        except ValueError:
            return True
        # After a power failure, Docker notes the time of its next start.
        return ended <= seen + _SHUTDOWN_MS or ended >= self.booted_at()

    def awaits_start(self, container: Inspected) -> bool:
        """Like ``was_running``, but never for a container whose end may not have been noted yet."""
        is_exited = container['State']['Status'] == 'exited'
        return is_exited and self.is_left_down(container['Id']) and self.was_running(container)

    def is_left_down(self, ident: str) -> bool:
        """Whether a container that is down ran until Docker or this host went away."""
        noted_before = max(self.booted_at(), self._clock.wall() - round(SETTLED_S * 1000))
        return ident in self._interrupted or self._seen.get(ident, noted_before) < noted_before

    def has_just_ended(self, container: Inspected) -> bool:
        """Whether Docker's events may still tell who ended an inspected container. 10 s at most."""
        if container['State']['Status'] != 'exited':
            return False
        with self._lock:
            run = self._runs.get(container['Id'], _Run())
            if run.is_signalled and run.ended_at is not None:
                # The loop may take the events between "die" and "stop".
                return self._clock.boottime() < run.ended_at + SETTLED_S
            return self.was_running(container) and not self.awaits_start(container)

    def has_failed(self, container: Inspected) -> bool:
        """Whether an inspected container was just deployed, and could not start or has crashed."""
        state, run = container['State'], self._runs.get(container['Id'], _Run())
        if run.is_signalled or container['Id'] in self._own:
            return False
        is_new = self._clock.wall() - ns_of(container['Created']) // 10**6 < _DEPLOYMENT_MS
        has_crashed = state.get('ExitCode', 0) not in (0, *_SIGNALLED) or state.get('OOMKilled')
        return bool(is_new and (has_crashed or state.get('Error')))

    def has_crashed(self, ident: str, within_s: float = SETTLED_S) -> bool:
        """Whether a container has ended by itself so shortly before its last start."""
        run = self._runs.get(ident, _Run())
        return run.crashed_at is not None and (run.started_at or 0.0) < run.crashed_at + within_s

    def is_signalled(self, ident: str) -> bool:
        """Whether somebody else than the fleet has sent a container a signal since its start."""
        return self._runs.get(ident, _Run()).is_signalled

    def is_meant(self, ident: str) -> bool:
        """Whether a person has ended a container, and no updater that will create it again."""
        return self._runs.get(ident, _Run()).is_meant

    def is_listed_late(self, ident: str) -> bool:
        """Whether a container has just ended. Docker may list it as running for a moment."""
        since = self._clock.boottime() - SETTLED_S
        return (self.ended_at(ident) or since) > since

    def was_just_stopped(self, ident: str) -> bool:
        """Whether somebody has just stopped a container. The listing may not show that yet."""
        at = self._runs.get(ident, _Run()).stopped_at
        return at is not None and self._clock.boottime() < at + SETTLED_S

    def is_killed(self, ident: str) -> bool:
        """Whether "docker kill" has ended a container. Docker does not restart it then."""
        return self._runs.get(ident, _Run()).is_killed

    def has_ended_by_itself(self, container: Inspected) -> bool:
        """Whether neither a person, nor the fleet, nor a shutdown has stopped a container."""
        return self.stopper(container) is Stopper.ITSELF

    def may_be_stopping(self, ident: str, grace_s: float = 0.0) -> bool:
        """Whether Docker may still report a stop of a container.

        :param grace_s: its stop timeout, if it still runs.
        """
        run = self._runs.get(ident, _Run())
        return self._clock.boottime() < run.stopping_until + (grace_s if run.has_stop_signal else 0)

    def is_being_stopped(self, ident: str) -> bool:
        """Whether somebody else than the fleet has told a container to end, and it still runs."""
        run = self._runs.get(ident, _Run())
        is_told = run.is_signalled and run.has_stop_signal and run.ended_at is None
        return is_told and self.may_be_stopping(ident, _SLOW_STOP_S)

    def is_announced(self, ident: str) -> bool:
        """Whether the fleet has begun to stop a container since its last start."""
        return ident in self._own

    def started_at(self, ident: str) -> float | None:
        """When this watcher saw a container start, in seconds since the boot."""
        return self._runs.get(ident, _Run()).started_at

    def ended_at(self, ident: str) -> float | None:
        """When it saw a container end that neither the fleet nor a shutdown has stopped."""
        return self._runs.get(ident, _Run()).ended_at

    def booted_at(self) -> int:
        """When this host booted, in wall-clock milliseconds."""
        return self._clock.wall() - round(self._clock.boottime() * 1000)

    # -- starts and stops by a person --------------------------------------------------------------

    def has_started(self, ident: str) -> bool:
        """Whether a container was started since ``start_recorded``, however short it has run."""
        return self._runs.get(ident, _Run()).is_unrecorded

    def start_recorded(self, ident: str) -> None:
        """The row of a container lets it run."""
        self._runs.get(ident, _Run()).is_unrecorded = False

    def is_stopping(self, name: str) -> bool:
        """Whether a person may have stopped the container with this name, and no row has that."""
        return name in self._stopping

    def unrecorded(self, only_certain: bool) -> dict[str, str]:
        """{name: id} of those containers. :param only_certain: no shutdown has stopped them."""
        now = self._clock.boottime()
        return {name: ident for name, (ident, certain_at) in list(self._stopping.items())
                if certain_at <= now or not only_certain}

    def recorded(self, name: str) -> None:
        """The row of a container has its stop, or does not need it."""
        self._stopping.pop(name, None)


def _has_ended_alone(container: Inspected, project: Sequence[Inspected]) -> bool:
    """For an end that no watcher saw. The guard and a reboot stop all containers, by a signal."""
    state = container['State']
    if not project or state['Status'] != 'exited' or state['ExitCode'] in (*_SIGNALLED, _LOST):
        return False
    return labels_of(container).get(LABEL_SERVICE) in jobs_of(project) or any(
        ns_of(each['State']['StartedAt']) < ns_of(state['FinishedAt'])
        for each in project if each['State']['Status'] in UP)
