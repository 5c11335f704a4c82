# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tells the command "ringfleet compose" how the supervision of replicas has ended."""

from __future__ import annotations

import contextlib
from typing import Any

from ...cluster.host_states import DOWN
from ...cluster.membership import Membership
from ...data.history.version_reader import VersionReader
from ...data.transfer.ssh import SshTransfer
from ...errors import EngineError
from ...names import check_workload_name
from ...replicas.rollback import Rollback
from ...replicas.sets import Sets
from ...rpc.registry import method
from .compose_config import KEY
from .controller import Supervisions
from .standings import Standings


class SupervisionApi:
    """Readers may not call it, because logs may have secrets."""

    def __init__(self, *, host: str, members: Membership, reader: VersionReader, rollback: Rollback,
                 sets: Sets, standings: Standings, supervisions: Supervisions,
                 transfer: SshTransfer) -> None:
        self._host = host
        self._members = members
        self._reader = reader
        self._rollback = rollback
        self._sets = sets
        self._standings = standings
        self._supervisions = supervisions
        self._transfer = transfer

    @method('compose.supervision')
    def supervision(self, name: str, here: bool = False) -> dict[str, Any]:
        """``is_open``: a host is watching its replica. ``failures``: the last one of each host,
        with the ``id`` of its operation, its ``message`` and the ``log`` of the container.

        :param here: only for this host.
        """
        if here:
            return self._own(name)
        answers = []
        for host in self._supervising(check_workload_name(name)):
            row = self._members.of(host)
            # "status" reports a host that does not answer.
            with contextlib.suppress(EngineError):
                if host == self._host:
                    answers.append(self._own(name))
                elif row is not None and row.state != DOWN:
                    answers.append(
                        self._transfer.call(row, 'compose.supervision', name=name, here=True))
        return {'is_open': any(each['is_open'] for each in answers),
                'failures': [failure for each in answers for failure in each['failures']]}

    def _supervising(self, name: str) -> list[str]:
        spec = self._rollback.present(name)
        if spec and (self._rollback.is_rollback(name, spec.digest) or any(
                each.may_have(KEY) for each in self._reader.of(spec, False).declarations)):
            return sorted(self._sets.read(name).replicas)
        return []

    def _own(self, name: str) -> dict[str, Any]:
        is_open, standing = self._supervisions.is_open(name), self._standings.of(name)
        failures = []
        if standing.report and standing.failure:
            failures.append({'id': standing.operation, 'message': standing.report,
                             'log': standing.failure.log})
        return {'is_open': is_open, 'failures': failures}
