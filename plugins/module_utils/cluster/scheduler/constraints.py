# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Placement labels: on which hosts a workload must run, should run and should rather not run. Pure.

``ringfleet.require`` excludes hosts. ``ringfleet.prefer`` and ``ringfleet.avoid`` only rank them. Each label is a comma-separated list of terms
``KEY=PATTERN`` or ``KEY!=PATTERN``. KEY is a fact of the host (``host`` is its name) or ``workload``, which stands for the managed workloads that
run on the host or are moving there. PATTERN is a case-sensitive ``fnmatch`` glob.
"""
from __future__ import annotations

import difflib
import re
from dataclasses import dataclass, replace
from fnmatch import fnmatchcase

from ...engine.devices.names import DEVICES, device_in, in_words
from ...errors import LabelError
from ...names import LABEL_AVOID, LABEL_PREFER, LABEL_REQUIRE, RESERVED_FACTS, is_fact_name
from ...notation import unquoted

WORKLOAD = 'workload'
# Another name of WORKLOAD, unless a host has a fact of this name.
CONTAINER = 'container'
HOST = 'host'

_LABELS = {'require': LABEL_REQUIRE, 'prefer': LABEL_PREFER, 'avoid': LABEL_AVOID}
_TERM = re.compile(r'([^!=]*)(!?)=(.*)', re.DOTALL)
_REMEDY = 'Write KEY=PATTERN or KEY!=PATTERN and separate several terms with commas. KEY is %s, or a fact that you defined (a-z, 0-9, "_").' % (
    ', '.join(RESERVED_FACTS))


@dataclass(frozen=True)
class Term:
    """``KEY=PATTERN``, or ``KEY!=PATTERN`` if ``negated``."""
    key: str
    pattern: str
    negated: bool = False

    def __str__(self):
        return '%s%s%s' % (self.key, '!=' if self.negated else '=', self.pattern)

    def is_about_workloads(self, facts):
        """Whether the term is about what runs on a host with these facts."""
        return self.key == WORKLOAD or self.key == CONTAINER and CONTAINER not in facts

    def matching(self, facts, workloads):
        """The host's values for this key that match the pattern, sorted. Empty if the host does not have the fact."""
        if self.is_about_workloads(facts):
            values = sorted(workloads)
        else:
            values = [facts[self.key]] if self.key in facts else []
        return [each for each in values if fnmatchcase(each, self.pattern)]

    def holds(self, facts, workloads):
        """Whether a host with these facts and workloads meets the term."""
        return bool(self.matching(facts, workloads)) != self.negated


@dataclass(frozen=True)
class Rules:
    """The Terms of a workload's placement labels, in the order in which they were written."""
    require: tuple = ()
    prefer: tuple = ()
    avoid: tuple = ()

    def to_texts(self):
        """A flat tuple for a LoadReport, such as ``('require disk=ssd', 'prefer rack=r1')``."""
        return tuple('%s %s' % (kind, term) for kind in _LABELS for term in getattr(self, kind))

    @classmethod
    def from_texts(cls, texts):
        """The inverse of ``to_texts``. Skips kinds of rules that this version does not know, since a newer host may have written them.

        :raises LabelError: a term does not parse.
        """
        found = {kind: [] for kind in _LABELS}
        for text in texts:
            kind, _space, term = text.partition(' ')
            if kind in found:
                found[kind].append(_term(_LABELS[kind], text, term))
        return cls(**{kind: tuple(terms) for kind, terms in found.items()})


def parse_rules(labels):
    """The Rules in a workload's labels. A missing or blank label adds none.

    :raises LabelError: a term does not parse.
    """
    found = {}
    for kind, label in _LABELS.items():
        text = unquoted(labels.get(label) or '')
        found[kind] = tuple(_term(label, text, each) for each in text.split(',')) if text.strip() else ()
    return Rules(**found)


def _term(label, text, written):
    match = _TERM.fullmatch(written.strip())
    if not match:
        raise LabelError('Label %s=%s does not parse: term "%s" has neither "=" nor "!="' % (label, text, written.strip()), _REMEDY)
    key, negation, pattern = (unquoted(each) for each in match.groups())
    key = key.lower()
    if not is_fact_name(key):
        raise LabelError('Label %s=%s does not parse: term "%s" has no valid key before "%s="' % (label, text, written.strip(), negation), _REMEDY)
    if not pattern:
        raise LabelError('Label %s=%s does not parse: term "%s" has no pattern' % (label, text, written.strip()), _REMEDY)
    return Term(key, pattern, negation == '!')


def misspelt(rules, hosts):
    """A sentence for each term that matches no host, but nearly does. :param hosts: the facts of each one, as for ``unmet_requirements``."""
    keys = sorted({WORKLOAD, *(key for facts in hosts for key in facts)})
    for kind, label in _LABELS.items():
        for term in getattr(rules, kind):
            values = sorted(facts[term.key] for facts in hosts if term.key in facts)
            if any(term.matching(facts, ()) for facts in hosts):
                continue
            if term.pattern.startswith('='):
                # Swarm and Kubernetes write "==".
                near = [str(replace(term, pattern=term.pattern.lstrip('= ')))]
            elif term.key in keys:
                near = [each for each in values if fnmatchcase(each.lower(), term.pattern.lower())]
            else:
                near = difflib.get_close_matches(term.key, keys, n=1, cutoff=0.75)
            if near:
                yield 'no host has %s=%s, which its label %s names. Did you mean %s?' % (term.key, term.pattern, label, near[0])


def unmet_requirements(rules, facts, workloads):
    """Why a host must not run the workload: one reason for each term of ``require`` that it does not meet.

    :param facts: the host's facts, ``{name: text}``: model.HostRow.facts plus its name under ``host``.
    :param workloads: names of the other managed workloads that run on the host or are moving there.
    """
    return tuple('it has no %s' % in_words(device_in(term.pattern)) if term.key == DEVICES else
                 'it does not meet %s %s (%s)' % (LABEL_REQUIRE, term, _actual(term, facts, workloads))
                 for term in rules.require if not term.holds(facts, workloads))


def _actual(term, facts, workloads):
    """What the host has instead of what the term requires."""
    if term.is_about_workloads(facts):
        return 'application %s is there' % term.matching(facts, workloads)[0] if term.negated else 'no such application is there'
    if term.key not in facts:
        return 'it has no %s' % term.key
    return 'it is %s' % facts[HOST] if term.key == HOST else 'its %s is %s' % (term.key, facts[term.key])


def leaning(rules, facts, workloads):
    """How strongly the labels favour a host: +1 for each ``prefer`` term that it meets, -1 for each ``avoid`` term.

    The parameters are those of ``unmet_requirements``.
    """
    return sum(term.holds(facts, workloads) for term in rules.prefer) - sum(
        term.holds(facts, workloads) for term in rules.avoid)
