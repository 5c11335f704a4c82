# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Creates the helpers of a host, and applies the rules in the namespaces of its containers."""

from __future__ import annotations

import io
from collections.abc import Callable, Collection, Container, Iterable, Iterator, Mapping
from contextlib import AbstractContextManager, nullcontext
from dataclasses import dataclass, replace
from ipaddress import IPv4Address
from typing import Any

from ...engine.interface import Summary, architecture_of
from ...errors import NoSuchImage
from ...names import LABEL_HELPER, REHEARSAL, REPLAY, TWIN, UP
from ...workloads.workloads import NO_RESTART
from .endpoints import address_of
from .image import archive
from .way import Rules

# Most containers that are created to get a certain address.
_MOST_GAPS = 8
# Helpers that one change creates. Each takes half a second, in which moves wait.
_MOST_NEW = 12
# Ends the name of a spare. No filler has it, and helpers.stands_for accepts it.
_SPARE = '.00'


@dataclass(frozen=True)
class Helper:
    """A gateway, an ambassador or a keeper. ``rules``: (its address on the network) to its Rules.

    ``address``: the only one that it may have, '' if any will do. ``is_postponed``: it stays if it
    exists, but is not created now. ``needs_spare``: a second one runs while it is replaced.
    """

    request: dict[str, Any]
    network: str
    rules: Callable[[str], Rules]
    address: str = ''
    is_postponed: bool = False
    needs_spare: bool = False

    def matches(self, found: Summary) -> bool:
        """Whether a container was created from this request."""
        return bool(found.labels[LABEL_HELPER] == self.request['config']['Labels'][LABEL_HELPER])

    def may_have(self, address: str, reserved: Container[str]) -> bool:
        """Whether it may have this address."""
        return address == self.address if self.address else address not in reserved


def _with_spares(helpers: Iterable[Helper], there: Mapping[str, Summary]) -> Iterator[Helper]:
    """A proxy drops a route that has no container. The successor itself cannot start first,
    because it should get the address that clients remember."""
    for each in helpers:
        found = there.get(each.request['name'])
        if each.needs_spare and found and not each.matches(found):
            yield replace(each, request=dict(each.request, name=found.name + _SPARE))
        yield each


class Arrangement:
    """Everything that a host has for containers of other hosts.

    :param engine: engine.interface.Engine. :param apply: (pid, Rules), as Namespaces.apply.
    :param address_lock: keeps containers with fixed addresses from starting.
    :param muted: as Namespaces.muted.
    """

    def __init__(self, engine: Any, apply: Callable[[int, Rules], None], address_lock: Any,
                 muted: Callable[[str], AbstractContextManager[None]]) -> None:
        self._muted = muted
        self._address_lock = address_lock
        self._engine = engine
        self._apply = apply
        # {(id of a container, its process): its rules}. A container that starts again has none.
        self._applied: dict[tuple[str, int], Rules] = {}
        # Addresses that other containers have got before a keeper could take them.
        self._taken: set[str] = set()

    def change(self, helpers: Collection[Helper], receivers: Iterable[tuple[Any, Rules]],
               reserved: Collection[str]) -> bool:
        """Create missing helpers, remove others, and apply what has changed. Gateways come first.
        Returns whether some helpers may be left for the next call.

        :param receivers: running containers that others may reach, as the engine inspects them.
        :param reserved: addresses that containers get when they start here.
        """
        there = {each.name: each for each in self._engine.helpers()
                 if each.labels[LABEL_HELPER] not in (REHEARSAL, REPLAY, TWIN)}
        wanted = {each.request['name']: each for each in _with_spares(helpers, there)}
        self._taken &= {each.address for each in wanted.values()}
        # Clients need their rules before they meet a new helper.
        present = {self._update(each, own) for each, own in receivers}
        created = 0
        for name, helper in wanted.items():
            found = there.pop(name, None)
            inspected = self._kept(found, helper, reserved) if found else None
            if inspected is None and (found or helper.address or created < _MOST_NEW):
                with self._address_lock:
                    inspected = self._create(helper, reserved)
                created += inspected is not None
            if inspected is not None:
                present.add(self._update(
                    inspected, helper.rules(address_of(inspected, helper.network))))
        for each in there.values():
            self.remove(each.id)
        self._applied = {key: own for key, own in self._applied.items() if key in present}
        return created >= _MOST_NEW or len(wanted) > len(helpers)

    def _update(self, container: Any, rules: Rules) -> tuple[str, int]:
        """Apply rules unless the container has them. Returns its id and its process."""
        key = container['Id'], container['State']['Pid']
        before = self._applied.get(key)
        if before != rules:
            # Finding the flows is slow, because the kernel searches those of all namespaces.
            is_same = before is not None and before.redirects == rules.redirects and (
                before.serving <= rules.serving)
            # A tunnel may be created again, and then needs its routes.
            has_routes = before is not None and before.ip == rules.ip and not rules.tunnel
            # Replacing the table would drop the packets that wait in a gateway for a deployment.
            has_table = before is not None and before.nft == rules.nft and rules.tunnel
            self._apply(key[1], replace(rules, redirects='' if is_same else rules.redirects,
                                        ip='' if has_routes else rules.ip,
                                        nft='' if has_table else rules.nft))
            self._applied[key] = rules
        return key

    def _kept(self, found: Summary, helper: Helper, reserved: Container[str]) -> Any:
        """Returns the container of a helper, inspected. Removes it if it is out of date."""
        inspected = self._engine.inspect(found.id)
        if found.state in UP and helper.matches(found) and helper.may_have(
                address_of(inspected, helper.network), reserved):
            return inspected
        self.remove(found.id)
        return None

    def _create(self, helper: Helper, reserved: Collection[str]) -> Any:
        """Returns the new container, inspected. None if it cannot get its address."""
        if helper.is_postponed or helper.address in self._taken:
            return None
        # Docker gives out the lowest free address. Other containers fill the gaps below it.
        fillers, found = [], None
        for number in range(_MOST_GAPS + len(reserved)):
            with self._muted(helper.address) if helper.address else nullcontext():
                made = self._start(helper.request)
            address = address_of(made, helper.network)
            if helper.may_have(address, reserved):
                found = made
                break
            self._engine.rename(made['Id'], '%s.%d' % (helper.request['name'], number))
            fillers.append(made['Id'])
            if helper.address and IPv4Address(address) > IPv4Address(helper.address):
                break
        for ident in fillers:
            self.remove(ident)
        if found is None and helper.address:
            self._taken.add(helper.address)
        return found

    def _start(self, request: dict[str, Any]) -> Any:
        try:
            image = self._engine.image(request['config']['Image'])
        except NoSuchImage:
            self._engine.load(io.BytesIO(archive(architecture_of(self._engine))))
            image = self._engine.image(request['config']['Image'])
        # With the name of the image, Docker would look it up again in each listing of containers.
        config = dict(request['config'], Image=image['Id'])
        ident = self._engine.create(dict(request, config=config), '', NO_RESTART)
        self._engine.start(ident)
        return self._engine.inspect(ident)

    def remove(self, ident: str) -> None:
        """Remove a helper."""
        self._engine.stop(ident, 0)
        self._engine.remove(ident)
