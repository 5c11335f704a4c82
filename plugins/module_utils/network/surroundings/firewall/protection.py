# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides whether a firewall protects a port, and whether two hosts protect it alike. Pure.

A new connection is followed through the rules. All about it is known except its client. So it is
tried for a stranger, whom no rule names, and for each client that a rule names. The results do not
depend on the names of chains and interfaces, and their hash is the *fingerprint* of the port.

A ban of some clients counts only if a person has written it for this port. Otherwise the first ban
by fail2ban would keep all applications of a host from failing over.

If a rule that is not understood may drop the connection, the port is protected, and only a host
with that very rule protects it alike.
"""

from __future__ import annotations

import hashlib
import ipaddress
from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from fnmatch import fnmatchcase
from functools import lru_cache
from typing import NamedTuple

from . import rules
from .rules import Firewall, Match

# Rules for fewer addresses name a container or a network, which has others on another host.
_POOL, _POOL_V6 = 1 << 20, 1 << 80
# Added to the numbers of IPv6 addresses, so that no range contains both versions.
_V6 = 1 << 128
_SMALL_POOLS = ('192.168.0.0/16', '172.17.0.0/16')
# The time to try each client grows with the square of their number. More are only compared.
_MOST_CLIENTS = 200
# Stands for the ports of a container on the network of its host that its image does not name.
ANY_PORT = '0/tcp'
# The result of _admitted if everybody may connect.
_ALL = (True, ())
# The kernel refuses deeper jumps.
_DEEPEST = 16


@dataclass(frozen=True)
class Path:
    """The way of a connection to ``port``, such as ``8080/tcp``, on one host.

    It leaves by the interface ``out`` to ``inner`` at ``address``. Without an address, it ends on
    the host. ``is_exact``: False if the address only resembles the real one. ``version``: of IP.
    """

    port: str
    inner: int = 0
    address: str = ''
    out: str = ''
    is_exact: bool = True
    version: int = 4


class _Step(NamedTuple):
    """A rule that the connection may meet. ``matches``: those about its client."""

    matches: tuple[Match, ...]
    action: str
    steps: tuple[_Step, ...] = ()


def fingerprint(firewall: Firewall, path: Path, interfaces: Mapping[str, Sequence[str]],
                members: Collection[str] = ()) -> str:
    """Identifies who may connect. '' if everybody may.

    :param interfaces: {interface that leads to other machines: its addresses of that version}.
    :param members: addresses of the fleet's hosts. Each host lists the others, not itself.
    """
    found, open_, known = set(), set(), frozenset(members)
    for name, address in ((name, each) for name, its in interfaces.items() for each in its):
        results = {
            port: _admitted(tuple(_hooks(firewall, replace(path, port=port), name, address, known)),
                            known) for port in _ports(firewall, path.port)}
        usual = results[path.port]
        result = (usual, sorted(each for each in results.items() if each[1] not in (usual, _ALL)))
        if result == (_ALL, []):
            open_.add('public' if ipaddress.ip_address(address).is_global else 'private')
        else:
            found.add(repr(result))
    digest = hashlib.sha256(repr(sorted(found)).encode('utf-8')).hexdigest()[:16]
    return ' '.join([digest, *sorted(open_)]) if found else ''


def protects_alike(own: str, wanted: str) -> bool:
    """Whether a fingerprint has the rules of another one, and no further kind of open interface."""
    return own.split()[:1] == wanted.split()[:1] and set(own.split()) <= set(wanted.split())


def _ports(firewall: Firewall, port: str) -> set[str]:
    """The port. For ANY_PORT, also those that rules single out."""
    if port != ANY_PORT:
        return {port}
    named = (value for its in firewall.chains.values() for rule in its for match in rule.matches
             if match.key == rules.PORT and not match.negated for value in match.values)
    return {port, *('%d/tcp' % _span(each)[0] for each in named if _span(each))}


def _hooks(firewall: Firewall, path: Path, interface: str,
           address: str, members: frozenset[str]) -> Iterator[tuple[_Step, ...]]:
    number, _slash, protocol = path.port.partition('/')
    arriving = {
        rules.FAMILY: 'ipv%d' % path.version, rules.PROTOCOL: protocol, rules.DIRECTION: 'original',
        rules.IN: interface, rules.OUT: '', rules.STATE: 'new', rules.ADDRESS_TYPE: 'local',
        rules.ORIGINAL_DESTINATION: address, rules.DESTINATION: address,
        rules.ORIGINAL_PORT: number, rules.PORT: number}
    packets = {rules.ARRIVING: arriving, rules.INPUT: arriving}
    if path.address:
        packets = {rules.ARRIVING: arriving, rules.FORWARD: {
            **arriving, rules.OUT: path.out, rules.STATE: 'new dnat', rules.ADDRESS_TYPE: 'unicast',
            rules.DESTINATION: path.address, rules.PORT: str(path.inner)}}
    walks = {stage: _Walk(firewall, packet, path.is_exact or stage != rules.FORWARD)
             for stage, packet in packets.items()}
    marks = _marks(firewall, walks, members)
    for hook in firewall.hooks:
        if hook.stage in walks:
            steps = replace(walks[hook.stage], marks=marks).steps(hook.chain)
            yield _Step((), rules.JUMP, steps), _Step((), hook.policy)


def _marks(firewall: Firewall, walks: Mapping[str, _Walk], members: frozenset[str]) -> str:
    """Identifies which clients of a connection get which marks. '' if none gets any."""
    every = [rule for its in firewall.chains.values() for rule in its]
    marks = sorted({each.chain for each in every if each.action == rules.SET_MARK})
    if not marks:
        # Another program may set them, such as tc.
        return rules.UNKNOWN
    # Chains that do not filter can set marks too.
    stages = dict.fromkeys(firewall.chains.keys() - {each.chain for each in every}, rules.ARRIVING)
    stages.update((each.chain, each.stage) for each in firewall.hooks)
    found = ((mark, _admitted(tuple(replace(walks[stage], sought=mark).steps(chain)
                                    for chain, stage in stages.items() if stage in walks), members))
             for mark in marks)
    return ''.join(repr(each) for each in found if each[1] != _ALL)


@dataclass(frozen=True)
class _Walk:
    """Reduces chains to the steps that depend on the client of a packet.

    ``marks``: as from _marks. ``sought``: a mark. If given, DROP stands for getting that mark.
    """

    firewall: Firewall
    packet: Mapping[str, str]
    is_exact: bool
    marks: str = rules.UNKNOWN
    sought: str = ''

    def steps(self, chain: str, above: tuple[Match, ...] = (), depth: int = 0) -> tuple[_Step, ...]:
        """:param above: the matches of the jumps that lead to the chain."""
        found = []
        is_skipped = depth > _DEEPEST or rules.BANS.search(chain)
        known = {*self.packet} if self.marks else {*self.packet, rules.MARK}
        for rule in () if is_skipped else self.firewall.chains.get(chain, ()):
            action = self._action(rule)
            if not action or not all(self._holds(each) for each in rule.matches
                                     if each.key in known):
                continue
            left = tuple(
                Match(rules.UNKNOWN, (repr((each.values, self.marks)),), each.negated)
                if each.key == rules.MARK else each
                for each in rule.matches if each.key not in known)
            if rule.action in (rules.JUMP, rules.GOTO):
                below = self.steps(rule.chain, above + rule.matches, depth + 1)
                if below or rule.action == rules.GOTO:
                    found.append(_Step(left, rule.action, below))
            elif action != rules.DROP or not _is_general_ban(above + rule.matches):
                found.append(_Step(left, action))
        return tuple(found)

    def _action(self, rule: rules.Rule) -> str:
        """'' if the rule does not matter."""
        if rule.action == rules.SET_MARK:
            return rules.DROP if rule.chain == self.sought else ''
        return '' if self.sought and rule.action == rules.DROP else rule.action

    def _holds(self, match: Match) -> bool:
        values = match.values
        if match.key == rules.DESTINATION and not self.is_exact:
            values = tuple(each for each in values if each in _SMALL_POOLS or (
                _span(each).stop - _span(each).start >= (_POOL_V6 if ':' in each else _POOL)))
        return _has(match.key, self.packet.get(match.key, ''), values) != match.negated


def _is_general_ban(matches: tuple[Match, ...]) -> bool:
    """Whether a rule that drops concerns few clients, and was not written for this port."""
    chosen = [each for each in matches if not each.negated]
    clients = [each for each in chosen if each.key in (rules.SOURCE, rules.OTHER)]
    if any(rules.BANS.search(value) or each.key == rules.OTHER and '--match-set' not in value
           for each in clients for value in each.values):
        return True
    names_port = any(each.key in (rules.PORT, rules.ORIGINAL_PORT, rules.DESTINATION,
                                  rules.MARK, rules.UNKNOWN) for each in chosen)
    return bool(clients) and not names_port


@lru_cache(maxsize=256)
def _admitted(hooks: tuple[tuple[_Step, ...], ...],
              members: frozenset[str]) -> tuple[bool, tuple[tuple[tuple[str, str], ...], ...]]:
    """(whether a stranger may connect, the clients for which the opposite holds)."""
    def passes(client: tuple[tuple[str, str], ...]) -> bool:
        return all(_verdict(steps, client) != rules.DROP for steps in hooks)

    stranger, known = passes(()), {(rules.SOURCE, _plain(each)) for each in members}
    clients = {each for steps in hooks for each in _clients(steps, ()) if known.isdisjoint(each)}
    if len(clients) > _MOST_CLIENTS:
        return stranger, tuple(sorted(clients)) if any(map(_can_drop, hooks)) else ()
    found = {each for each in clients if passes(each) != stranger}
    unknown = {each for each in clients if rules.UNKNOWN in dict(each)}
    # It may take several unknown matches together to drop a client.
    if unknown and any(rules.DROP in _possible(steps, each) for each in {(), *clients - unknown}
                       if passes(each) for steps in hooks):
        found |= unknown
    return stranger, tuple(sorted(found))


def _possible(steps: tuple[_Step, ...], client: tuple[tuple[str, str], ...]) -> set[str]:
    """The verdicts that a client can get if each unknown match may hold or not."""
    found: set[str] = set()
    for step in steps:
        known = tuple(each for each in step.matches if each.key != rules.UNKNOWN)
        if _fits(known, client):
            is_jump = step.action == rules.JUMP
            verdicts = _possible(step.steps, client) if is_jump or step.action == rules.GOTO else {
                step.action}
            found |= verdicts - {rules.RETURN} if is_jump else verdicts
            if known == step.matches and not (is_jump and rules.RETURN in verdicts):
                return found
    return found | {rules.RETURN}


def _fits(matches: tuple[Match, ...], client: tuple[tuple[str, str], ...]) -> bool:
    return all(each.negated != any(key == each.key and _has(key, value, each.values)
                                   for key, value in client) for each in matches)


def _can_drop(steps: tuple[_Step, ...]) -> bool:
    return any(each.action == rules.DROP or _can_drop(each.steps) for each in steps)


def _clients(steps: tuple[_Step, ...],
             above: tuple[Match, ...]) -> Iterator[tuple[tuple[str, str], ...]]:
    """A client for each value that a step names, as ((key, value), ...)."""
    for step in steps:
        matches = above + step.matches
        for match in matches:
            others = [(each.key, _plain(each.values[0])) for each in matches
                      if each is not match and not each.negated and each.values]
            yield from (tuple(sorted([(match.key, _plain(each)), *others]))
                        for each in match.values)
        yield from _clients(step.steps, matches)


def _verdict(steps: tuple[_Step, ...], client: tuple[tuple[str, str], ...]) -> str:
    for step in steps:
        if _fits(step.matches, client):
            if step.action not in (rules.JUMP, rules.GOTO):
                return step.action
            verdict = _verdict(step.steps, client)
            if verdict != rules.RETURN or step.action == rules.GOTO:
                return verdict
    return rules.RETURN


def _has(key: str, value: str, values: Sequence[str]) -> bool:
    """Whether a packet's value is among those of a Match."""
    if key in (rules.IN, rules.OUT):
        return any(fnmatchcase(value, each) for each in values)
    if key == rules.STATE:
        return not set(value.split()).isdisjoint(values)
    own = _span(value)
    return any(own[0] in _span(each) and own[-1] in _span(each) if own else value == each
               for each in values)


def _plain(value: str) -> str:
    """Equal networks get equal texts."""
    span = _span(value)
    return '%d-%d' % (span[0], span[-1]) if span else value


@lru_cache(maxsize=4096)
def _span(value: str) -> range:
    """The numbers of a port, a network or a range of them. Empty for other texts."""
    try:
        ends = [(int(each),) if each.isdigit() else ipaddress.ip_network(each, strict=False)
                for each in value.split('-')]
    except ValueError:
        return range(0)
    offset = _V6 if ':' in value else 0
    return range(offset + int(ends[0][0]), offset + int(ends[-1][-1]) + 1)
