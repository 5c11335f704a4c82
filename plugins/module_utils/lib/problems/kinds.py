# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The kinds of problems. A released code never changes, and has an entry in docs/problems.md."""

from __future__ import annotations

from dataclasses import dataclass

# A RISK needs the loss of another host to do harm. INFO is work under way, which is no problem.
SEVERITIES = CRITICAL, WARNING, RISK, INFO = 'critical', 'warning', 'risk', 'info'


@dataclass(frozen=True)
class ProblemKind:
    """``remedy``: for a problem that has neither a remedy of its own nor a known cause.
    ``{host}`` in it stands for the host of the problem.
    """

    code: str
    severity: str
    remedy: str = ''


BY_CODE: dict[str, ProblemKind] = {}


def _kind(code: str, severity: str, remedy: str = '') -> ProblemKind:
    BY_CODE[code] = ProblemKind(code, severity, remedy)
    return BY_CODE[code]


# Hosts
HOST_DOWN = _kind('host-down', CRITICAL, 'Check its power and network. It rejoins by itself.')
WATCHER_DOWN = _kind('watcher-down', CRITICAL, 'Run "journalctl -u ringfleet-watcher" there.')
RING_NODE_DOWN = _kind('ring-node-down', CRITICAL, 'Run "journalctl -u ringfleet-node" there.')
GUARD_UNREACHABLE = _kind('guard-unreachable', WARNING,
                          'Check ringfleet-guard there, and its port in the firewall.')
HOST_NOT_JUDGED = _kind('host-not-judged', WARNING)
HOST_IN_MAINTENANCE = _kind('host-in-maintenance', WARNING,
                            'If it will not return, end that with "ringfleet back {host}".')
DOCKER_SILENT = _kind('docker-silent', CRITICAL)
WITHOUT_DOCKER = _kind('without-docker', WARNING)
DISK_FULL = _kind('disk-full', WARNING)
CLOCK_OFF = _kind('clock-off', WARNING,
                  'Synchronise the clocks, for example with systemd-timesyncd.')
LEASE_EXPIRED = _kind('lease-expired', CRITICAL,
                      'Check ringfleet-watcher and ringfleet-node there.')
LEASE_NOT_RENEWED = _kind('lease-not-renewed', CRITICAL)
GUARD_SILENT = _kind('guard-silent', CRITICAL)
TASK_FAILING = _kind('task-failing', WARNING)
MORE_PROBLEMS = _kind('more-problems', WARNING)
UNCLASSIFIED = _kind('unclassified', WARNING)

# The fleet
FLEET_UNKNOWN = _kind('fleet-unknown', CRITICAL)
ROTATION_UNFINISHED = _kind('rotation-unfinished', WARNING,
                            'Unless it is running, run the playbook ringfleet.core.rotate again')
UPGRADE_OPEN = _kind('upgrade-open', CRITICAL,
                     'Unless it is running, run the playbook ringfleet.core.upgrade again.')
FLEET_PAUSED = _kind('fleet-paused', WARNING, 'To end that: ringfleet unpause')
FAILOVER_DISABLED = _kind('failover-disabled', WARNING, 'Add a host or a witness.')
DETECTOR_SUSPENDED = _kind('detector-suspended', WARNING,
                           'Check ringfleet-node and the load of that host.')
NO_TOLERANCE = _kind('no-tolerance', RISK, 'Bring hosts back, or add one.')
RING_SPLIT = _kind('ring-split', WARNING)
RING_PORT_CLOSED = _kind('ring-port-closed', WARNING)
RING_UNWATCHED = _kind('ring-unwatched', WARNING)
REPAIR_OVERDUE = _kind('repair-overdue', WARNING)
FENCE_AGENT_FAILING = _kind('fence-agent-failing', WARNING)
FENCING_FAILED = _kind('fencing-failed', WARNING)
DRILL_LEFTOVERS = _kind('drill-leftovers', WARNING)
NOTIFICATION_FAILED = _kind('notification-failed', WARNING)
RECIPIENT_REFUSED = _kind('recipient-refused', WARNING)
PING_FAILED = _kind('ping-failed', WARNING)

