# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The rules of a host's firewall, in one form for iptables and nftables. Pure."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field

ACCEPT, DROP, RETURN, JUMP, GOTO = 'accept', 'drop', 'return', 'jump', 'goto'
# Where a chain sees a packet: before Docker changes its destination, after that, or on its way to a
# program of the host.
ARRIVING, FORWARD, INPUT = 'arriving', 'forward', 'input'
# What a Match tests. Addresses are networks, ports are ranges such as ``80-89``, and names of
# interfaces may end with ``*``. OTHER is anything else, as the firewall prints it.
SOURCE, DESTINATION, ORIGINAL_DESTINATION = 'source', 'destination', 'original destination'
PORT, ORIGINAL_PORT, IN, OUT = 'port', 'original port', 'in', 'out'
FAMILY, PROTOCOL, STATE, DIRECTION, ADDRESS_TYPE = 'family', 'protocol', 'state', 'dir', 'type'
OTHER = 'other'


@dataclass(frozen=True)
class Match:
    """Holds if a packet has one of the ``values``; if ``negated``, if it has none of them."""

    key: str
    values: tuple[str, ...]
    negated: bool = False


@dataclass(frozen=True)
class Rule:
    """``chain``: the target of JUMP and GOTO."""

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
    """The rules for IPv4, without those of Docker and ringfleet."""

    hooks: tuple[Hook, ...] = ()
    chains: Mapping[str, tuple[Rule, ...]] = field(default_factory=dict)

    def __add__(self, other: Firewall) -> Firewall:
        return Firewall(self.hooks + other.hooks, {**self.chains, **other.chains})
