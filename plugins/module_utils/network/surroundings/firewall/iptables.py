# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Parses the output of iptables-save and ip6tables-save. Pure."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import replace

from . import rules
from .rules import Firewall, Hook, Match, Rule

_STAGES = {
    'raw PREROUTING': rules.ARRIVING, 'mangle PREROUTING': rules.ARRIVING,
    'mangle FORWARD': rules.FORWARD, 'filter FORWARD': rules.FORWARD,
    'mangle INPUT': rules.INPUT, 'filter INPUT': rules.INPUT,
    'security FORWARD': rules.FORWARD, 'security INPUT': rules.INPUT,
    'mangle POSTROUTING': rules.FORWARD}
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
# Rules about these refuse only odd packets. _matches looks at their values.
_SANITY = ('--mss', '--length', '--ttl-eq', '--validmark')
# The bytes of an ordinary first packet of TCP, and its maximum segment size.
_ORDINARY = {'--length': range(52, 65), '--mss': range(1200, 1461)}
_WORD = re.compile(r'"(?:\\.|[^"\\])*"|\S+')
# Docker accepts connections to published ports here, and the fleet those that it passes on.
_ACCEPTED = re.compile(r' -j DOCKER(-FORWARD)?$|--mark .* --comment "?ringfleet"? ')
_OF_DOCKER = re.compile(r' -j DOCKER-(?:ISOLATION\S*|INGRESS|INTERNAL|CT|BRIDGE)$'
                        r'|^-A DOCKER .*! -i (\S+) -o \1 |^-A DOCKER .*--comment "?ringfleet"? ')
# People also put rules into this chain, which only packets to containers reach.
_TO_DOCKER = Rule((Match(rules.OUT, ('ringfleet',), True),), rules.JUMP, 'filter DOCKER')
_OF_THE_FLEET = re.compile(r'--comment "?ringfleet"? -j (ACCEPT|NFQUEUE)')
# Targets that refuse no packet.
_HARMLESS = re.compile('(NF|U)?LOG|AUDIT|TRACE|TCPMSS|TCPOPTSTRIP|TOS|DSCP|ECN|TTL|CLASSIFY|CT|SET'
                       '|NOTRACK|CHECKSUM|(CONN)?SECMARK|TEE|RATEEST|IDLETIMER|LED|[DS]NAT|NETMAP'
                       '|MASQUERADE|REDIRECT')
# Options that hold for few clients or for odd packets, and those that only refine another option.
_RARE = re.compile('-f|--(rcheck|update|(conn|hash)limit-above|mac-source|invert|physdev-is-.*'
                   '|rt-type)')
_REFINING = re.compile('--(name|mask|rsource|rdest|rttl|reap|seconds|hitcount|loose|accept-local'
                       '|connlimit-(mask|[sd]addr))')
_SET_OF_ADDRESSES = re.compile(r'create \S+ (hash:ip|hash:net|bitmap:ip) (?!.*netmask)')


def needed_sets(text: str) -> set[str]:
    """The names of the ipsets whose elements ``parse`` needs. Lists of bans may be huge."""
    bans = re.findall(r'(?m)^(?!.*(?:port|! --match-set| -d )).*--match-set (\S+) src '
                      r'.*-j (?:DROP|REJECT)', text)
    return {name for name in re.findall(r'--match-set (\S+)', text)
            if name not in bans and not rules.BANS.search(name)}


def unlisted_tables(text: str, family: str = 'ip') -> list[tuple[str, str]]:
    """(family, name) of the tables with rules that only nft can show."""
    return [(family, name) for name in re.findall(r"(?m)^# Table `(\w+)' .*incompatible", text)
            if name != 'nat']


def parse(text: str, sets: Mapping[str, str] | None = None) -> Firewall:
    """The Firewall in a listing. Chains are named ``TABLE CHAIN``.

    :param sets: {name: the output of "ipset save"} for ``needed_sets``.
    """
    try:
        return _parse(text, sets or {})
    except (LookupError, ValueError):
        return rules.unreadable('iptables', re.sub(r'(?m)^#.*|\[\d+:\d+\]', '', text))


def parse_legacy(text: str, sets: Mapping[str, str]) -> Firewall:
    """The same for the rules of iptables-legacy on a host that also has those of iptables-nft."""
    return _prefixed('legacy ', parse(text, sets))


def with_chains(firewall: Firewall, table: str, chains: Iterable[str], text: str,
                sets: Mapping[str, str], family: str = 'ip') -> Firewall:
    """A table as nft shows it, with the better view that iptables has of some of its chains.

    :param chains: the names of all. :param text: the output of "iptables -S" for some.
    """
    head = '*%s\n%s' % (table, ''.join(':%s -\n' % each for each in chains))
    listed = {'%s %s %s' % (family, table, each) for each in re.findall(r'(?m)^-A (\S+)', text)}
    found = _prefixed(family + ' ', parse(head + text, sets)).chains
    # That policy is Docker's.
    hooks = tuple(replace(each, policy=rules.ACCEPT) if each.chain == family + ' filter FORWARD'
                  else each for each in firewall.hooks)
    return replace(firewall, hooks=hooks, chains={
        **firewall.chains, **{name: its for name, its in found.items() if name in listed}})


