# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Chooses the target host of a workload, for every trigger in the same way. Pure."""
from __future__ import annotations

from dataclasses import dataclass, replace

from ...names import application_of, is_replica
from .constraints import leaning, unmet_requirements
from .cooldown import DOWN, Cause, one_of_best_two, reasons_to_stay
from .host_view import CALM_BELOW, utilisation
from .score import Candidate, choose, score

_ASKED = Cause()
# If no host can take a workload, the reason names all hosts of a fleet of this size. Of more hosts it names only a few.
_ALL, _SOME = 50, 10
# Even an idle workload needs CPU time for its start. Otherwise a small difference in load would send all of them to one host, where they start in turns.
# It lowers the score, and never excludes a host.
_START_CORES = 0.1


@dataclass(frozen=True)
class Choice:
    """``host`` is the chosen host, '' if there is none; ``scores`` has every candidate."""
    host: str
    scores: tuple
    reason: str
    # The reason without the name of the application.
    detail: str = ''


def candidate_of(view, need, cause=_ASKED, source=None):
    """The Candidate for a host.

    :param source: HostView of the host that the workload leaves, with which the limits on automatic moves compare the target.
    """
    wrong = list(view.wrong)
    others = view.workloads - {application_of(need.name)}
    if view.host == need.source:
        wrong.append('it is there already')
    elif is_replica(need.name) and len(others) < len(view.workloads):
        wrong.append('it has a replica already')
    if need.hosts is not None and view.host not in need.hosts:
        wrong.append('it has no new copy of its data')
    else:
        wrong.extend((need.refused or {}).get(view.host, ()))
    if need.rules is not None:
        wrong.extend(unmet_requirements(need.rules, view.facts or {}, others))
    if view.load is None:
        return Candidate(view.host, route_ms=view.route_ms, excluded=tuple(wrong or ['its load is unknown']))
    cpu = max(0.0, view.load.cpu_free - view.promised_cpu) / (1 + _START_CORES * view.arriving / (view.load.cpu_capacity or 1.0))
    memory = max(0, view.load.memory_free - view.promised_memory)
    if need.memory and memory < need.memory:
        wrong.append('it needs %d MiB of memory, %d MiB are free and not reserved' % (need.memory >> 20, memory >> 20))
    if view.load.cpu_capacity and need.cpu:
        after = utilisation(view, 'cpu', cpu=need.cpu)
        if after >= CALM_BELOW:
            wrong.append('its CPU utilisation would rise to %d %%, the limit is %d %%' % (round(after * 100), round(CALM_BELOW * 100)))
    if cause.automatic and not wrong and source is not None and source.load is not None:
        wrong.extend(reasons_to_stay(cause, need, source, view))
    favour = leaning(need.rules, view.facts or {}, others) if need.rules is not None else 0
    return Candidate(view.host, round(cpu, 4), memory, view.route_ms, tuple(wrong), favour, len(others))


def plan(need, views, weights, cause=_ASKED, others=0):
    """The Choice of a host for a workload: the best one, or for an automatic cause one of the best two.

    :param others: number of hosts that are missing in ``views``: those that could take it too, or if no host can, all of them.
    """
    source = next((each for each in views if each.host == need.source), None)
    scores = tuple(score([candidate_of(view, need, cause, source) for view in views], weights))
    host = one_of_best_two(scores, need) if cause.automatic else choose(scores)
    if host:
        best, fit = next(each for each in scores if each.host == host), [each for each in scores if not each.excluded]
        is_greatest = best.a == max(each.a for each in fit)
        place = 'the best' if is_greatest else 'nearly the best' if best is fit[0] else 'the second best'
        reason = '%s is %s of %d candidates by free CPU, free memory and distance' % (host, place, len(fit) + others)
        if not is_greatest and best is fit[0]:
            reason += ', and has fewer applications'
        if best.leaning:
            reason += '; placement labels rate it %+d' % best.leaning
    elif cause.trigger == DOWN and need.cpu:
        # CPU is shared, unlike memory: a workload that is down runs slowly rather than not at all.
        return plan(replace(need, cpu=0.0), views, weights, cause)
    else:
        reasons = {each.host: each.excluded for each in scores}
        named = hosts_named(reasons, need)
        why = ['%s: %s' % (each, ', '.join(reasons[each])) for each in named]
        more = others + len(reasons.keys() - {need.source}) - len(named)
        why.extend(['and %d more hosts' % more] * bool(more))
        reason = 'no host can take it; %s' % ('; '.join(why) or 'there is no other host')
    return Choice(host, scores, 'application %s: %s' % (need.name, reason), reason)


def hosts_named(hosts, need):
    """Names of the hosts in the reason why no host can take a workload, sorted. In a large fleet these are a few, among them those with its data."""
    found = sorted(host for host in hosts if host != need.source)
    if len(found) > _ALL and need.hosts is not None:
        found.sort(key=lambda host: host not in need.hosts)
    return found if len(found) <= _ALL else sorted(found[:_SOME])
