# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Parses the ``ringfleet.*`` labels that users set on containers, except those on placement (cluster/scheduler/constraints.py)."""
from __future__ import annotations

import difflib
import re
from dataclasses import dataclass

from ..errors import LabelError
from ..notation import MOST_REPLICAS, ambiguity, duration_s, replica_count, unit_s, unquoted, word
from ..model import START_FIRST, STOP_FIRST
from ..names import (
    LABEL_AUTO_ROLLBACK,
    LABEL_DOCKER,
    LABEL_EXCLUSIVE,
    LABEL_FILES,
    LABEL_HOST_NAME,
    LABEL_IGNORE,
    LABEL_IMAGE_NAME,
    LABEL_LOG_ERRORS,
    LABEL_MANAGED,
    LABEL_MESH,
    LABEL_MODE,
    LABEL_MOVE,
    LABEL_ON_CONFLICT,
    LABEL_PRIORITY,
    LABEL_REBALANCE,
    LABEL_REPLICAS,
    LABEL_RESTART,
    LABEL_RESTART_UNHEALTHY,
    LABEL_SHARE_VOLUMES,
    LABEL_STANDBY,
    LABEL_STANDBY_MAX_AGE,
    LABEL_TRY_TIMEOUT,
    LABEL_VOLUMES,
    LABEL_WAL,
    LABEL_WAL_KEEP,
    USER_LABELS,
)
from . import history_label

# Restart policies of exclusive containers, named as in Docker. The watcher applies them, because Docker knows nothing of leases.
NO, ON_FAILURE, ALWAYS, UNLESS_STOPPED = 'no', 'on-failure', 'always', 'unless-stopped'
# What to do with a new container if another host of the fleet has one of the same name.
REFUSE, REPLACE = 'refuse', 'replace'

_TRUE = ('true', '1', 'yes', 'on', 'y')
_FALSE = ('false', '0', 'no', 'off', 'n', '')
_RATE = re.compile(r'^(\d{1,6})\s*/\s*([a-zA-Z]+)\s+(\S.*)$', re.DOTALL)
_INTEGER = re.compile(r'\s*[+-]?\d{1,4}\s*')
# Priorities range from -PRIORITY_LIMIT to PRIORITY_LIMIT.
PRIORITY_LIMIT = 1000
_LEAST_STANDBY_S, _USUAL_STANDBY_S = 10, 900
# By default a copy of data may be this number of periods old for a failover. A short period counts as a minute, because the copy takes time too.
_MAX_PERIODS, SHORT_STANDBY_S = 4, 60
_LONGEST_WINDOW_S = 3600
# The words of the label ringfleet.ignore (network/surroundings/dependencies.py).
IGNORABLE = ('address', 'files', 'firewall', 'owner', 'starter')
# The labels for which an unknown value means the cautious one: (the known values, those to suggest).
_CHOICES = {LABEL_AUTO_ROLLBACK: (_TRUE + _FALSE, 'true or false'), LABEL_MESH: (_TRUE + _FALSE, 'true or false'),
            LABEL_SHARE_VOLUMES: (_TRUE + _FALSE, 'true or false'),
            LABEL_VOLUMES: (('empty', ''), 'empty, or remove it'), LABEL_DOCKER: (('any', ''), 'any, or remove it')}
_PREFIX = 'ringfleet.'
_OURS = re.compile(r'\s*ringfleet[._-]', re.IGNORECASE)


@dataclass(frozen=True)
class LogStandard:
    """The log limit of a container: at most ``count`` lines that match ``pattern`` within ``window_s`` seconds."""
    text: str
    count: int
    window_s: float
    pattern: object


@dataclass(frozen=True)
class Labels:
    """The parsed labels of a container. ``restart`` applies only if it is ``exclusive``."""
    managed: bool
    mode: str
    log_standard: object
    rebalance: bool
    exclusive: bool
    restart: str
    priority: int = 0
    replaces: bool = False


def parse_log_standard(text):
    """Parse ``RATE/UNIT PATTERN``. ``10/m ERROR|FATAL`` allows at most 10 matching lines a minute.

    :raises LabelError: if the text or its regular expression is invalid.
    """
    match = _RATE.match(unquoted(text))
    window_s = unit_s(match.group(2)) if match else None
    if not window_s or window_s > _LONGEST_WINDOW_S:
        raise LabelError('Label %s=%r does not parse' % (LABEL_LOG_ERRORS, text),
                         'Write RATE/UNIT PATTERN, such as "10/m ERROR|FATAL". The units are s, m and h.')
    try:
        pattern = re.compile(match.group(3).strip())
    except (re.error, OverflowError, RecursionError) as exc:
        raise LabelError('Label %s=%r has an invalid regular expression: %s' % (LABEL_LOG_ERRORS, text[:200], exc),
                         'Use the syntax of Python\'s module "re".') from exc
    return LogStandard(text, int(match.group(1)), float(window_s), pattern)


