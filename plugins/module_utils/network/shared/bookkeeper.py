# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Writes down which containers a host has on shared networks, and reads what the others wrote."""

from __future__ import annotations

from base64 import b64decode, b64encode
from collections.abc import Container, Iterable, Mapping
from dataclasses import asdict, dataclass, field, replace
from ipaddress import IPv4Network
from typing import Any

from ...cluster.detector.heartbeats import Heartbeats
from ...cluster.last_pass import LastPass
from ...cluster.membership import Membership
from ...engine.interface import Engine
from ...errors import ContainerLocked, NetworkError, NoSuchContainer
from ...from_dict import FromDict
from ...names import UP, application_of, workload_of
from ...settings import Settings
from ...store.encryption import seal, unseal
from ...store.interface import Store
from ...store.values import change_value, value_at
from ...workloads.networks import connects_hosts
from . import way
from .endpoints import as_inspected, endpoints, steady, used_by_several
from .plan import Book, numbered

BOOK_KEY = 'containers on shared networks of %s'
_NUMBERS = 'numbers of hosts'


@dataclass(frozen=True)
class HostNumbers(FromDict):
    """{host: its number in fleet addresses}."""

    hosts: dict[str, int] = field(default_factory=dict)

    def with_number(self, host: str, members: Iterable[str], most: int) -> HostNumbers:
        """The same with a number for a host. That of a former member is used if no other is free.

        :raises NetworkError: there is none below ``most``.
        """
        if self.hosts.get(host, most) < most:
            return self
        kept = {name: number for name, number in self.hosts.items() if name in members}
        for known in (self.hosts, kept):
            free = sorted(set(range(most)) - set(known.values()))
            if free:
                return HostNumbers(dict(known, **{host: free[0]}))
        raise NetworkError('Shared networks connect at most %d hosts' % most,
                           'Choose a larger ringfleet_tunnel_range.')


@dataclass(frozen=True)
class SealedBook(FromDict):
    """An encrypted Book, because labels can contain passwords. ``text``: in base64."""

    number: int = 0
    text: str = ''


class Bookkeeper:
    """The Book of this host, and those of the others.

    ``mine``: what this host has written, None before the first read.

    :param books: store.host_values.HostValues of SealedBooks.
    """

    def __init__(self, books: Any, *, engine: Engine, heartbeats: Heartbeats, host: str, key: bytes,
                 last_pass: LastPass, members: Membership, settings: Settings,
                 store: Store) -> None:
        self._engine = engine
        self._heartbeats = heartbeats
        self._host = host
        self._key = key
        self._last_pass = last_pass
        self._members = members
        self._settings = settings
        self._store = store
        self._books = books
        self._opened: dict[str, tuple[SealedBook, Book]] = {}
        self.mine: Book | None = None

    def others(self) -> dict[str, Book]:
        """{other host: its Book}. Reads those that have changed."""
        found = {host: each for host, each in self._books.all().items() if host != self._host}
        self._opened = {host: self._opened[host] if self._opened.get(host, (None,))[0] is each
                        else (each, self._open(host, each)) for host, each in found.items()}
        return {host: book for host, (_sealed, book) in self._opened.items()}

    def known(self) -> list[Book]:
        """The Books of all hosts, as last read or written."""
        return [self.mine or Book(), *(book for _sealed, book in self._opened.values())]

    def _open(self, host: str, sealed: SealedBook) -> Book:
        if not sealed.text:
            return Book()
        text = b64decode(sealed.text)
        return Book.from_dict(unseal(self._key, host, str(sealed.number), text))

    def _seal(self, host: str, book: Book) -> SealedBook:
        text = seal(self._key, host, str(book.number), asdict(book))
        return SealedBook(book.number, b64encode(text).decode('ascii'))

    def write(self, others: Mapping[str, Book],
              deployed: Mapping[str, Container[str]]) -> tuple[Book, dict[str, Any]]:
        """Bring the Book of this host up to date, and write it if it has changed.

        Returns it with {name: container as the engine inspects it} of the containers in it. Raises
        as the store and the engine do.

        :param deployed: {application: services} that stay in it while they have no container.
        """
        host = self._host
        before = self.mine = self.mine or self._open(host, self._books.read(host))
        elsewhere = {each.network for book in others.values() for each in book.endpoints
                     if each.managed}
        containers, locked, shared = self._containers(elsewhere)
        view = self._last_pass.view
        managed = frozenset(application_of(name) for name, row in view.rows.items() if row.owner)
        found = endpoints(containers.values(), shared, managed)
        # A container that cannot be inspected keeps its names.
        found += [replace(each, running=locked[each.container].state in UP)
                  for each in before.endpoints if each.container in locked]
        found = steady(found, before.endpoints, deployed)
        containers.update({name: as_inspected(each) for name, each in locked.items()})
        # Without managed workloads, a network is none of the fleet's business.
        used = {each.network for each in found if each.managed} | elsewhere
        made, last = numbered([each for each in found if each.network in used], before,
                              way.MOST_ENDPOINTS)
        guests = {network: {name for name in names if name in view.rows}
                  for network, names in before.guests.items()}
        for each in made:
            if each.managed:
                guests.setdefault(each.network, set()).add(each.application)
        after = replace(before, endpoints=tuple(made), last=last, guests={
            network: tuple(sorted(names)) for network, names in sorted(guests.items()) if names})
        most = way.most_hosts(IPv4Network(self._settings.tunnel_range))
        if after != before or after.host_number >= most:
            if not 0 <= after.host_number < most:
                after = replace(after, host_number=self._new_number(most))
            after = replace(after, number=before.number + 1)
            self._books.write(host, self._seal(host, after))
            # Only now, so that a failed write is repeated.
            self.mine = after
            self._heartbeats.announce()
        return after, containers

    def _containers(self, elsewhere: set[str]) -> tuple[dict[str, Any], dict[str, Any], set[str]]:
        """({name: inspected container on a shared network}, {name: Summary} of those that are
        locked, names of these networks).

        :param elsewhere: networks that other hosts share.
        """
        engine, users, found, locked = self._engine, dict[str, set[str]](), {}, {}
        networks = engine.networks()
        listed = engine.containers() if any(map(connects_hosts, networks.values())) else []
        for each in listed:
            for name in each.networks:
                users.setdefault(name, set()).add(workload_of(each.name, each.labels))
        shared = used_by_several(networks, users) | {
            name for name in elsewhere & set(networks) if connects_hosts(networks[name])}
        for each in listed:
            if shared & set(each.networks):
                try:
                    found[each.name] = engine.inspect(each.id)
                except ContainerLocked:
                    locked[each.name] = each
                except NoSuchContainer:
                    # Its removal causes the next run.
                    continue
        return found, locked, shared

    def _new_number(self, most: int) -> int:
        host, store = self._host, self._store
        members = [row.host for row in self._members.hosts()]
        change_value(store, _NUMBERS, HostNumbers, lambda old: old.with_number(host, members, most))
        return int(value_at(store, _NUMBERS, HostNumbers).hosts[host])
