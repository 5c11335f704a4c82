# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Compares a delivery with what its host has, and words the result. Pure."""

from __future__ import annotations

import re
from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass, field

from ...lib.texts import listed
from ...rpc.deployment import scale_of
from ...rpc.delivery import DONE, FILE, VARIABLES, Manifest, Record
from ..deploy.docker import Config

NEW, NEW_IMAGE, RECREATED, STARTS, REMOVED = (
    'is new', 'gets a new image', 'is recreated', 'starts', 'is removed')
# The caller has checked that these find the same project.
_OWN_VARIABLES = ('COMPOSE_FILE', 'COMPOSE_PROJECT_NAME')
# Compose gives such a volume to the next container.
_ANONYMOUS = re.compile('[0-9a-f]{64}')
_INSIST = 'To deploy it anyway, add -e ringfleet_force=%s, or "force" to the module.'


@dataclass(frozen=True)
class Present:
    """What the host has.

    ``files``: {path: SHA-256, or '' if it is missing}. ``config``: of its Compose files, or {} if
    Compose cannot read them. ``hashes``: {service with a container: the mark of its options}.
    ``down``: services that should run and do not. ``stale``: those whose tag names another image.
    ``variables``: {name: its mark}, if they have been read. ``compose_files``: of its containers.
    ``mounts``: {service: {path in its container: the volume or path to which it writes there}}.
    """

    manifest: Manifest = Manifest()
    record: Record = Record()
    files: Mapping[str, str] = field(default_factory=dict)
    config: Config = field(default_factory=dict, repr=False)
    hashes: Mapping[str, str] = field(default_factory=dict)
    down: Collection[str] = ()
    stale: Collection[str] = ()
    variables: Mapping[str, str] | None = field(default=None, repr=False)
    compose_files: Collection[str] = ()
    mounts: Mapping[str, Mapping[str, str]] = field(default_factory=dict)


@dataclass(frozen=True)
class Plan:
    """``services``: {name: what happens to it, or ''}. ``edited``: the files to write or remove
    that somebody has changed on the host. ``objections``: why it needs ``force``.
    """

    services: Mapping[str, str]
    write: Sequence[str]
    remove: Sequence[str]
    edited: Sequence[str]
    variables: Sequence[str]
    objections: Sequence[str]
    is_retry: bool

    @property
    def runs_compose(self) -> bool:
        """Whether containers change, or the last deployment has to be completed."""
        return self.is_retry or any(self.services.values())

    @property
    def changes(self) -> bool:
        """Whether anything is deployed."""
        return bool(self.runs_compose or self.write or self.remove)

    def summary(self) -> str:
        """Such as "web gets a new image; SMTP_PASSWORD changes; db stays"."""
        files = [each for each in self.write if each != VARIABLES or not self.variables]
        staying = [name for name, change in self.services.items() if not change]
        parts = ['%s %s' % each for each in self.services.items() if each[1]]
        for names, one, several in ((self.variables, 'changes', 'change'),
                                    (files, 'changes', 'change'),
                                    (self.remove, 'is removed', 'are removed'),
                                    (staying, 'stays', 'stay')):
            if names:
                parts.append('%s %s' % (listed(names, 10), several if names[1:] else one))
        if self.is_retry:
            parts.append('the last deployment did not succeed, and is repeated')
        return '; '.join(parts) if self.changes else 'nothing changes'


def plan(wanted: Manifest, config: Config, present: Present, kept: Collection[str],
         unbuilt: Collection[str]) -> Plan:
    """:param config: of the delivery. :param kept: paths of files that have become data.
    :param unbuilt: the services whose images have yet to be built.
    """
    former, now = present.manifest, present.files
    write = [path for path in sorted(wanted.files)
             if now[path] != wanted.files[path] and path not in kept]
    remove = [path for path in sorted(former.files)
              if now[path] and path not in wanted.files and path not in kept]
    # A rollback leaves keys and certificates as they were last delivered.
    edited = [path for path in (*write, *remove) if now[path] not in ('', former.files.get(path))
              if former.mark(now[path]) != present.record.parts.get('%s %s' % (FILE, path))]
    if VARIABLES in edited and present.variables is not None and all(
            each in (former.variables.get(name), wanted.variables.get(name))
            for name, each in present.variables.items() if name not in _OWN_VARIABLES):
        edited.remove(VARIABLES)
    services = {name: _change(name, config, present, name in unbuilt)
                for name in sorted(config['services'])}
    known = present.config.get('services', {})
    services.update((name, REMOVED) for name in sorted(present.hashes.keys() - services.keys())
                    if name in known or not known)
    is_retry = bool(present.record.parts and present.hashes) and present.record.outcome != DONE
    if is_retry or any(services.values()):
        # On its own, another project's pull must not restart a database.
        services.update((name, NEW_IMAGE) for name in present.stale)
    variables = _differing(former.variables, wanted.variables) if former.salt else set()
    for name in known.keys() & config['services'].keys():
        variables |= _differing(*(each[name].get('environment', {})
                                  for each in (known, config['services'])))
    return Plan(services, write, remove, edited, sorted(variables),
                [*_objections(wanted, present, edited), *_losses(config, present, services)],
                is_retry)


