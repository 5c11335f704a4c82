# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Parses the output of ``nft -j list``, as libnftables-json(5) describes it. Pure."""

from __future__ import annotations

import contextlib
import json
import re
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import replace
from typing import Any

from ...mesh.ruleset import HELD
from . import rules
from .rules import Firewall, Hook, Match, Rule

# An object of a listing, such as {'chain': {...}}.
Item = Mapping[str, Any]
# Docker changes the destination at this priority.
_DSTNAT = -100
_OF_IPTABLES = re.compile('ip6? (raw|mangle|filter|security|nat) ((PRE|POST)ROUTING|FORWARD|INPUT)')
# The fleet's own rule in the table mangle begins with this.
_IS_HELD = {'match': {'op': '==', 'left': {'&': [{'meta': {'key': 'mark'}}, HELD]}, 'right': HELD}}
_ACTIONS = {'accept': rules.ACCEPT, 'drop': rules.DROP, 'reject': rules.DROP,
            'return': rules.RETURN, 'jump': rules.JUMP, 'goto': rules.GOTO}
_KEYS = {
    'payload saddr': rules.SOURCE, 'payload daddr': rules.DESTINATION, 'payload dport': rules.PORT,
    'payload protocol': rules.PROTOCOL, 'meta l4proto': rules.PROTOCOL,
    'ct protocol': rules.PROTOCOL, 'meta nfproto': rules.FAMILY,
    'meta iifname': rules.IN, 'meta iif': rules.IN, 'meta oifname': rules.OUT,
    'meta oif': rules.OUT, 'ct state': rules.STATE, 'ct status': rules.STATE,
    'ct direction': rules.DIRECTION, 'ct original proto-dst': rules.ORIGINAL_PORT,
    'ct original ip daddr': rules.ORIGINAL_DESTINATION, 'ct original ip saddr': rules.SOURCE,
    'ct original ip6 daddr': rules.ORIGINAL_DESTINATION, 'ct original ip6 saddr': rules.SOURCE,
    'payload nexthdr': rules.PROTOCOL, 'fib type': rules.ADDRESS_TYPE}
# Sets of these types are always read. Sets of addresses may have a million elements.
_SMALL = ('inet_service', 'inet_proto', 'ifname', 'ct_state')
# Statements that refuse no packet, and those that may hold only for clients above a limit.
_HARMLESS = ('counter', 'log', 'continue', 'notrack', 'flow', 'dup', 'ct helper', 'ct timeout',
             'ct expectation', 'secmark', 'last', 'map', 'dnat', 'snat', 'masquerade', 'redirect')
_LIMITS = ('meter', 'set', 'limit', 'quota', 'ct count')
# Tests that hold for few clients or for odd packets. The text is "LEFT OPERATOR [VALUES]".
_RARE = re.compile(r'.*"maxseg".* (==|<=?) \[(?!.*(\d{4}|true))|.*"frag-off".* (!=|>) \[0\]'
                   r'|.*"ttl".* == \[\d\]|.*"length".* == \[(?![56]\d\])\d+\]'
                   r'|{"fib".*"oif.* \[(false|0|"0")\]'
                   r'|{"payload": {"field": "saddr", "protocol": "ether"'
                   r'|.*("pkttype"|"saddr".*"type")(?!.*(host|unicast))')
# What a listing of an unexpected form raises.
_SURPRISES = (AttributeError, LookupError, TypeError, ValueError)


def filtering_tables(listing: Iterable[Item], family: str = 'ip') -> list[tuple[str, str]]:
    """(family, name) of the tables with which people filter, in a listing of chains."""
    return sorted({(each['family'], each['table']) for each in _all(listing, 'chain')
                   if each['family'] in (family, 'inet', 'netdev')
                   if _stage(each) and not _OF_IPTABLES.fullmatch(_name(each))
                   if not each['table'].startswith(('ringfleet', 'docker-bridges'))})


