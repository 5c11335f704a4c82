# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The restart policy that the fleet follows for a container under a lease. Pure.

Policies are written as for ``docker run --restart``, such as ``on-failure:3``. '' stands for none.
"""

from __future__ import annotations

import re
from collections.abc import Mapping
from contextlib import suppress
from dataclasses import dataclass
from typing import Any

from ..errors import LabelError
from ..names import LABEL_RESTART
from .labels import ALWAYS, NO, ON_FAILURE, UNLESS_STOPPED, restart_of

_POLICY = re.compile('%s|%s|%s|%s(:[0-9]{1,9})?' % (NO, ALWAYS, UNLESS_STOPPED, ON_FAILURE))
_CONDITIONS = {'none': NO, 'any': ALWAYS}


@dataclass(frozen=True)
class Role:
    """What a container is in its application.

    ``is_job``: others wait for its end. ``is_exclusive``: by the label ``ringfleet.exclusive``.
    """

    is_in_project: bool = False
    is_job: bool = False
    is_exclusive: bool = False


def in_docker(host_config: Mapping[str, Any]) -> str:
    """The policy of a container in Docker. Docker has "no" also if its user gave none."""
    policy = host_config.get('RestartPolicy') or {}
    name, tries = policy.get('Name') or NO, policy.get('MaximumRetryCount')
    return '' if name == NO else '%s:%d' % (name, tries) if tries else name


def for_docker(policy: str) -> dict[str, Any]:
    """A policy as Docker's API takes it."""
    name, _colon, tries = policy.partition(':')
    return {'Name': name or NO, 'MaximumRetryCount': int(tries or 0)}


def in_compose(service: Mapping[str, Any]) -> str:
    """The policy of a service in the output of ``docker compose config``; '' if it cannot tell."""
    policy, deployed = service.get('restart'), (service.get('deploy') or {}).get('restart_policy')
    if deployed is not None:
        policy = _CONDITIONS.get(deployed.get('condition'), deployed.get('condition'))
        if policy == ON_FAILURE and deployed.get('max_attempts'):
            policy = '%s:%s' % (policy, deployed['max_attempts'])
    return policy if isinstance(policy, str) and _POLICY.fullmatch(policy) else ''


def in_force(labels: Mapping[str, str], given: str, role: Role) -> str:
    """The policy that counts. :param given: the one that its user gave to Docker, or ''."""
    # An invalid label is reported as a problem.
    with suppress(LabelError):
        if LABEL_RESTART in labels:
            return str(restart_of(labels))
    # People write "no" for exclusive containers, so that Ansible finds no change.
    if given and not (given == NO and role.is_exclusive):
        return given
    if role.is_job:
        return str(NO)
    return str(ON_FAILURE if role.is_in_project else UNLESS_STOPPED)


def restarts(policy: str, exit_code: int, count: int = 0) -> bool:
    """Whether Docker would restart a container. :param count: its restarts so far."""
    name, _colon, tries = policy.partition(':')
    if name == ON_FAILURE:
        return exit_code != 0 and not 0 < int(tries or 0) <= count
    return bool(name != NO)