def is_managed(labels):
    """Whether the label puts the container under the control of the fleet.

    :raises LabelError: if the value is neither true nor false.
    """
    return _truth(labels, LABEL_MANAGED)


def is_exclusive(labels):
    """Whether at most one copy of the container may run at any time. With standby copies too: another host may start it without asking its host."""
    return says_exclusive(labels) or standby_s(labels) > 0


def says_exclusive(labels):
    """The label ``ringfleet.exclusive``. An invalid value, which ``parse`` refuses, counts as true."""
    return not is_false(labels.get(LABEL_EXCLUSIVE, ''))


def standby_s(labels):
    """Seconds between two copies of the data on other hosts, 0 for no copies. ``true`` stands for 15 minutes, and so does a value that ``parse`` refuses."""
    try:
        return _standby_s(labels)
    except LabelError:
        return _USUAL_STANDBY_S


def check_protection(labels):
    """:raises LabelError: if the label for the lease or for copies is invalid."""
    _truth(labels, LABEL_EXCLUSIVE)
    _standby_s(labels)


def _standby_s(labels):
    text = str(labels.get(LABEL_STANDBY, ''))
    period_s = _USUAL_STANDBY_S if is_true(text) else 0 if is_false(text) else _seconds(labels, LABEL_STANDBY)
    if 0 < period_s < _LEAST_STANDBY_S:
        raise LabelError('Label %s=%s asks for too many copies' % (LABEL_STANDBY, labels[LABEL_STANDBY]), 'The shortest time is 10s.')
    return period_s


def standby_max_age_s(labels, stretched_s=0):
    """How old a copy may be for a failover, in seconds. :param stretched_s: as in StandbyCopies. :raises LabelError: if the value is no duration."""
    return _seconds(labels, LABEL_STANDBY_MAX_AGE) or _MAX_PERIODS * (standby_s(labels) and max(standby_s(labels), stretched_s, SHORT_STANDBY_S))


def _seconds(labels, name):
    text = unquoted(str(labels.get(name, '')))
    # Minutes give more copies, and a younger one for a failover. ``unknown`` reports the doubt.
    found_s = duration_s(text, capital_m='1min')
    if text and not found_s:
        raise LabelError('Label %s=%r is not a duration' % (name, text), 'Write a number and its unit, such as 15m, 6h or 1d.')
    return found_s or 0


def restart_of(labels):
    """The restart policy of an exclusive container.

    :raises LabelError: if Docker has no such restart policy.
    """
    policy = word(labels.get(LABEL_RESTART, UNLESS_STOPPED))
    if policy not in (NO, ON_FAILURE, ALWAYS, UNLESS_STOPPED):
        raise LabelError('Label %s=%r is invalid' % (LABEL_RESTART, policy),
                         'Use %s, %s, %s or %s.' % (NO, ON_FAILURE, ALWAYS, UNLESS_STOPPED))
    return policy


def restarts_unhealthy(labels):
    """Whether to restart the container if its health check fails, or None if the label does not say.

    :raises LabelError: if the value is neither true nor false.
    """
    return _truth(labels, LABEL_RESTART_UNHEALTHY) if LABEL_RESTART_UNHEALTHY in labels else None


def replaces(labels):
    """Whether this container replaces the one of the same name that runs on another host.

    :raises LabelError: if the value is invalid.
    """
    action = word(labels.get(LABEL_ON_CONFLICT, REFUSE))
    if action not in (REFUSE, REPLACE):
        raise LabelError('Label %s=%r is invalid' % (LABEL_ON_CONFLICT, action), 'Use %s or %s.' % (REFUSE, REPLACE))
    return action == REPLACE


def wanted_mode(labels):
    """The mode that the labels ask for. An exclusive container always moves stop-first."""
    return START_FIRST if _mode(labels) == START_FIRST and not is_exclusive(labels) else STOP_FIRST


def _mode(labels):
    return word(labels.get(LABEL_MODE, STOP_FIRST))


def contradiction(labels):
    """Why the labels contradict each other, or ''. Such a container is still moved, stop-first."""
    if is_exclusive(labels) and _mode(labels) == START_FIRST:
        return 'Label %s=%s asks for two copies at once, but %s forbids that. The container is moved %s. Remove one of the two labels.' % (
            LABEL_MODE, START_FIRST, LABEL_EXCLUSIVE, STOP_FIRST)
    return ''


