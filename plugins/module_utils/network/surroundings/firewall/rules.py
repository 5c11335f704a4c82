# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The rules of a host's firewall, in one form for iptables and nftables. Pure.

A parser never leaves out what it does not understand: it makes an UNKNOWN match of it.
"""

from __future__ import annotations

import hashlib
import re
from collections.abc import Mapping
from dataclasses import dataclass, field

ACCEPT, DROP, RETURN, JUMP, GOTO = 'accept', 'drop', 'return', 'jump', 'goto'
SET_MARK = 'set mark'
# Where a chain sees a packet: before Docker changes its destination, after that, or on its way to a
# program of the host.
ARRIVING, FORWARD, INPUT = 'arriving', 'forward', 'input'
# What a Match tests. Addresses are networks, ports are ranges such as ``80-89``, and names of
# interfaces may end with ``*``. OTHER holds for few packets, such as those above a rate limit.
SOURCE, DESTINATION, ORIGINAL_DESTINATION = 'source', 'destination', 'original destination'
PORT, ORIGINAL_PORT, IN, OUT = 'port', 'original port', 'in', 'out'
FAMILY, PROTOCOL, STATE, DIRECTION, ADDRESS_TYPE = 'family', 'protocol', 'state', 'dir', 'type'
OTHER = 'other'
# MARK holds for no packet without a mark. UNKNOWN may hold for any packet.
MARK, UNKNOWN = 'mark', 'unknown'
PROTOCOLS = {'6': 'tcp', '17': 'udp'}
# Chains and sets with such names differ between hosts.
BANS = re.compile('f2b|fail2ban|crowdsec|sshguard', re.IGNORECASE)
# Sets with longer listings are compared by their hashes.
LONGEST_SET = 16000


@dataclass(frozen=True)
class Match:
    """Holds if a packet has one of the ``values``; if ``negated``, if it has none of them."""

    key: str
    values: tuple[str, ...]
    negated: bool = False


@dataclass(frozen=True)
class Rule:
    """``chain``: the target of JUMP and GOTO, or the mark of SET_MARK."""

    matches: tuple[Match, ...]
    action: str
    chain: str = ''


@dataclass(frozen=True)
class Hook:
    """A chain that the kernel calls. A packet must pass all of them."""

    stage: str
    chain: str
    policy: str = ACCEPT


@dataclass(frozen=True)
class Firewall:
    """The rules for IPv4, without those of Docker and ringfleet.

    ``ipv6``: the rules for IPv6.
    """

    hooks: tuple[Hook, ...] = ()
    chains: Mapping[str, tuple[Rule, ...]] = field(default_factory=dict)
    ipv6: Firewall | None = None

    def __add__(self, other: Firewall) -> Firewall:
        return Firewall(self.hooks + other.hooks, {**self.chains, **other.chains})


def digest(text: str) -> str:
    """A short text that stands for a long one."""
    return '#' + hashlib.sha256(text.encode('utf-8')).hexdigest()[:16]


def unknown_verdict(matches: tuple[Match, ...], text: str) -> tuple[Rule, ...]:
    """The Rules for a statement that may drop a packet, accept it, or do neither."""
    return tuple(Rule((*matches, Match(UNKNOWN, (digest(action + text),))), action)
                 for action in (DROP, ACCEPT))


def unreadable(name: str, text: str) -> Firewall:
    """The Firewall for a listing that cannot be parsed. It protects all ports."""
    return Firewall((Hook(ARRIVING, name),), {name: unknown_verdict((), text)})
