# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads the labels that control a workload's moves: mode, rebalancing, placement and failover priority."""
from __future__ import annotations

from ...engine.devices.names import DEVICES, pattern_of
from ...engine import labels as engine_labels
from ...engine.labels import parse, priority_of
from ...errors import LabelError
from ...lib.problems import kinds
from ...lib.problems.problem import Problem
from ...model import START_FIRST, STOP_FIRST
from .constraints import HOST, misspelt, parse_rules


def problems(labels):
    """One message for each group of labels that does not parse. A workload with any such label does not move."""
    found = []
    for read in (parse, parse_rules):
        try:
            read(labels)
        except LabelError as exc:
            found.append(str(exc))
    return tuple(found)


def _valid(labels):
    return {name: value for name, value in labels.items() if not problems({name: value})}


def without_effect(workloads, hosts):
    """A Problem for each Workload with a placement term that is probably misspelt. :param hosts: the HostRows of the fleet."""
    facts = [{**row.facts, HOST: row.host} for row in hosts]
    for each in workloads:
        try:
            text = ' '.join(misspelt(parse_rules(each.labels), facts))
        except LabelError:
            # ``problems`` has it.
            continue
        if text:
            yield Problem(kinds.LABEL_INVALID, 'application %s: %s' % (each.name, text), application=each.name, subject='placement')


def priority(labels):
    """WorkloadRow.priority; 0 if the label does not parse."""
    try:
        return priority_of(labels)
    except LabelError:
        return 0


def replaces(labels):
    """engine.labels.replaces; False if the label does not parse."""
    try:
        return engine_labels.replaces(labels)
    except LabelError:
        return False


def move_options(labels, devices=(), is_replica=False):
    """``mode``, ``rebalance`` and ``rules`` for a LoadReport; if any label does not parse, the defaults and the valid rules.

    :param devices: those that another host must have for the workload. :param is_replica: such a workload moves without downtime.
    """
    needs = tuple('require %s=%s' % (DEVICES, pattern_of(each)) for each in devices)
    if problems(labels):
        return {'mode': STOP_FIRST, 'rebalance': False, 'rules': parse_rules(_valid(labels)).to_texts() + needs}
    parsed = parse(labels)
    return {'mode': START_FIRST if is_replica else parsed.mode, 'rebalance': parsed.rebalance, 'rules': parse_rules(labels).to_texts() + needs}