# Applications
CONTAINER_DOWN = _kind('container-down', CRITICAL)
APPLICATION_MISSING = _kind('application-missing', CRITICAL)
SERVICE_MISSING = _kind('service-missing', CRITICAL)
START_FAILED = _kind('start-failed', CRITICAL)
START_WAITS_FOR_RING = _kind('start-waits-for-ring', CRITICAL)
RESTART_FAILED = _kind('restart-failed', WARNING)
RESTARTED_OFTEN = _kind('restarted-often', WARNING)
DOCKER_REFUSES = _kind('docker-refuses', WARNING)
LABEL_INVALID = _kind('label-invalid', WARNING)
NAME_CONFLICT = _kind('name-conflict', WARNING)
NOT_ADOPTED = _kind('not-adopted', WARNING)
ADOPTION_UNDER_WAY = _kind('adoption-under-way', INFO)
REPLACEMENT_BLOCKED = _kind('replacement-blocked', WARNING)
REPLACEMENT_UNDER_WAY = _kind('replacement-under-way', INFO)
DEPLOYMENT_FAILED = _kind('deployment-failed', WARNING)
DEPLOYMENT_UNWATCHED = _kind('deployment-unwatched', WARNING,
                             'Mend that, and deploy again on {host}.')
IMAGE_REBUILT = _kind('image-rebuilt', WARNING)
FILES_NOT_SENT = _kind('files-not-sent', WARNING)
REPLICA_FAILED = _kind('replica-failed', WARNING)
REPLICA_UNHEALTHY = _kind('replica-unhealthy', WARNING)
TOO_FEW_REPLICAS = _kind('too-few-replicas', WARNING)
MOVE_STUCK = _kind('move-stuck', WARNING, '"ringfleet moves" shows more.')
FAILOVER_PENDING = _kind('failover-pending', CRITICAL)
FAILOVER_PINNED = _kind('failover-pinned', RISK)
FAILOVER_IMPOSSIBLE = _kind('failover-impossible', RISK)
FAILOVER_IN_PREPARATION = _kind('failover-in-preparation', INFO)
REHEARSAL_FAILED = _kind('rehearsal-failed', WARNING)

# Jobs
JOB_FAILED = _kind('job-failed', WARNING)
JOB_INTERRUPTED = _kind('job-interrupted', WARNING)
JOB_OVERDUE = _kind('job-overdue', WARNING)

# Network
PORT_CONFLICT = _kind('port-conflict', WARNING)
ADDRESS_UNCLAIMED = _kind('address-unclaimed', CRITICAL)
ADDRESS_CONFLICT = _kind('address-conflict', WARNING)
TUNNEL_FAILED = _kind('tunnel-failed', CRITICAL)
TUNNEL_BLOCKED = _kind('tunnel-blocked', CRITICAL)
NOT_ENCRYPTED = _kind('not-encrypted', CRITICAL)
SHARED_NETWORK_FAILED = _kind('shared-network-failed', WARNING)

# Data
WRONG_DATA = _kind('wrong-data', CRITICAL)
DATA_LEFT_BEHIND = _kind('data-left-behind', WARNING)
REPLAY_FAILED = _kind('replay-failed', WARNING)
REPAIR_NEEDED = _kind('repair-needed', WARNING)
VOLUME_LEFT_OUT = _kind('volume-left-out', WARNING)
OLD_DATA_IN_USE = _kind('old-data-in-use', WARNING)
COPY_FAILED = _kind('copy-failed', WARNING)
COPY_CHANGED = _kind('copy-changed', WARNING)
WRITE_MISSED = _kind('write-missed', WARNING)
COPY_IMPOSSIBLE = _kind('copy-impossible', WARNING)
STREAM_IMPOSSIBLE = _kind('stream-impossible', WARNING)
STREAM_BEHIND = _kind('stream-behind', WARNING,
                      '"ringfleet copies" shows what a failover would lose.')
NO_BACKUP_HOST = _kind('no-backup-host', WARNING)

# Restore points
POINT_FAILED = _kind('point-failed', WARNING)
VERSION_NOT_RECORDED = _kind('version-not-recorded', WARNING)
REPOSITORY_FAILED = _kind('repository-failed', WARNING)
REPOSITORY_FULL = _kind('repository-full', WARNING)
TOO_FEW_PLACES = _kind('too-few-places', WARNING)
RESTORE_UNDER_WAY = _kind('restore-under-way', INFO)
RESTORE_STUCK = _kind('restore-stuck', CRITICAL, 'Remove the cause. The restore then goes on.')
TRIAL_FAILED = _kind('trial-failed', WARNING)
UPDATE_REFUSED = _kind('update-refused', WARNING, (
    'Deploy a version that passes, or run the command with --try=again to see its log.'))
HISTORY_IN_DOUBT = _kind('history-in-doubt', CRITICAL)
OFFSITE_FAILED = _kind('offsite-failed', WARNING)
OFFSITE_DAMAGED = _kind('offsite-damaged', WARNING)
OFFSITE_UNPROTECTED = _kind('offsite-unprotected', WARNING)
