# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The API methods by which "ringfleet compose" deploys. Any member passes them on to ``host``."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

from ..cluster.membership import Membership
from ..data.standby.pause_gate import PauseGate
from ..data.transfer.ssh import SshTransfer
from ..rpc.deployment import AUTO, services_of
from ..rpc.registry import method
from .controller import Deployments


class DeploymentApi:
    """``name`` is that of an application. rpc/deployment.py has the other values."""

    def __init__(self, deployments: Deployments, *, host: str, members: Membership,
                 pause_gate: PauseGate, transfer: SshTransfer) -> None:
        self._deployments = deployments
        self._host = host
        self._members = members
        self._pause_gate = pause_gate
        self._transfer = transfer

    @method('compose.is_free')
    def is_free(self, host: str, name: str, replaces: bool) -> object:
        """As Deployments.is_free."""
        return self._on(host, 'compose.is_free', lambda: self._deployments.is_free(name, replaces),
                        name=name, replaces=replaces)

    @method('compose.begin')
    def begin(self, host: str, name: str, services: dict,  # type: ignore[type-arg]
              copy: str = AUTO, locked_by: str = '') -> object:
        """Begin a deployment. Returns ``is_busy``, or its ``id`` with ``twins`` and
        ``prerequisites`` as in Plan, or {} if there is nothing to change or to watch again.

        :param locked_by: the name under which the command locks the application.
        :raises OperationRefused: the application is being restored.
        """
        return self._on(
            host, 'compose.begin',
            lambda: self._deployments.begin(name, services_of(services), copy, locked_by),
            name=name, services=services, copy=copy, locked_by=locked_by)

    @method('compose.before_run')
    def before_run(self, host: str, name: str) -> object:
        """Begin to copy the present data. Returns the ``id`` of that operation."""
        return self._on(host, 'compose.before_run', lambda: self._deployments.before_run(name),
                        name=name)

    @method('compose.follow')
    def follow(self, host: str, ident: str, report: str = '') -> object:
        """Returns the command's ``turn``, ``notes`` for the person, the ``operation``, and after a
        failure the ``log`` of the container, which may have secrets.
        """
        return self._on(host, 'compose.follow', lambda: self._deployments.follow(ident, report),
                        ident=ident, report=report)

    @method('compose.admit')
    def admit(self, host: str, name: str) -> object:
        """As PauseGate.admit."""
        return self._on(host, 'compose.admit', lambda: self._pause_gate.admit(name), name=name)

    def _on(self, host: str, called: str, here: Callable[[], object], **params: Any) -> object:
        if host == self._host:
            return here()
        return self._transfer.call(self._members.row(host), called, host=host, **params)
