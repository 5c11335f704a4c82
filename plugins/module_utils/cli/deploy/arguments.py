# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads the arguments of "up" and "restart", so that they can be split into several runs. Pure."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Sequence
from dataclasses import dataclass

from ...rpc.deployment import ALWAYS, AUTO, NEVER
from ...rpc.trial import REQUIRED

_SHORT = {'d': '--detach', 'h': '--help', 't': '--timeout', 'V': '--renew-anon-volumes',
          'w': '--watch', 'y': '--yes'}
_WITH_VALUE = frozenset(('--attach', '--exit-code-from', '--no-attach', '--pull', '--scale',
                         '--timeout', '--wait-timeout'))
_FALSE = ('0', 'f', 'false')
# Options of ringfleet, which Compose must not see.
_TRY = '--try'
COPY_OPTIONS = {'--copy': ALWAYS, '--no-copy': NEVER}


@dataclass(frozen=True)
class Arguments:
    """``options``: (long name, value or None)."""

    options: tuple[tuple[str, str | None], ...]
    services: tuple[str, ...]

    def value(self, name: str) -> str:
        """The last value of an option, or ''."""
        return dict(self.options).get(name) or ''

    def has(self, *names: str) -> bool:
        """Whether one of these switches is on."""
        return any(name in dict(self.options) and self.value(name).lower() not in _FALSE
                   for name in names)

    @property
    def copy(self) -> str:
        """ALWAYS, NEVER or AUTO."""
        chosen = [COPY_OPTIONS[name] for name, _value in self.options if name in COPY_OPTIONS]
        return chosen[-1] if chosen else AUTO

    @property
    def trial(self) -> str:
        """The mode that --try asks for, or ''."""
        return self.value(_TRY) or REQUIRED if self.only(_TRY) else ''

    @property
    def scales(self) -> dict[str, str]:
        """{service: the number of --scale, as it was typed}."""
        return dict((value or '').partition('=')[::2] for name, value in self.options
                    if name == '--scale')

    def scales_of(self, services: Collection[str]) -> list[str]:
        """The words of --scale for some services."""
        return ['--scale=%s=%s' % each for each in self.scales.items() if each[0] in services]

    def only(self, *names: str) -> list[str]:
        """The words of some options."""
        return [name if value is None else '%s=%s' % (name, value)
                for name, value in self.options if name in names]

    def without(self, *names: str) -> list[str]:
        """The words of all other options of Compose."""
        return self.only(*(dict(self.options).keys() - {*names, *COPY_OPTIONS, _TRY}))


def parse(words: Sequence[str]) -> Arguments:
    """The Arguments of the words after the command. Compose refuses unknown options later."""
    services: list[str] = []
    options, left = [], iter(words)
    for word in left:
        if word == '--':
            services.extend(left)
        elif word.startswith('-'):
            for name, value in _options_in(word):
                is_apart = value is None and name in _WITH_VALUE
                options.append((name, next(left, '') if is_apart else value))
        else:
            services.append(word)
    return Arguments(tuple(options), tuple(services))


def _options_in(word: str) -> Iterator[tuple[str, str | None]]:
    if word.startswith('--'):
        name, found, value = word.partition('=')
        yield name, value if found else None
        return
    for number, letter in enumerate(word[1:], 2):
        name, rest = _SHORT.get(letter, '-' + letter), word[number:]
        if rest and (name in _WITH_VALUE or rest[0] == '='):
            yield name, rest.lstrip('=')
            return
        yield name, None