def tables_of_iptables(listing: Iterable[Item],
                       family: str = 'ip') -> dict[tuple[str, str], list[str]]:
    """{(family, name) of a table that iptables uses: its chains}, in a listing of chains."""
    chains = list(_all(listing, 'chain'))
    tables = {(family, each['table']) for each in chains
              if each['family'] == family and _OF_IPTABLES.fullmatch(_name(each))}
    return {table: [each['name'] for each in chains if (each['family'], each['table']) == table]
            for table in tables}


def needed_sets(listing: list[Item], text: str) -> list[tuple[str, str, bool]]:
    """(``set`` or ``map``, name, whether it is small) of those whose elements ``parse`` needs.

    :param text: as for ``parse``.
    """
    # Elements that rules add, or that expire, differ between hosts.
    changing = re.findall(r'(?:set|map) (\S+) {[^}]*\b(?:dynamic|timeout)\b', text)
    skipped = {*changing, *_ban_lists(listing, text)}
    return [(kind, each['name'], each.get('type') in _SMALL)
            for kind in ('set', 'map') for each in _all(listing, kind)
            if each.get('type') in _SMALL or each['name'] not in skipped and (
                '@' + each['name'] in text)]


def _ban_lists(listing: list[Item], text: str) -> set[str]:
    general = re.findall(r'(?m)^\t\t(?!\t|.*(?:dport|proto-dst|daddr| \. )).*ip6? saddr @(\S+) '
                         r'.*\b(?:drop|reject)\b', text)
    return {*general, *(each['name'] for each in _all(listing, 'set')
                        if rules.BANS.search(_name(each)))}


def parse(listing: list[Item], text: str = '', sets: Mapping[str, str] | None = None) -> Firewall:
    """The Firewall in the listing of one table. Chains are named ``FAMILY TABLE CHAIN``.

    :param listing: empty if nft cannot print it.
    :param text: the same table without -j. The JSON of nft 1.0 lacks flags or has wrong ones.
    :param sets: {name: its listing without -j} for ``needed_sets``.
    """
    if re.search(r'(?m)^\tflags .*\bdormant\b', text):
        return Firewall()
    found = rules.unreadable(text.partition('\n')[0], text + repr(sets))
    if listing:
        with contextlib.suppress(*_SURPRISES):
            found = _Table(listing, text, sets or {}).firewall()
    return found


