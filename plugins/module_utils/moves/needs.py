# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What moves need from parts that build on them."""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from typing import Any, Protocol

from ..engine.interface import Inspected
from ..lib.outcome import Outcome
from ..model import MovePlan


class KnownStops(Protocol):
    """runner/stops.py. Containers are named by their ids, except in ``is_stopping``."""

    def announce(self, idents: Collection[str]) -> None:
        """The fleet is about to stop containers."""

    def is_stopping(self, name: str) -> bool:
        """Whether a person may have stopped a container, and no row has that."""

    def is_being_stopped(self, ident: str) -> bool:
        """Whether somebody else than the fleet has told a container to end, and it still runs."""

    def is_announced(self, ident: str) -> bool:
        """Whether the fleet has begun to stop a container since its last start."""

    def has_just_ended(self, container: Inspected) -> bool:
        """Whether Docker's events may still tell who ended a container."""

    def has_ended_by_itself(self, container: Inspected) -> bool:
        """Whether neither a person, nor the fleet, nor a shutdown has stopped a container."""

    def awaits_start(self, container: Inspected) -> bool:
        """Whether a container ran until Docker or this host went away, once its end is noted."""


class Starts(Protocol):
    """runner/starter.py."""

    def start_new(self, name: str, instance: str, idle: Collection[str] = (),
                  is_exclusive: bool = False) -> Outcome:
        """Start containers that have never run."""

    def start_at_once(self, name: str, instance: str, idle: Collection[str] = ()) -> Outcome:
        """Start all containers that are down."""

    def hand_to_docker(self, name: str, instance: str,
                       policies: Mapping[str, Mapping[str, object]]) -> Outcome:
        """Give the containers of a new copy their restart policies."""


class Prepared(Protocol):
    """failover/prepared_containers.py."""

    def hand_over(self, plan: MovePlan) -> None:
        """Let a move use the containers that were prepared for it."""


class Pending(Protocol):
    """failover/pending.py."""

    def known(self) -> Sequence[Mapping[str, object]]:
        """The applications of failed hosts, and what they wait for."""

    def going_on(self, pending: list[dict[str, Any]]) -> set[str]:
        """The names of those whose failover goes on by itself."""
