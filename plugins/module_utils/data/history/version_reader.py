# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Collects what data/version.py needs, and words its differences."""

from __future__ import annotations

import base64
import posixpath
from dataclasses import replace

from ...cluster.spec_store import Spec
from ...engine.interface import Engine
from ...lib.texts import listed
from ...names import LABEL_CONFIG_HASH, LABEL_PROJECT, container_of
from ...workloads.host_files import HostFiles
from ...workloads.mounts import working_dir, writable
from ..version import (
    COMPOSE_FILE,
    FILE,
    IMAGE,
    KINDS,
    Version,
    differences,
    mounted_by,
    version_of,
)


class VersionReader:
    """Raises as the engine does."""

    def __init__(self, engine: Engine, files: HostFiles) -> None:
        self._engine = engine
        self._files = files

    def of(self, spec: Spec, is_here: bool = True) -> Version:
        """The Version of a Spec. :param is_here: False if it is for another host."""
        archive = base64.b64decode(spec.request['files'])
        if not archive:
            return version_of(spec, {})
        return version_of(spec, self._files.contents(archive),
                          self._foreign(spec) if is_here else ())

    def edited(self, spec: Spec) -> list[str]:
        """The paths of the configuration that this host has otherwise than a Spec."""
        if not spec.request['files']:
            return []
        files = base64.b64encode(self._files.pack(spec.request['paths']))
        now = self.of(replace(spec, request=dict(spec.request, files=files)))
        return [part.name for part in differences(self.of(spec), now) if part.kind == FILE]

    def _foreign(self, spec: Spec) -> set[str]:
        """What the application mounts and other containers may write to. That is their data."""
        mounted, project = mounted_by(spec), spec.labels.get(LABEL_PROJECT, '')
        names = {each['name'] for each in spec.request['containers']}
        others = [each for each in (self._engine.containers() if mounted else ())
                  if each.labels.get(LABEL_PROJECT) != project
                  if container_of(each.name, each.id) not in names]
        return set(writable(self._engine, others, mounted,
                            working_dir([{'Config': each} for each in spec.configs])))


def changes(old: Version, new: Version, most: int = 3) -> str:
    """What differs, without any value, like ``image shop:42; variable MODE; file site.conf``.

    :param most: names of one kind.
    """
    found = differences(old, new)
    names: dict[str, set[str]] = {kind: set() for kind in KINDS}
    for part in found:
        if part.kind in (FILE, COMPOSE_FILE):
            names[FILE].add(posixpath.basename(part.name))
        elif part.kind == IMAGE and part in new.parts:
            names[IMAGE].add(part.name + (' (another build)' if part in old.parts else ''))
        elif part.kind != IMAGE and part.name not in ('', LABEL_CONFIG_HASH):
            names[part.kind].add(part.name)
    text = '; '.join('%s%s %s' % (kind, 's' if len(each) > 1 else '', listed(sorted(each), most))
                     for kind, each in names.items() if each)
    printable = ''.join(each if each.isprintable() else '?' for each in text)
    return printable or ('options' if found else '')
