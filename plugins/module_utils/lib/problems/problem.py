# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Something that is wrong, as a value. Programs decide by its fields, and people read its text."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, replace
from typing import Any

from .kinds import BY_CODE, INFO, RISK, ProblemKind


@dataclass(frozen=True)
class Problem:
    """Its identity is ``key``, never its wording."""

    kind: ProblemKind
    text: str
    remedy: str = ''
    application: str = ''
    # Tells problems of one kind apart: a container, a port, a disk.
    subject: str = ''
    # The host that has it. A check leaves this empty, and ``reported_by`` sets it.
    host: str = ''
    # The other hosts that it involves. Their failure would explain it.
    peers: tuple[str, ...] = ()
    # The key of the problem that it follows from.
    cause: str = ''
    # The problem counts as work under way for this many seconds after a check first finds it.
    grace_s: float = 0.0

    @property
    def key(self) -> str:
        """The same on every host, and for as long as the problem lasts."""
        return '|'.join((self.kind.code, self.host, self.application, self.subject))

    @property
    def is_risk(self) -> bool:
        """Whether it needs the loss of another host to do harm."""
        return self.kind.severity == RISK

    @property
    def is_under_way(self) -> bool:
        """Whether it is work that ends without a person."""
        return self.kind.severity == INFO

    def __str__(self) -> str:
        return '%s. %s' % (self.text.rstrip('.'), self.remedy) if self.remedy else self.text

    def reported_by(self, host: str) -> Problem:
        """A host's own problem, as the fleet shows it."""
        return replace(self, host=host, text='host %s: %s' % (host, self.text))

    def under_way(self) -> Problem:
        """The same before it is overdue."""
        return replace(self, kind=replace(self.kind, severity=INFO))

    def with_remedy(self) -> Problem:
        """With the remedy of its kind if it has none. That remedy cannot help a consequence."""
        if self.remedy or self.cause:
            return self
        return replace(self, remedy=self.kind.remedy.format(host=self.host))

    def to_dict(self) -> dict[str, Any]:
        """As the module problem_info documents it."""
        return {'key': self.key, 'code': self.kind.code, 'severity': self.kind.severity,
                'host': self.host, 'application': self.application, 'subject': self.subject,
                'peers': list(self.peers), 'text': self.text, 'remedy': self.remedy,
                'cause': self.cause}

    @classmethod
    def from_dict(cls, data: Mapping[str, Any]) -> Problem:
        """Empty fields may be missing. A host with a newer version may send an unknown code."""
        known = BY_CODE.get(data['code'])
        kind = ProblemKind(data['code'], data['severity'], known.remedy if known else '')
        fields = ('text', 'remedy', 'application', 'subject', 'host', 'cause')
        return cls(kind, peers=tuple(data.get('peers', ())),
                   **{name: data.get(name, '') for name in fields})


def fields_of(key: str) -> list[str]:
    """The code, host, application and subject in a key; all '' if it is no key of a Problem."""
    fields = key.split('|', 3)
    return fields if len(fields) == 4 else [''] * 4
