# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Parses the output of iptables-save. Pure."""

from __future__ import annotations

import re
from collections.abc import Iterator

from . import rules
from .rules import Firewall, Hook, Match, Rule

_STAGES = {
    'raw PREROUTING': rules.ARRIVING, 'mangle PREROUTING': rules.ARRIVING,
    'mangle FORWARD': rules.FORWARD, 'filter FORWARD': rules.FORWARD,
    'mangle INPUT': rules.INPUT, 'filter INPUT': rules.INPUT}
_ACTIONS = {'ACCEPT': rules.ACCEPT, 'DROP': rules.DROP, 'REJECT': rules.DROP, 'TARPIT': rules.DROP,
            'RETURN': rules.RETURN}
_KEYS = {
    '-s': rules.SOURCE, '--ctorigsrc': rules.SOURCE, '--src-range': rules.SOURCE,
    '-d': rules.DESTINATION, '--dst-range': rules.DESTINATION,
    '--ctorigdst': rules.ORIGINAL_DESTINATION,
    '--dport': rules.PORT, '--dports': rules.PORT, '--ports': rules.PORT,
    '--ctreplsrcport': rules.PORT, '--ctorigdstport': rules.ORIGINAL_PORT,
    '-i': rules.IN, '-o': rules.OUT, '-p': rules.PROTOCOL, '--ctproto': rules.PROTOCOL,
    '--state': rules.STATE, '--ctstate': rules.STATE, '--ctdir': rules.DIRECTION,
    '--dst-type': rules.ADDRESS_TYPE}
# A client that keeps to a rate limit passes it.
_ALWAYS = re.compile(r'-m|--comment|--limit.*|--hashlimit-(?!above).*')
# Rules about these refuse only odd packets.
_SANITY = ('--mss', '--length', '--ttl-eq', '--validmark')
_WORD = re.compile(r'"(?:\\.|[^"\\])*"|\S+')
_PROTOCOLS = {'6': 'tcp', '17': 'udp'}
# Docker accepts connections to published ports here, and the fleet those that it passes on.
_ACCEPTED = re.compile(r' -j DOCKER(-FORWARD)?$|--mark .* --comment "?ringfleet"? ')
_OF_DOCKER = re.compile(r' -j DOCKER-(?:ISOLATION\S*|INGRESS|INTERNAL|CT|BRIDGE)$'
                        r'|^-A DOCKER .*! -i (\S+) -o \1 ')
# People also put rules into this chain, which only packets to containers reach.
_TO_DOCKER = Rule((Match(rules.OUT, ('docker0', 'br-*')),), rules.JUMP, 'filter DOCKER')


def parse(text: str) -> Firewall:
    """The Firewall in a listing. Chains are named ``TABLE CHAIN``."""
    table, hooks, is_accepted = '', [], False
    chains: dict[str, list[Rule]] = {}
    # A rule that sets one of these marks is as good as one that drops.
    for mark in re.findall(r'(?m)^-A \S+ -m mark --mark (\w+) -j (?:DROP|REJECT)', text):
        text = text.replace('-j MARK --set-xmark %s/' % mark, '-j DROP ')
    for line in text.splitlines():
        words = _WORD.findall(line)
        if line.startswith('*'):
            table = line[1:].strip()
        elif line.startswith(':'):
            name = '%s %s' % (table, words[0][1:])
            chains[name] = []
            if name in _STAGES:
                # Docker sets this policy itself, and accepts published ports before it applies.
                drops = words[1] == 'DROP' and name != 'filter FORWARD'
                hooks.append(Hook(_STAGES[name], name, rules.DROP if drops else rules.ACCEPT))
        elif line.startswith('-A '):
            name = '%s %s' % (table, words[1])
            if name == 'filter FORWARD' and (is_accepted or _ACCEPTED.search(line)):
                chains[name].extend(() if is_accepted else [_TO_DOCKER])
                is_accepted = True
            elif not _OF_DOCKER.search(line):
                chains.setdefault(name, []).extend(_rule(table, words[2:]))
    return Firewall(tuple(hooks), {name: tuple(each) for name, each in chains.items()})


def _rule(table: str, words: list[str]) -> Iterator[Rule]:
    """Targets such as LOG become jumps to chains that do not exist."""
    matches: list[Match] = []
    for option, values, negated in _options(words):
        if option in ('-j', '-g') and values:
            action = _ACTIONS.get(values[0], rules.JUMP if option == '-j' else rules.GOTO)
            yield Rule(tuple(matches), action, '%s %s' % (table, values[0]))
            return
        if option == '--tcp-flags' and len(values) == 2:
            is_first = values[1] == ('SYN' if 'SYN' in values[0] or values[0] == 'ALL' else 'NONE')
            matches.append(Match(rules.STATE, ('new',), negated == is_first))
        elif option in _KEYS and values:
            matches.append(Match(_KEYS[option], _values(_KEYS[option], values[0]), negated))
        elif not _ALWAYS.fullmatch(option):
            matches.append(Match(rules.OTHER, (' '.join((option, *values)),),
                                 negated and option not in _SANITY))


def _options(words: list[str]) -> list[tuple[str, list[str], bool]]:
    """(option, its values, whether it is negated)."""
    found: list[tuple[str, list[str], bool]] = []
    for number, word in enumerate(words):
        if word.startswith('-'):
            found.append((word, [], number > 0 and words[number - 1] == '!'))
        elif word != '!' and found:
            found[-1][1].append(word)
    return found


def _values(key: str, text: str) -> tuple[str, ...]:
    if key in (rules.IN, rules.OUT):
        return (text.replace('+', '*'),)
    words = text.lower().replace(':', '-').split(',')
    return tuple(_PROTOCOLS.get(each, each) if key == rules.PROTOCOL else each for each in words)