def unknown(name, labels, of_project=None):
    """A message for each ``ringfleet.*`` label of the container ``name`` whose name or value ringfleet does not know, as a tuple.

    :param of_project: the labels of its application, which ``parse`` checks elsewhere. They may have the value of another service.
    """
    found = ['Container %s has the unknown label %s, which has no effect. %s' % (name, label, _advice(label))
             for label in sorted(labels) if _OURS.match(label) or history_label.is_misspelt(label)
             if label not in (*USER_LABELS, LABEL_FILES, LABEL_MOVE, LABEL_IMAGE_NAME, LABEL_HOST_NAME)]
    if hidden := {label: labels[label] for label in USER_LABELS if label in labels and labels[label] != (of_project or labels).get(label)}:
        try:
            parse(hidden)
        except LabelError as exc:
            found.append('Container %s: %s' % (name, exc))
    return (*found, *history_label.problems(labels),
            *('Container %s has the unclear label %s=%r. %s' % (name, label, labels[label][:80], remedy) for label, remedy in _unclear(labels)),
            *('Container %s has %r in its label %s, which has no effect. Use %s.' % (name, each, LABEL_IGNORE, ', '.join(IGNORABLE))
              for each in ignored(labels) if each not in IGNORABLE))


def _unclear(labels):
    """(label, remedy) for the values that nothing refuses, because that would end the management of the application or its copies."""
    for label, (known, suggested) in _CHOICES.items():
        if word(labels.get(label, '')) not in known:
            yield label, 'Use %s.' % suggested
    if LABEL_TRY_TIMEOUT in labels and not duration_s(labels[LABEL_TRY_TIMEOUT]):
        yield LABEL_TRY_TIMEOUT, 'Use a duration such as 30m or 2h.'
    if LABEL_WAL_KEEP in labels and LABEL_WAL not in labels:
        yield LABEL_WAL_KEEP, 'It counts only on the service that has the label %s.' % LABEL_WAL
    for label in (LABEL_STANDBY, LABEL_STANDBY_MAX_AGE, LABEL_WAL_KEEP):
        if doubt := ambiguity(labels.get(label, '')):
            yield label, '%s. Until then it means %s.' % (doubt, 'months' if label == LABEL_WAL_KEEP else 'minutes')
    try:
        _seconds(labels, LABEL_STANDBY_MAX_AGE)
    except LabelError as exc:
        yield LABEL_STANDBY_MAX_AGE, exc.remedy


def ignored(labels):
    """The words in the label ``ringfleet.ignore``."""
    return re.findall(r'[^\s,;"\'\[\]]+', labels.get(LABEL_IGNORE, '').lower())


def _advice(label):
    # Compare without the common prefix, which makes any two labels similar.
    near = difflib.get_close_matches(label.strip()[len(_PREFIX):].lower(), [each[len(_PREFIX):] for each in USER_LABELS], n=1)
    if near:
        return 'Did you mean %s%s? Recreate the container with the correct label.' % (_PREFIX, near[0])
    return 'Remove it or use one of %s.' % ', '.join(USER_LABELS)


def is_true(value):
    """Whether the value of a label means true. Any other value, also an invalid one, does not."""
    return unquoted(value).lower() in _TRUE


def is_false(value):
    """Whether the value of a label means false. An invalid one does not."""
    return unquoted(value).lower() in _FALSE


def _truth(labels, name):
    text = str(labels.get(name, ''))
    if not is_true(text) and not is_false(text):
        raise LabelError('Label %s=%r is neither true nor false' % (name, labels[name]),
                         'Recreate the container with %s=true.' % name)
    return is_true(text)


def priority_of(labels):
    """The priority of a container in a failover. Higher numbers come first; the default is 0.

    :raises LabelError: if the value is not a whole number from -1000 to 1000.
    """
    text = unquoted(labels.get(LABEL_PRIORITY, '0'))
    if not _INTEGER.fullmatch(text) or abs(int(text)) > PRIORITY_LIMIT:
        raise LabelError('Label %s=%r is not a whole number from %d to %d' % (LABEL_PRIORITY, text, -PRIORITY_LIMIT, PRIORITY_LIMIT),
                         'Recreate the container with a valid number, or without the label for priority 0.')
    return int(text)


def replicas_of(labels):
    """The number of replicas, or notation.ALL; the default is 1. :raises LabelError: if the value is invalid."""
    count = replica_count(labels.get(LABEL_REPLICAS, '1'))
    if not count:
        raise LabelError('Label %s=%r is invalid' % (LABEL_REPLICAS, labels[LABEL_REPLICAS]), 'Use a number from 1 to %d, or all.' % MOST_REPLICAS)
    return count


def parse(labels):
    """Parse the labels of a container.

    :raises LabelError: for the first invalid label.
    """
    mode = _mode(labels)
    if mode not in (START_FIRST, STOP_FIRST):
        raise LabelError('Label %s=%r is invalid' % (LABEL_MODE, mode), 'Use %s or %s.' % (START_FIRST, STOP_FIRST))
    standard, exclusive = labels.get(LABEL_LOG_ERRORS), is_exclusive(labels)
    restarts_unhealthy(labels)
    check_protection(labels)
    return Labels(is_managed(labels), wanted_mode(labels), parse_log_standard(standard) if standard else None,
                  _truth(labels, LABEL_REBALANCE), exclusive, restart_of(labels), priority_of(labels), replaces(labels))
