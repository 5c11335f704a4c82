# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""All that follows Compose in a deployment."""

from __future__ import annotations

from collections.abc import Callable, Collection, Mapping, Sequence
from typing import Any

from ...engine.interface import Engine
from ...errors import NoSuchContainer
from ...operations.steps import Ending, Steps
from ...rpc.operation_record import FAILED
from ..policy import UpdatePolicy
from .baseline import Baseline, service_of
from .failure import ComposeEnd, Failure
from .lookout import Lookout


class Supervisor:
    """``before`` is what the method of that name has returned."""

    def __init__(self, *, engine: Engine, lookout: Lookout) -> None:
        self._engine = engine
        self._lookout = lookout
        self._logs: dict[str, str] = {}

    def before(self, name: str) -> dict[str, Any]:
        """What runs now, as JSON."""
        return self._lookout.baseline(name, '', ()).to_dict()

    def is_ready(self, service: str, ident: str, before: Mapping[str, Any],
                 policy: UpdatePolicy | None) -> bool:
        """Whether a container accepts connections. With a policy, it must also be healthy."""
        try:
            return self._lookout.is_ready(service, self._engine.inspect(ident),
                                          Baseline.from_dict(dict(before)), policy is not None)
        except NoSuchContainer:
            return False

    def watch(self, containers: Mapping[str, Sequence[str]], before: Mapping[str, Any],
              policies: Mapping[str, UpdatePolicy]) -> Steps[Failure | None]:
        """Wait until containers, by service, are ready and ``monitor`` is over."""
        return self._lookout.watch(containers, Baseline.from_dict(dict(before)), policies)

    def conclude(self, ident: str, name: str, before: Mapping[str, Any],
                 policies: Mapping[str, UpdatePolicy], end: ComposeEnd, failure: Failure | None,
                 stopping: Callable[[Collection[str]], Steps[None]]) -> Steps[Ending]:
        """Watch the new containers."""
        if policies and end is ComposeEnd.SUCCEEDED and not failure:
            new = {service_of(each): [each['Id']] for each in self._lookout.containers(name)
                   if service_of(each) in policies}
            failure = yield from self.watch(new, before, policies)
        if failure:
            self._logs[ident] = failure.log
            return Ending('%s.' % failure, FAILED)
        if end is not ComposeEnd.SUCCEEDED:
            return Ending('Compose has not completed the deployment.', FAILED)
        return Ending('%s is deployed.' % name)

    def log_of(self, ident: str) -> str:
        """The last lines of the container that has failed in an operation, or ''."""
        return self._logs.get(ident, '')
