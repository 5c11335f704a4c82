# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Parses the output of ``nft -j list``, as libnftables-json(5) describes it. Pure."""

from __future__ import annotations

import json
import re
from collections.abc import Iterable, Iterator, Mapping
from typing import Any

from . import rules
from .rules import Firewall, Hook, Match, Rule

# An object of a listing, such as {'chain': {...}}.
Item = Mapping[str, Any]
# Docker changes the destination at this priority.
_DSTNAT = -100
_OF_IPTABLES = re.compile('ip (raw|mangle|filter|security) (PREROUTING|FORWARD|INPUT)')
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
    'fib type': rules.ADDRESS_TYPE}
# Sets of addresses may have a million elements, and are compared by their names.
_SMALL = ('inet_service', 'inet_proto', 'ifname', 'ct_state')


def filtering_tables(listing: Iterable[Item]) -> list[tuple[str, str]]:
    """(family, name) of the tables with which people filter, in a listing of chains."""
    return sorted({(each['family'], each['table']) for each in _all(listing, 'chain')
                   if _stage(each) and not _OF_IPTABLES.fullmatch(_name(each))
                   if not each['table'].startswith(('ringfleet', 'docker-bridges'))})


def small_sets(listing: Iterable[Item]) -> list[tuple[str, str]]:
    """(``set`` or ``map``, name) of those in a table whose elements ``parse`` needs."""
    return [(kind, each['name']) for item in listing for kind, each in item.items()
            if kind in ('set', 'map') and each.get('type') in _SMALL]


def parse(listing: list[Item]) -> Firewall:
    """The Firewall in the listing of one table. Chains are named ``FAMILY TABLE CHAIN``."""
    sets = {'@' + each['name']: each.get('elem', []) for kind in ('set', 'map')
            for each in _all(listing, kind) if each.get('type') in _SMALL}
    chains: dict[str, list[Rule]] = {}
    for each in _all(listing, 'rule'):
        table = '%(family)s %(table)s ' % each
        chains.setdefault(table + each['chain'], []).extend(_rules(table, each['expr'], sets))
    hooks = (Hook(_stage(each), _name(each),
                  rules.DROP if each.get('policy') == 'drop' else rules.ACCEPT)
             for each in _all(listing, 'chain') if _stage(each))
    return Firewall(tuple(hooks), {name: tuple(each) for name, each in chains.items()})


def _all(listing: Iterable[Item], kind: str) -> Iterator[Item]:
    return (each[kind] for each in listing if kind in each)


def _name(chain: Item) -> str:
    return '%(family)s %(table)s %(name)s' % chain


def _stage(chain: Item) -> str:
    if chain.get('type') != 'filter' or chain['family'] not in ('ip', 'inet', 'netdev'):
        return ''
    hook = chain.get('hook', '')
    if hook == 'prerouting':
        return rules.ARRIVING if int(chain.get('prio', 0)) < _DSTNAT else rules.FORWARD
    return {'ingress': rules.ARRIVING, 'forward': rules.FORWARD, 'input': rules.INPUT}.get(hook, '')


def _rules(table: str, statements: Iterable[Item], sets: Item) -> Iterator[Rule]:
    """A rule with a verdict map stands for several."""
    matches: list[Match] = []
    for kind, body in (pair for each in statements for pair in each.items()):
        if kind == 'match':
            matches.extend(_matches(body['left'], body.get('op', '=='), body['right'], sets))
        elif kind == 'vmap':
            for value, verdict in (each for each in _elements(body['data'], sets)
                                   if isinstance(each, list)):
                more = _matches(body['key'], '==', value, sets)
                for rule in _rules(table, [verdict], sets):
                    yield Rule((*matches, *more), rule.action, rule.chain)
        elif kind in _ACTIONS:
            yield Rule(tuple(matches), _ACTIONS[kind], table + (body or {}).get('target', ''))
        elif kind in ('meter', 'set', 'limit', 'quota', 'ct count') and '"inv"' in json.dumps(body):
            # Only clients above the limit match.
            matches.append(Match(rules.OTHER, (kind,)))


def _matches(left: Any, operator: str, right: Any, sets: Item) -> Iterator[Match]:
    kind, body = next(iter(left.items() if isinstance(left, dict) else ()), ('', None))
    if kind == 'concat' and operator != '!=':
        rows = [each['concat'] for each in _elements(right, sets)
                if isinstance(each, dict) and 'concat' in each]
        if rows:
            for part, column in zip(left['concat'], zip(*rows)):
                yield from _matches(part, operator, list(column), sets)
            return
    fields = body if isinstance(body, dict) else {}
    name = ' '.join([kind, *(fields[each] for each in ('dir', 'key', 'field', 'result')
                             if each in fields)])
    protocol = fields.get('protocol', 'ip')
    if protocol == 'ip6':
        yield Match(rules.FAMILY, ('ipv6',))
    elif protocol not in ('ip', 'th', 'ether'):
        yield Match(rules.PROTOCOL, (protocol,))
    values = tuple(map(_text, _elements(right, sets)))
    if operator in ('<', '<=', '>', '>=') and _KEYS.get(name) == rules.PORT:
        last = int(values[0]) - (operator in ('<', '>='))
        yield Match(rules.PORT, ('0-%d' % last,), operator[0] == '>')
    elif name in _KEYS and operator in ('==', '!=', 'in') and protocol != 'ether':
        yield Match(_KEYS[name], values, operator == '!=')
    elif '"maxseg"' in json.dumps(left):
        # Only odd packets have an unusual size.
        yield Match(rules.OTHER, (name,))
    elif '"flags"' in json.dumps(left) and '"tcp"' in json.dumps(left):
        yield Match(rules.STATE, ('new',), (operator == '!=') == (values == ('syn',)))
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