def refusal(name: str, host: str, found: Plan) -> tuple[str, str]:
    """The message and the remedy for a Plan with objections."""
    return ('Nothing was deployed. On %s, %s' % (host, '; '.join(found.objections)),
            'Change the source to match. %s' % (_INSIST % name))


def _change(name: str, config: Config, present: Present, is_unbuilt: bool) -> str:
    if name not in present.hashes:
        return NEW if _gets_containers(config['services'][name]) else ''
    old, new = present.config.get('services', {}).get(name, {}), config['services'][name]
    if is_unbuilt or old and old.get('image') != new.get('image'):
        return NEW_IMAGE
    if _options(present.config, old) != _options(config, new) or (
            present.record.hashes.get(name, present.hashes[name]) != present.hashes[name]) or (
                not present.record.hashes and present.record.outcome != DONE):
        return RECREATED
    return STARTS if name in present.down and _gets_containers(new) else ''


def _gets_containers(service: Config) -> bool:
    return 'provider' not in service and bool(scale_of(service))


def _options(config: Config, service: Config) -> object:
    used = {'networks': service.get('networks', ()),
            'volumes': [each.get('source') for each in service.get('volumes', ())]}
    return service, {kind: [config.get(kind, {}).get(key) for key in keys]
                     for kind, keys in used.items()}


def _differing(old: Mapping[str, str], new: Mapping[str, str]) -> set[str]:
    return {name for name in {*old, *new} if old.get(name) != new.get(name)}


def _losses(config: Config, present: Present, services: Mapping[str, str]) -> Iterator[str]:
    """A database would start empty. In a takeover, the source may lack what the host has."""
    is_takeover = not present.manifest.salt
    for name, mounts in sorted(present.mounts.items()):
        if is_takeover and services.get(name) == REMOVED:
            yield '%s would be removed' % name
        if name not in config['services']:
            continue
        new = {each['target'].rstrip('/'): config['volumes'][each['source']]['name'] if (
            each['type'] == 'volume') else each['source'].replace('$$', '$').rstrip('/')
            for each in config['services'][name].get('volumes', ()) if each.get('source')}
        for target, source in sorted(mounts.items()):
            is_kept = target not in new and _ANONYMOUS.fullmatch(source)
            if not is_kept and new.get(target) != source.rstrip('/'):
                yield '%s has %s at %s, and would get %s' % (
                    name, source, target, new.get(target, 'nothing'))


def _objections(wanted: Manifest, present: Present, edited: Sequence[str]) -> Iterator[str]:
    former, record = present.manifest, present.record
    if edited:
        yield '%s %s changed by hand, or by a container' % (
            listed(edited, 10), 'were' if edited[1:] else 'was')
    if not former.salt and (lost := sorted(set(present.compose_files) - wanted.files.keys())):
        yield 'it was deployed with %s, which the source lacks' % listed(lost)
    if not (former.salt and record.outcome):
        return
    taken_back, parts = sorted(_differing(record.parts, former.parts)), wanted.parts
    # A version that mends any of it is a new try.
    if taken_back and all(parts.get(each) == record.parts.get(each) for each in taken_back):
        yield 'a rollback has taken back this version of %s' % listed(taken_back, 10)
    is_intact = all(present.files[path] == each for path, each in former.files.items())
    other = [name for name, each in sorted(record.hashes.items())
             if present.hashes.get(name, each) != each]
    if other and is_intact and not taken_back and record.outcome == DONE:
        yield '%s %s deployed with other options' % (listed(other), 'were' if other[1:] else 'was')
