# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What an application ran before a deployment. Pure."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field, replace

from ...engine.create_request import labels_of, name_of
from ...engine.interface import Inspected
from ...from_dict import FromDict
from ...names import LABEL_CONFIG_HASH, LABEL_SERVICE
from ...workloads.start_order import jobs_of


@dataclass(frozen=True)
class Baseline(FromDict):
    """It has no secrets."""

    # Of the specification with which the version was deployed, or ''.
    spec_hash: str = ''
    # {id of a container: when it had last started}
    starts: Mapping[str, str] = field(default_factory=dict)
    # By the name of a container: its fingerprint_of, and the name of its image.
    fingerprints: Mapping[str, str] = field(default_factory=dict)
    images: Mapping[str, str] = field(default_factory=dict)
    # The names of the containers that ran, and of those that stay stopped.
    running: tuple[str, ...] = ()
    idle: tuple[str, ...] = ()
    # By running service: the TCP ports at which it listened, and those that it exposed.
    ports: Mapping[str, Sequence[int]] = field(default_factory=dict)
    exposed: Mapping[str, Sequence[int]] = field(default_factory=dict)
    # The services that are part of it although they had not passed.
    unproven: tuple[str, ...] = ()

    def is_untouched(self, container: Inspected) -> bool:
        """Whether a container was neither created nor started since."""
        return bool(self.starts.get(container['Id']) == container['State']['StartedAt'])

    def has(self, container: Inspected) -> bool:
        """Whether a container has the image and the options of this version."""
        return self.fingerprints.get(name_of(container)) == fingerprint_of(container)

    def proves(self, container: Inspected) -> bool:
        """Whether a container is that of this version, and had passed in it."""
        return self.has(container) and service_of(container) not in self.unproven

    def with_started(self, containers: Sequence[Inspected], before: Baseline) -> Baseline:
        """This version, in which the services run that a deployment has started since. Its jobs
        do not run after their successors: an old migration could damage the new schema.
        """
        jobs = jobs_of(containers)
        started = {name_of(each) for each in containers if service_of(each) not in jobs
                   if each['State']['Status'] != 'created' and not before.is_untouched(each)}
        overtaken = {name_of(each) for each in containers if service_of(each) in jobs
                     if each['State']['Status'] != 'created' and not self.has(each)}
        idle = set(self.idle).difference(started) | overtaken.intersection(self.images)
        return replace(self, idle=tuple(sorted(idle)))

    def has_other_build(self, container: Inspected) -> bool:
        """Whether a container has another image under the same name, and the same options."""
        options, _blank, image = self.fingerprints.get(name_of(container), '').partition(' ')
        return options == labels_of(container).get(LABEL_CONFIG_HASH) and (
            image != container['Image'])


def fingerprint_of(container: Inspected) -> str:
    """Equal for containers that Compose has created from the same service and image."""
    return '%s %s' % (labels_of(container).get(LABEL_CONFIG_HASH, container['Id']),
                      container['Image'])


def fingerprints_of(containers: Sequence[Inspected]) -> dict[str, str]:
    """{name of a container: its fingerprint_of}."""
    return {name_of(each): fingerprint_of(each) for each in containers}


def service_of(container: Inspected) -> str:
    """The service of a container, or its name."""
    return str(labels_of(container).get(LABEL_SERVICE) or name_of(container))