class _Table:
    """Reads one table. The parameters are those of ``parse``."""

    def __init__(self, listing: list[Item], text: str, sets: Mapping[str, str]) -> None:
        self._listing = listing
        self._text = text
        self._set_texts = sets
        self._bans = ['@' + name for name in _ban_lists(listing, text)]
        self._sets = {'@' + each['name']: each.get('elem', [])
                      for kind in ('set', 'map') for each in _all(listing, kind)
                      if 'elem' in each or 'elements' not in sets.get(each['name'], 'elements')}

    def firewall(self) -> Firewall:
        """Its Firewall."""
        chains: dict[str, list[Rule]] = {}
        for each in _all(self._listing, 'rule'):
            table = '%(family)s %(table)s ' % each
            try:
                found = tuple(self._rules(table, each['expr'], ()))
            except _SURPRISES:
                found = rules.unknown_verdict((), self._identity(self._text))
            chains.setdefault(table + each['chain'], []).extend(found)
        hooks = (Hook(_stage(each), _name(each),
                      rules.DROP if each.get('policy') == 'drop' else rules.ACCEPT)
                 for each in _all(self._listing, 'chain') if _stage(each))
        return Firewall(tuple(hooks), {name: tuple(each) for name, each in chains.items()})

    def _identity(self, part: object) -> str:
        """A text that differs if a part of a rule differs, or anything that it refers to."""
        def with_sets(text: str) -> str:
            return text + ''.join(self._set_texts.get(name, '').partition('\n')[2]
                                  for name in re.findall(r'@([\w./-]+)', text))

        text = json.dumps(part, sort_keys=True)
        # nft cuts a statement that it has no JSON for, and shows no options of those of iptables.
        if len(text) > 1000 or re.search(r'(jump|goto)(?! {)|"xt"', with_sets(text)):
            text += self._text
        return rules.digest(re.sub(r'\b(packets|bytes)"?:? \d+', '', with_sets(text)))

    def _rules(self, table: str, statements: list[Any],
               matches: tuple[Match, ...]) -> Iterator[Rule]:
        if not statements or table.endswith(' mangle ') and statements[0] == _IS_HELD:
            return
        first, *rest = statements
        kind, body = list(first.items())[0] if first and isinstance(first, dict) else ('', first)
        ways: list[tuple[Match, ...]] = [()]
        if kind == 'match':
            ways = self._ways(body['left'], body.get('op', '=='), body['right'])
        elif kind in _ACTIONS:
            yield Rule(matches, _ACTIONS[kind], table + (body or {}).get('target', ''))
        elif kind == 'vmap' and self._is_listed(body['data']):
            for value, verdict in _elements(body['data'], self._sets):
                for way in self._ways(body['key'], '==', value):
                    yield from self._rules(table, [verdict], matches + way)
        elif kind == 'mangle' and _is_mark(body['key']):
            yield Rule(matches, rules.SET_MARK, self._identity(body))
        elif kind in _LIMITS:
            is_above = '"inv"' in json.dumps(body) or isinstance(body, str) and re.search(
                r'%s {[^}]*\bover\b' % re.escape(body), self._text)
            ways = [(Match(rules.OTHER, (kind,)),) if is_above else ()]
        elif kind not in _HARMLESS and (kind != 'mangle' or re.search(
                '"(daddr|dport)"', json.dumps(body['key']))):
            yield from rules.unknown_verdict(matches, self._identity(statements))
            return
        for way in ways:
            yield from self._rules(table, rest, matches + way)

    def _is_listed(self, value: Any) -> bool:
        """Whether all elements are known, and none stands for all others."""
        return not re.search(r'"@|"\*"', json.dumps(_elements(value, self._sets)))

    def _ways(self, left: Any, operator: str, right: Any) -> list[tuple[Match, ...]]:
        """A test holds if all Matches of one of these do."""
        if 'concat' not in left:
            return [self._matches(left, operator, right)]
        if operator == '!=' or not self._is_listed(right):
            return [(Match(rules.UNKNOWN, (self._identity([left, right]),), operator == '!='),)]
        rows = (each['elem']['val'] if 'elem' in each else each
                for each in _elements(right, self._sets))
        return [tuple(match for part, value in zip(left['concat'], row['concat'])
                      for match in self._matches(part, '==', value)) for row in rows]

    def _matches(self, left: Any, operator: str, right: Any) -> tuple[Match, ...]:
        *implied, last = _matches(left, operator, right, self._sets)
        values, tested = _elements(right, self._sets), json.dumps(left, sort_keys=True)
        identity = (self._identity([left, operator, right]),)
        unknown = Match(rules.UNKNOWN, identity, operator == '!=')
        if right in self._bans:
            pass
        elif _RARE.match('%s %s %s' % (tested, operator, json.dumps(values))):
            last = Match(rules.OTHER, identity, last.negated and 'frag-off' not in tested)
        elif not self._is_listed(right):
            is_source = last.key == rules.SOURCE and isinstance(right, str)
            last = replace(last, values=(self._identity(right),)) if is_source else unknown
        elif _is_mark(left) and operator in ('==', '!=') and all(
                isinstance(each, int) for each in values):
            last = Match(rules.MARK, identity, last.negated != (0 in values))
        elif '"field": "flags", "protocol": "tcp"' in tested:
            last = _first_packet(left, operator, values if right in list(self._sets) or (
                isinstance(right, dict) and 'set' in right) else [right]) or unknown
        elif last.key == rules.OTHER or 'fib' in left and 'saddr' in tested or any(
                each.startswith('{') for each in last.values):
            last = unknown
        elif last.key == rules.PROTOCOL:
            last = replace(last, values=tuple(rules.PROTOCOLS.get(each, each)
                                              for each in last.values))
        elif last.key == rules.SOURCE and '0.0.0.0/0' in last.values:
            last = Match(rules.FAMILY, ('ipv4',), last.negated)
        elif last.key == rules.SOURCE and '::/0' in last.values:
            last = Match(rules.FAMILY, ('ipv6',), last.negated)
        # A packet can have this header beside that of its protocol.
        return (*(unknown if each.values == ('vlan',) else each for each in implied), last)


