# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The commands that the page offers for a problem. Pure.

They are built from its fields, and never cut out of its text, which can quote users. If no command
can mend a problem, the command shows its cause. People paste in a hurry, so none gives up an
application or data that is missing: its disk may only be unmounted.
"""

from __future__ import annotations

import shlex
from string import Formatter
from typing import NamedTuple

from ...cluster.load.condition import CREATED, EXITED, PAUSED
from ...lib.problems import kinds
from ...lib.problems.problem import Problem
from ...names import application_of

# The state of an application that has a copy, but does not fail over without a person.
STRANDED = 'stranded'
_ANYWHERE, _THERE, _CONTROLLER = 'on any host', 'on {host}', 'where you run Ansible'
_IN_PROJECT = "on {host}, in the project's folder"


class Command(NamedTuple):
    """A line for a shell, what it is for, and where to run it."""

    purpose: str
    line: str
    where: str = _ANYWHERE


def _journal(unit: str) -> Command:
    return Command('Find the cause', 'sudo journalctl -n 100 -u ' + unit, _THERE)


def _playbook(purpose: str, name: str) -> Command:
    return Command(purpose, 'ansible-playbook -i hosts.yml ringfleet.core.' + name, _CONTROLLER)


_WHY = Command('See the reasons', 'ringfleet why {application}')
_STATUS = Command('Check again', 'ringfleet status')
_START = Command('Start it', 'sudo docker start {subject}', _THERE)
_BY_STATE = {
    (kinds.CONTAINER_DOWN, EXITED): _START,
    (kinds.CONTAINER_DOWN, CREATED): _START,
    (kinds.CONTAINER_DOWN, PAUSED): Command('Let it continue', 'sudo docker unpause {subject}',
                                            _THERE),
    (kinds.FAILOVER_PENDING, STRANDED): Command(
        'Only if {host} is off and stays off, start the copy, which lacks the last writes',
        'sudo ringfleet use-copy {application}'),
}
# In the order in which to run them.
_COMMANDS = {
    Command('Check its network', 'ping -c 3 {address}'): (kinds.HOST_DOWN,),
    _journal('ringfleet-watcher'): (kinds.WATCHER_DOWN, kinds.LEASE_EXPIRED, kinds.TASK_FAILING,
                                    kinds.FLEET_UNKNOWN),
    _journal('ringfleet-node'): (kinds.RING_NODE_DOWN, kinds.LEASE_NOT_RENEWED, kinds.RING_SPLIT,
                                 kinds.DETECTOR_SUSPENDED, kinds.START_WAITS_FOR_RING),
    _journal('ringfleet-guard'): (kinds.GUARD_UNREACHABLE, kinds.GUARD_SILENT),
    _journal('ringfleet-repair'): (kinds.REPAIR_OVERDUE,),
    _journal('ringfleet-ring-view'): (kinds.RING_UNWATCHED,),
    _journal('docker'): (kinds.DOCKER_SILENT, kinds.WITHOUT_DOCKER),
    Command('If it will not return, end its maintenance', 'sudo ringfleet back {host}'): (
        kinds.HOST_IN_MAINTENANCE,),
    Command('Synchronise its clock', 'sudo timedatectl set-ntp true', _THERE): (kinds.CLOCK_OFF,),
    Command('See all its problems', 'ringfleet status', _THERE): (
        kinds.MORE_PROBLEMS, kinds.UNCLASSIFIED),
    Command('See the hosts', 'ringfleet hosts'): (kinds.HOST_NOT_JUDGED, kinds.NO_TOLERANCE),
    Command('End the pause', 'sudo ringfleet unpause'): (kinds.FLEET_PAUSED,),
    _playbook('Unless it is running, finish it', 'rotate'): (kinds.ROTATION_UNFINISHED,),
    _playbook('Add a host to the inventory, and let it join', 'join'): (
        kinds.FAILOVER_DISABLED, kinds.NO_BACKUP_HOST, kinds.TOO_FEW_REPLICAS),
    _playbook('Remove the cause, and set the hosts up again', 'join'): (
        kinds.NOT_ENCRYPTED, kinds.FENCE_AGENT_FAILING),
    Command('Send a test', 'sudo ringfleet notify --test'): (
        kinds.NOTIFICATION_FAILED, kinds.RECIPIENT_REFUSED, kinds.PING_FAILED),
    Command('Read its log', 'sudo ringfleet logs {application}'): (
        kinds.CONTAINER_DOWN, kinds.RESTARTED_OFTEN, kinds.REPLICA_UNHEALTHY,
        kinds.DEPLOYMENT_FAILED),
    # The fleet may have gone back already, and a rollback would then go back further.
    Command('See what a rollback would do', 'sudo ringfleet rollback {application} --dry-run'): (
        kinds.DEPLOYMENT_FAILED,),
    Command('Deploy it again', 'sudo ringfleet compose up -d', _IN_PROJECT): (
        kinds.SERVICE_MISSING, kinds.IMAGE_REBUILT, kinds.DEPLOYMENT_UNWATCHED),
    Command('See its containers', 'sudo docker ps -a --filter name={application}', _THERE): (
        kinds.LABEL_INVALID, kinds.NAME_CONFLICT, kinds.NOT_ADOPTED),
    _WHY: (kinds.APPLICATION_MISSING, kinds.FAILOVER_PINNED, kinds.FAILOVER_IMPOSSIBLE,
           kinds.FAILOVER_PENDING),
    Command('Send the files', 'sudo ringfleet send-files {application}', _THERE): (
        kinds.FILES_NOT_SENT,),
    Command('See what it waits for', 'ringfleet operations {application}'): (
        kinds.MOVE_STUCK, kinds.RESTORE_STUCK),
    Command('See its last run', 'ringfleet jobs {subject}'): (kinds.JOB_OVERDUE,),
    Command('If it is no longer scheduled, forget it', 'sudo ringfleet jobs {subject} --forget'): (
        kinds.JOB_OVERDUE,),
    Command('If the run has ended, clear it', 'sudo ringfleet jobs {subject} --clear'): (
        kinds.JOB_FAILED, kinds.JOB_INTERRUPTED),
    Command('See the ports', 'ringfleet ports', _THERE): (kinds.PORT_CONFLICT,),
    Command('See old data', 'sudo ringfleet data', _THERE): (
        kinds.DISK_FULL, kinds.REPOSITORY_FULL, kinds.OLD_DATA_IN_USE, kinds.WRONG_DATA),
    Command('Find the last writes', 'sudo ringfleet data', 'on {peer}'): (kinds.DATA_LEFT_BEHIND,),
    Command('Only if its present data is right, accept it',
            'sudo ringfleet accept-data {application}', _THERE): (
        kinds.DATA_LEFT_BEHIND, kinds.REPLAY_FAILED),
    Command('See the copies', 'ringfleet copies'): (
        kinds.COPY_FAILED, kinds.COPY_CHANGED, kinds.STREAM_BEHIND, kinds.STREAM_IMPOSSIBLE),
    Command('Remove the cause, and make a point', 'sudo ringfleet backup {application}'): (
        kinds.POINT_FAILED,),
    Command('Repeat the trial', 'sudo ringfleet restore {application} --try'): (
        kinds.TRIAL_FAILED,),
    Command('See its points', 'ringfleet history {application}'): (
        kinds.HISTORY_IN_DOUBT, kinds.TOO_FEW_PLACES, kinds.VERSION_NOT_RECORDED, kinds.WRONG_DATA),
}


def commands_for(problem: Problem, address: str = '', state: str = '') -> list[Command]:
    """At least one. :param address: of its host. :param state: of its application."""
    values = {'host': problem.host, 'address': address,
              'application': application_of(problem.application), 'subject': problem.subject,
              'peer': ' and '.join(problem.peers)}
    wanted = [command for command, its in _COMMANDS.items() if problem.kind in its]
    if (problem.kind, state) in _BY_STATE:
        wanted.append(_BY_STATE[problem.kind, state])
    general = [_WHY, _journal('ringfleet-watcher'), _STATUS]
    return _filled(wanted, values) or _filled(general, values)[:1]


def _filled(commands: list[Command], values: dict[str, str]) -> list[Command]:
    """The commands whose values are all known."""
    # Quotes neither keep a word from being an option, nor a terminal from acting on a control key.
    quoted = {name: shlex.quote(value) for name, value in values.items()
              if value and value.isprintable() and not value.startswith('-')}
    return [Command(each.purpose.format(**values), each.line.format(**quoted),
                    each.where.format(**values))
            for each in commands if _fields(''.join(each)) <= set(quoted)]


def _fields(template: str) -> set[str]:
    return {name for _text, name, _format, _conversion in Formatter().parse(template) if name}
