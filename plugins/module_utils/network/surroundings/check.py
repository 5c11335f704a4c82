# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tells what the applications of a host depend on, without a watcher. Changes nothing."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping, Sequence
from typing import Any

from ...engine.labels import is_true
from ...errors import NetworkError
from ...lib import compose_file
from ...names import LABEL_MESH, LABEL_PROJECT
from ...workloads.check import examine, workloads_of
from ...workloads.host_files import HostFiles
from . import dependencies
from .dependencies import FIREWALL_V6, FIREWALLS, OWNER, Dependency
from .firewall.rules import Firewall
from .host import Host
from .survey import Survey, bypassed, dependencies_of, has_same_rules


class Check:
    """Its methods raise as Host and the engine do. ``warnings``: what it cannot check.

    :param members: addresses of the fleet's hosts. :param files: HostFiles.
    """

    def __init__(self, host: Host, members: Collection[str] = (), files: Any = None) -> None:
        self._host = host
        self._files = files or HostFiles('/nonexistent')
        self.warnings: list[str] = []
        try:
            firewall = host.firewall()
        except NetworkError as exc:
            firewall = Firewall()
            self.warnings.append('The firewall was not checked, which needs root: %s' % exc.message)
        self._here = host.facts(), firewall, members

    def workloads(self, engine: Any, ports: Collection[str] = (),
                  more_addresses: Collection[str] = ()) -> list[dict[str, Any]]:
        """As workloads.check.examine, with ``dependencies``: dictionaries of Dependency with its
        ``text``, and with ``pins``, whether it keeps the workload here, and ``closes_tunnel``.

        :param ports: those that the fleet passes on. Without any, those of this host will be.
        :param more_addresses: at which this host answers them, beside its address as a member.
        """
        workloads, survey = workloads_of(engine, self._files), Survey(self._files, self._host)
        listed, found = workloads.list(), {}
        if not compose_file.HAS_YAML and any(LABEL_PROJECT in each.labels for each in listed):
            self.warnings.append('The files that Compose files name were not checked: the Python '
                                 'of this host lacks PyYAML. Install python3-yaml.')
        passed_on = ports or {port for each in listed for one in each.containers
                              for port in one.ports if is_true(each.labels.get(LABEL_MESH, 'true'))}
        for each in listed:
            containers = workloads.inspect(each.id)
            profile = survey.profile(each.labels, containers, workloads, self._here[0])
            found[each.name] = dependencies.unmet(dependencies_of(profile, *self._here), passed_on)

        def texts(name: str) -> tuple[Sequence[str], Sequence[str]]:
            its = found.get(name, [])
            return dependencies.pins(its, ()), [
                each.text for each in its if not dependencies.is_pin(each)]

        return [dict(each, dependencies=[
            dict(one.to_dict(), text=one.text, pins=dependencies.is_pin(one),
                 closes_tunnel=one.kind in FIREWALLS and bool(
                     bypassed(one, *self._here, {*self._here[2], *more_addresses})))
            for one in found.get(each['name'], ())]) for each in examine(workloads, texts)]

    def refusals(self, others: Sequence[Mapping[str, Any]]) -> Iterator[str]:
        """What this host will not do for workloads of other hosts, given as from ``workloads``."""
        address = next((each for its in self._here[0].interfaces.values() for each in its), '')
        for other in others:
            for each in map(Dependency.from_dict, other['dependencies']):
                if each.kind == OWNER and self._host.user(each.number) not in ('', each.subject):
                    yield '%s: this host will not take it: uid %d is %s here, not %s' % (
                        other['name'], each.number, self._host.user(each.number), each.subject)
                if each.kind not in FIREWALLS:
                    continue
                lost = [] if has_same_rules(each, *self._here) else ['take it']
                is_passed_on = each.address or each.kind == FIREWALL_V6
                if is_passed_on and not has_same_rules(each, *self._here, forwarded_to=address):
                    lost.append('pass its port on')
                if lost:
                    yield ('%s: this host will not %s: it lacks the firewall rules that protect %s'
                           % (other['name'], ' or '.join(lost), each.subject))