def _is_mark(expression: Item) -> bool:
    return expression.get('&', [expression])[0] in ({'meta': {'key': 'mark'}},
                                                    {'ct': {'key': 'mark'}})


def _first_packet(left: Item, operator: str, values: list[Any]) -> Match | None:
    """The Match for a test of TCP flags on a packet with only SYN. None if it is unclear."""
    def flags(value: object) -> set[str]:
        return set(re.findall('fin|syn|rst|psh|ack|urg|ecn|cwr', json.dumps(value)))

    own = {'syn'} & flags(left['&'][1:]) if '&' in left else {'syn'}
    is_equal, has_any = own in map(flags, values), bool(own & flags(values))
    holds = {'==': is_equal, '!=': not is_equal, 'in': has_any, '!': not has_any}.get(operator)
    if holds is None or re.search('[1-9]', json.dumps([left, values])):
        return None
    return Match(rules.STATE, ('new',), not holds)


def _all(listing: Iterable[Item], kind: str) -> Iterator[Item]:
    return (each[kind] for each in listing if kind in each)


def _name(chain: Item) -> str:
    return '%(family)s %(table)s %(name)s' % chain


def _stage(chain: Item) -> str:
    """Where a chain sees packets, also one that is not meant for filtering but can drop."""
    if chain['family'] not in ('ip', 'ip6', 'inet', 'netdev'):
        return ''
    hook = chain.get('hook', '')
    if hook == 'prerouting':
        is_early = chain.get('type') == 'nat' or int(chain.get('prio', 0)) < _DSTNAT
        return rules.ARRIVING if is_early else rules.FORWARD
    return {'ingress': rules.ARRIVING, 'forward': rules.FORWARD, 'postrouting': rules.FORWARD,
            'input': rules.INPUT}.get(hook, '')


def _matches(left: Any, operator: str, right: Any, sets: Item) -> Iterator[Match]:
    kind, body = next(iter(left.items() if isinstance(left, dict) else ()), ('', None))
    fields = body if isinstance(body, dict) else {}
    name = ' '.join([kind, *(fields[each] for each in ('dir', 'key', 'field', 'result')
                             if each in fields)])
    # The keys of ct have it in front, as in "ip saddr".
    protocol = fields.get('protocol', str(fields.get('key', '')).rpartition(' ')[0])
    if protocol in ('ip', 'ip6'):
        yield Match(rules.FAMILY, ('ipv4' if protocol == 'ip' else 'ipv6',))
    elif protocol not in ('', 'th', 'ether'):
        yield Match(rules.PROTOCOL, (protocol,))
    values = tuple(map(_text, _elements(right, sets)))
    if operator in ('<', '<=', '>', '>=') and _KEYS.get(name) == rules.PORT:
        last = int(values[0]) - (operator in ('<', '>='))
        yield Match(rules.PORT, ('0-%d' % last,), operator[0] == '>')
    elif name in _KEYS and operator in ('==', '!=', 'in') and protocol != 'ether':
        yield Match(_KEYS[name], values, operator == '!=')
    else:
        yield Match(rules.OTHER, (json.dumps([left, values], sort_keys=True),), operator == '!=')


def _elements(value: Any, sets: Item) -> list[Any]:
    if isinstance(value, str) and value in sets:
        return list(sets[value])
    if isinstance(value, dict) and 'set' in value:
        value = value['set']
    return value if isinstance(value, list) else [value]


def _text(value: Any) -> str:
    if not isinstance(value, dict):
        return str(value)
    if 'prefix' in value:
        return '%(addr)s/%(len)s' % value['prefix']
    if 'range' in value:
        return '%s-%s' % tuple(value['range'])
    return _text(value['elem']['val']) if 'elem' in value else json.dumps(value, sort_keys=True)
