# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Combines the resource figures, health and log findings of a container into its load report, and those of containers into that of their workload. Pure."""
from __future__ import annotations

from dataclasses import replace

from ...model import LoadReport

_LEVELS = ('none', 'mild', 'severe')
_HEALTH = ('none', 'healthy', 'starting', 'unhealthy')
_SHOWN = ('name', 'instance', 'status', 'health', 'cpu_used', 'memory_used', 'restarts', 'anomaly')


def build_report(name, host, instance, health, now, before, elapsed_s, finding, problem, at, kills):
    """The LoadReport of one round.

    :param health: Health. :param now: Counters of this round, None when the container does not run.
    :param before: Counters of the previous round, None in the first round of a run.
    :param elapsed_s: seconds between the two rounds.
    :param finding: LogFinding, None when the log is not watched. :param problem: why the log could not be read, or ''.
    :param at: wall-clock milliseconds. :param kills: the current Kills of the instance.
    """
    findings = [problem] if problem else []
    figures = {'memory_limit': health.memory_limit}
    if now is not None:
        figures = {'cpu_limit': round(now.cpu_limit, 3), 'memory_used': now.memory, 'memory_limit': now.memory_limit,
                   'cpu_pressure': now.cpu_pressure, 'memory_pressure': now.memory_pressure, 'io_pressure': now.io_pressure,
                   'cpu_some60': now.cpu_some60, 'memory_full60': now.memory_full60, 'io_full60': now.io_full60}
        if before is not None and elapsed_s > 0:
            periods = now.periods - before.periods
            figures['cpu_used'] = round(max(0.0, (now.cpu_s - before.cpu_s) / elapsed_s), 4)
            figures['cpu_throttled'] = round((now.throttled - before.throttled) / periods, 3) if periods > 0 else 0.0
    if kills.fresh:
        findings.append('killed %d times at its own memory limit' % kills.fresh)
    if health.check == 'unhealthy':
        findings.append('its health check fails')
    if finding is not None and finding.over:
        findings.append('%d log lines match within the window of "%s"' % (finding.errors, finding.standard))
    return LoadReport(
        name=name, host=host, instance=instance, status=health.status, started=health.started,
        exit_code=health.exit_code, restarts=health.restarts, oom_kills=kills.total, health=health.check,
        log_standard=finding.standard if finding else '', log_errors=finding.errors if finding else 0,
        log_over=bool(finding and finding.over), findings=tuple(findings), sampled_at=at, **figures)


def completed(report, last):
    """A LoadReport that may lack figures and obstacles, with those of the one before it. :param last: that one, or None."""
    if last is None or last.instance != report.instance:
        return report
    return replace(report, cpu_used=max(report.cpu_used, last.cpu_used), memory_used=max(report.memory_used, last.memory_used),
                   pinned=report.pinned or last.pinned, data=report.data or last.data, rules=last.rules, inspected=report.inspected or last.inspected)


def combine(workload, reports):
    """The LoadReport of a workload, from the LoadReports of its containers.

    Resource use is added up. Pressure, health and verdict are those of the worst container. Reasons name the container.
    """
    if len(reports) == 1:
        return replace(reports[0], name=workload.name)
    worst = max(reports, key=lambda each: (_LEVELS.index(each.anomaly), not each.own_fault))
    watched = max(reports, key=lambda each: (each.log_over, bool(each.log_standard)))
    sums = {name: sum(getattr(each, name) for each in reports) for name in ('memory_used', 'oom_kills', 'restarts')}
    # One container without a limit makes the workload unlimited.
    limits = {name: sum(getattr(each, name) for each in reports) if all(getattr(each, name) for each in reports) else 0
              for name in ('cpu_limit', 'memory_limit')}
    highest = {name: max(getattr(each, name) for each in reports)
               for name in ('cpu_throttled', 'cpu_pressure', 'cpu_some60', 'memory_pressure', 'memory_full60', 'io_pressure', 'io_full60')}
    return replace(
        worst, name=workload.name, instance=workload.id, status=workload.state, cpu_used=round(sum(each.cpu_used for each in reports), 4),
        health=max((each.health for each in reports), key=_HEALTH.index),
        log_standard=watched.log_standard, log_errors=watched.log_errors, log_over=watched.log_over,
        findings=tuple('%s: %s' % (each.name, text) for each in reports for text in each.findings),
        reasons=tuple('%s: %s' % (worst.name, text) for text in worst.reasons),
        containers=tuple({name: getattr(each, name) for name in _SHOWN} for each in reports), **sums, **limits, **highest)
