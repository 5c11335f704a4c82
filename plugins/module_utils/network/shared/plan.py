# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides which ambassadors a host needs, and where a name would lead. Pure.

An *ambassador* is a small container that stands on a shared network for a container of another
host. Compose makes the name of every service an alias, so names such as ``db`` are on many hosts.
An ambassador gets only names that led to its application before, or that no other application has
on that network, on any host: a name never leads to another application than before.
"""

from __future__ import annotations

from collections.abc import Callable, Collection, Container, Iterable, Mapping
from dataclasses import dataclass, field, replace
from typing import Any

from ...from_dict import FromDict
from .endpoints import Endpoint

_NAME_TAKEN = 'name %s on network %s belongs to container %s there'
_CUT_OFF = ('network %s is shared with container %s, and the tunnel to its host %s is blocked: '
            'open its UDP ports')
_ADDRESS_TAKEN = 'address %s on network %s belongs to container %s there'


@dataclass(frozen=True)
class Book(FromDict):
    """The endpoints of a host, for the others.

    ``number`` changes with the content; 0 if the host has written none. ``guests``: {network: names
    of the managed applications that this host has seen on it}. They still reach the unmanaged
    containers of that network after they have moved. ``host_number``: that of the host in fleet
    addresses. ``last``: the last number that it has given to a container.
    """

    number: int = 0
    host_number: int = -1
    endpoints: tuple[Endpoint, ...] = ()
    guests: dict[str, tuple[str, ...]] = field(default_factory=dict)
    last: int = 0

    @classmethod
    def from_dict(cls, data: dict[str, Any]) -> Book:
        """The Book in a dictionary."""
        found = [Endpoint.from_dict(each) for each in data.get('endpoints') or ()]
        guests = {name: tuple(each) for name, each in (data.get('guests') or {}).items()}
        return super().from_dict(dict(data, endpoints=found, guests=guests))


@dataclass(frozen=True)
class Ambassador:
    """``host``: where its container is. ``names``: those by which Docker finds it here. ``fixed``:
    the address at which it is reached here too, or ''."""

    host: str
    endpoint: Endpoint
    names: tuple[str, ...]
    fixed: str = ''


def numbered(found: Iterable[Endpoint], before: Book, most: int) -> tuple[list[Endpoint], int]:
    """(endpoints with their addresses, the last address that was given).

    An address is used again as late as possible, so that no other host still takes it for that of
    a container that is gone. Endpoints for which there is none keep the number 0.

    :param most: the highest number.
    """
    known, last, made = {each.key: each.number for each in before.endpoints}, before.last, []
    used = set(known.values())
    for each in found:
        number = known.get(each.key, 0)
        if not number and len(used - {0}) < most:
            last = next(candidate for candidate in (
                (last + step) % most + 1 for step in range(most)) if candidate not in used)
            number = last
            used.add(number)
        made.append(replace(each, number=number))
    return made, last


def _reached(host: str, applications: Collection[str],
             books: Mapping[str, Book]) -> list[tuple[str, Endpoint]]:
    """(host, endpoint) of the containers of a host, and of the unique ones that these applications
    of it have left behind on their former hosts."""
    return [(other, each) for other, book in books.items() for each in book.endpoints
            if other == host or each.is_unique and any(
                name in applications for name in book.guests.get(each.network, ()))]


def _applications(book: Book) -> set[str]:
    return {each.application for each in book.endpoints}


def _by_handle(endpoints: Iterable[Endpoint]) -> dict[tuple[str, str], set[str]]:
    """{(network, name or fixed address): the applications that have it}."""
    found: dict[tuple[str, str], set[str]] = {}
    for each in endpoints:
        for name in each.handles:
            found.setdefault((each.network, name), set()).add(each.application)
    return found


def _holders(host: str, books: Mapping[str, Book]) -> dict[tuple[str, str], str]:
    """{(network, name or fixed address): the application to which it leads on a host}, without
    ambiguous ones.

    Containers of the host itself come first, then those that were there before they moved away,
    then those that its applications have left behind.
    """
    found = _by_handle(each for book in books.values() for each in book.endpoints)
    local = _by_handle(books[host].endpoints)
    behind = _by_handle(each for _other, each in _reached(host, _applications(books[host]), books))
    result = {}
    for key, applications in found.items():
        former = applications.intersection(books[host].guests.get(key[0], ()))
        known = local.get(key) or former or behind.get(key) or applications
        if len(known) == 1:
            (result[key],) = known
    return result


def ambassadors(host: str, books: Mapping[str, Book], owner_of: Callable[[str], str],
                kept: Container[tuple[str, str]] = ()) -> list[Ambassador]:
    """The ambassadors that a host needs: one for each container of another host on a network that
    a container of this host uses.

    An ambassador stays while its application moves or waits for its host, and also after that has
    come here, because some programs ask for its address only once.

    :param books: {host: its Book}, with that of this host. :param owner_of: (managed application)
        to the host that runs it. :param kept: keys of the endpoints that have one here, or that are
        about to leave.
    """
    leads_to = _holders(host, books)
    here: dict[str, set[str]] = {}
    for each in books[host].endpoints:
        # Many programs end at once if they cannot look up their database when they start.
        if each.running or each.managed:
            here.setdefault(each.network, set()).add(each.application)
    running = {(each.network, each.application) for each in books[host].endpoints if each.running}
    found: dict[tuple[str, str], Ambassador] = {}
    for other in sorted(books, key=lambda other: (other != host, other)):
        for each in books[other].endpoints:
            clients = here.get(each.network, set()) - {each.application}
            if not each.number or not clients:
                continue
            if each.key not in kept and (
                    other == host or (each.network, each.application) in running):
                continue
            guests = books[other].guests.get(each.network, ())
            if not each.managed and not clients & set(guests):
                continue
            if each.key not in found or owner_of(each.application) == other:
                leading = [name for name in each.handles
                           if leads_to.get((each.network, name)) == each.application]
                found[each.key] = Ambassador(
                    other, each, tuple(name for name in leading if name != each.fixed),
                    each.fixed if each.fixed in leading else '')
    return list(found.values())


def calls_nobody(application: str, books: Iterable[Book]) -> bool:
    """Whether an application shares its networks only with the reverse proxies that route to it."""
    endpoints = [each for book in books for each in book.endpoints]
    own = [each for each in endpoints if each.application == application]
    networks = {each.network for each in own}
    return any(each.is_routed for each in own) and all(
        each.is_only_client for each in endpoints
        if each.network in networks and each.application != application)


def cut_off(application: str, source: str, blocked: Container[str],
            books: Mapping[str, Book]) -> list[str]:
    """What an application would lose on a host from which the tunnel to some hosts is blocked."""
    reached = _reached(source, {application}, books)
    networks = {each.network for _host, each in reached if each.application == application}
    found = {host: each for host, each in reached if host in blocked and each.running
             if each.network in networks and each.application != application}
    return [_CUT_OFF % (each.network, each.container, host) for host, each in sorted(found.items())]


def conflicts(application: str, source: str, target: str, books: Mapping[str, Book]) -> list[str]:
    """Why an application cannot use its shared networks on another host: there, a name or its fixed
    address would lead to another container than now.

    :param source: the host of the application, or its last one.
    """
    neighbours = _applications(books.get(target, Book())) - {application}
    # The containers of the target itself come last, because Docker answers with them.
    met = sorted(_reached(target, neighbours, books), key=lambda pair: pair[0] == target)
    there = {(each.network, name): (host, each) for host, each in met
             for name in each.handles if each.application != application}
    reached = _reached(source, {application}, books)
    endpoints = [each for _host, each in reached]
    networks, found = {each.network for each in endpoints if each.application == application}, {}
    for host, each in reached:
        names = each.handles if each.application == application else each.names
        for name in names if each.network in networks else ():
            other_host, other = there.get((each.network, name), (host, each))
            is_twin = host != other_host and (each.is_unique or other.is_unique)
            if other.application == each.application and not is_twin:
                continue
            called = each.may_be_called(name)
            # Containers of the target may use the name, too.
            if called or each.application == application and other.may_be_called(name):
                found[each.network, name] = other.container
    fixed = {each.fixed for each in endpoints}
    return [(_ADDRESS_TAKEN if name in fixed else _NAME_TAKEN) % (name, network, container)
            for (network, name), container in sorted(found.items())]
