# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads a Compose file with PyYAML. Pure.

Compose does not print which files it has read, and cannot read those of a stored version.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from typing import Any

try:
    import yaml
    HAS_YAML = True
except ImportError:
    # The module workload_check runs with the host's own Python.
    HAS_YAML = False

_NAME_FILES = ('build', 'env_file', 'extends', 'include', 'label_file')


@dataclass(frozen=True)
class ComposeFile:
    """``texts``: all its keys and values, which may be secret. ``inputs``: the values below the
    keys that name other files. ``error``: why it cannot be parsed, without any of its text.
    """

    keys: frozenset[str] = frozenset()
    services: frozenset[str] = frozenset()
    texts: tuple[str, ...] = ()
    inputs: tuple[str, ...] = ()
    error: str = ''
    # The inputs without those of builds.
    definitions: tuple[str, ...] = ()
    # The keys and names of the volumes that it declares as external.
    external_volumes: tuple[str, ...] = ()

    def may_have(self, *keys: str) -> bool:
        """False if it certainly has none of these keys, at any depth."""
        return bool(self.error or self.keys.intersection(keys))

    def may_declare(self, service: str) -> bool:
        """False if the file itself certainly lacks a service."""
        return bool(self.error or service in self.services)


def parse(content: bytes) -> ComposeFile:
    """Parse all documents of a file. Tags such as !reset are ignored."""
    try:
        roots = list(_documents(content))
        services = [name for root in roots for key, value in _items(root, set())
                    if key == 'services' for name, _service in _items(value, set())]
        external = tuple(_external_volumes(roots))
    except (yaml.YAMLError, RecursionError) as exc:
        mark = getattr(exc, 'problem_mark', None)
        return ComposeFile(error='invalid YAML' + (' in line %d' % (mark.line + 1) if mark else ''))
    pairs = [(key.value, value) for node in _nodes(roots) if node.id == 'mapping'
             for key, value in node.value if key.id == 'scalar']
    return ComposeFile(frozenset(key for key, _value in pairs), frozenset(services), _texts(roots),
                       _texts(value for key, value in pairs if key in _NAME_FILES),
                       definitions=_texts(value for key, value in pairs if key in _NAME_FILES[1:]),
                       external_volumes=external)


def _external_volumes(roots: Iterable[Any]) -> Iterator[str]:
    volumes = [each for root in roots for key, value in _items(root, set()) if key == 'volumes'
               for each in _items(value, set())]
    for key, volume in volumes:
        options = dict(_items(volume, set()))
        if 'external' in options and str(options['external'].value).lower() != 'false':
            yield from (key, *_texts(options[each] for each in ('name', 'external')
                                     if each in options))


def _documents(content: bytes) -> Iterator[Any]:
    # Like Compose, libyaml accepts tabs between tokens. Its composer crashes on deep nesting.
    parser = getattr(yaml, 'CBaseLoader', yaml.BaseLoader)(content)

    class Composer(yaml.composer.Composer, yaml.resolver.BaseResolver):
        """Compose allows a file to define an anchor again."""

        check_event, peek_event, get_event = parser.check_event, parser.peek_event, parser.get_event

        def compose_node(self, parent: Any, index: Any) -> Any:
            if not parser.check_event(yaml.AliasEvent):
                self.anchors.pop(parser.peek_event().anchor, None)
            return super().compose_node(parent, index)

    composer: Any = Composer()
    while composer.check_node():
        yield composer.get_node()


def _items(node: Any, seen: set[Any]) -> Iterator[tuple[str, Any]]:
    """The entries of a mapping, with those that "<<" merges into it."""
    if node.id == 'mapping' and node not in seen:
        seen.add(node)
        for key, value in node.value:
            if key.value == '<<':
                for merged in value.value if value.id == 'sequence' else [value]:
                    yield from _items(merged, seen)
            elif key.id == 'scalar':
                yield key.value, value


def _nodes(roots: Iterable[Any]) -> Iterator[Any]:
    """Each node once, however many aliases it has."""
    unread, seen = list(roots)[::-1], set()
    while unread:
        if (node := unread.pop()) not in seen:
            seen.add(node)
            yield node
            if node.id == 'mapping':
                unread += [each for pair in node.value for each in pair][::-1]
            elif node.id == 'sequence':
                unread += node.value[::-1]


def _texts(roots: Iterable[Any]) -> tuple[str, ...]:
    return tuple(node.value for node in _nodes(roots) if node.id == 'scalar')