def _prefixed(prefix: str, found: Firewall) -> Firewall:
    return Firewall(tuple(replace(each, chain=prefix + each.chain) for each in found.hooks), {
        prefix + name: tuple(replace(each, chain=prefix + each.chain) for each in its)
        for name, its in found.chains.items()})


def _parse(text: str, sets: Mapping[str, str]) -> Firewall:
    targets = set(re.findall(r'(?m)^:(\S+)', text))
    table, hooks, is_accepted = '', [], False
    chains: dict[str, list[Rule]] = {}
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
                chains.setdefault(name, []).extend(_rules(table, words[2:], targets, sets))
    return Firewall(tuple(hooks), {name: tuple(each) for name, each in chains.items()})


def _rules(table: str, words: list[str], chains: set[str],
           sets: Mapping[str, str]) -> Iterator[Rule]:
    if _OF_THE_FLEET.search(' '.join(words)):
        return
    matches: list[Match] = []
    options = _options(words)
    for number, (option, values, negated) in enumerate(options):
        if option in ('-j', '-g') and values:
            if values[0] in _ACTIONS or values[0] in chains:
                action = _ACTIONS.get(values[0], rules.JUMP if option == '-j' else rules.GOTO)
                yield Rule(tuple(matches), action, '%s %s' % (table, values[0]))
            elif values[0] in ('MARK', 'CONNMARK', 'HMARK'):
                yield Rule(tuple(matches), rules.SET_MARK, repr(options[number:]))
            elif not _HARMLESS.fullmatch(values[0]):
                yield from rules.unknown_verdict(tuple(matches), repr(options[number:]))
            return
        has_options = any(each[0].startswith('--') for each in options[number + 1:number + 2])
        if option == '-m' and not has_options and values not in (['tcp'], ['udp'], ['rpfilter']):
            matches.append(Match(rules.UNKNOWN, tuple(values)))
        else:
            matches.extend(_matches(option, values, negated, sets))


def _matches(option: str, values: list[str], negated: bool,
             sets: Mapping[str, str]) -> Iterator[Match]:
    text = ' '.join((option, *values))
    if option == '--mark':
        yield Match(rules.MARK, (text,), negated != (int(values[0].partition('/')[0], 0) == 0))
    elif option == '--match-set' and values[0] in sets:
        yield _in_set(values, sets[values[0]], negated)
    elif option == '--ttl-eq' or option in _ORDINARY and _is_ordinary(option, values[0], negated):
        # It tells some ordinary clients from others, such as near ones from far ones.
        yield Match(rules.UNKNOWN, (text,), negated)
    elif option == '--tcp-flags' and len(values) == 2:
        is_first = values[1] == ('SYN' if 'SYN' in values[0] or values[0] == 'ALL' else 'NONE')
        yield Match(rules.STATE, ('new',), negated == is_first)
    # A mask such as /255.0.255.0 is no network.
    elif option in _KEYS and values and not re.search(r'/\d+\.', text):
        yield Match(_KEYS[option], _values(_KEYS[option], values[0]), negated)
    elif option in (*_SANITY, '--match-set') or _RARE.fullmatch(option) or (
            option in ('--src-type', '--pkt-type') and 'unicast' not in text.lower()):
        yield Match(rules.OTHER, (text,), negated and option not in _SANITY)
    elif not _REFINING.fullmatch(option) and not _ALWAYS.fullmatch(option):
        yield Match(rules.UNKNOWN, (text,), negated)


def _is_ordinary(option: str, sizes: str, negated: bool) -> bool:
    """Whether a test for sizes such as "60" or "0:100" holds for some ordinary packet."""
    limits = [int(each) for each in sizes.split(':')]
    return any((limits[0] <= size <= limits[-1]) != negated for size in _ORDINARY[option])


def _in_set(values: list[str], listing: str, negated: bool) -> Match:
    """:param values: the name of an ipset, and what is looked up in it."""
    key = {'src': rules.SOURCE, 'dst': rules.DESTINATION}.get(values[1])
    if not _SET_OF_ADDRESSES.match(listing):
        key = rules.PORT if ' bitmap:port ' in listing and values[1] == 'dst' else None
    # Elements that expire differ between hosts.
    is_changing = not listing or ' timeout ' in listing.partition('\n')[0]
    elements = [values[0]] if is_changing else sorted(
        map(''.join, re.findall(r'(?m)^add \S+ (\S+)(?:.*( nomatch))?', listing)))
    text = ' '.join([values[1], *elements])
    if key and not is_changing and len(text) < rules.LONGEST_SET and ' nomatch' not in text:
        return Match(key, tuple(elements), negated)
    return Match(rules.SOURCE if key == rules.SOURCE else rules.UNKNOWN, (rules.digest(text),),
                 negated)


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
    is_address = key in (rules.SOURCE, rules.DESTINATION, rules.ORIGINAL_DESTINATION)
    words = (text if is_address else text.replace(':', '-')).lower().split(',')
    return tuple(rules.PROTOCOLS.get(each, each) if key == rules.PROTOCOL else each
                 for each in words)
