# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What is a version? The only place that decides it. Pure.

A version is what a person deploys: the image and options of each container, the Compose files, and
the configuration that containers mount. It does not include which containers run, or where.
"""

from __future__ import annotations

import hashlib
import json
import os
import posixpath
import re
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping
from dataclasses import dataclass, field
from typing import Any

from ..cluster.record import chosen_labels
from ..cluster.spec_store import Spec
from ..lib.compose_file import ComposeFile, parse
from ..lib.files.archive import Content
from ..names import LABEL_SERVICE, application_of
from ..store.encryption import spec_hash
from ..workloads.code import stored_in
from ..workloads.data import VOLUME, data_in
from ..workloads.file_versions import KEY_BEGIN, KEYS, STAY_DELETED, is_below, repository_of
from ..workloads.mounts import ANONYMOUS, compose_files, is_wide, working_dir

# The kinds of parts, in the order in which people read them.
KINDS = CONTAINER, IMAGE, VARIABLE, LABEL, OPTION, FILE, COMPOSE_FILE, FOLDER = (
    'container', 'image', 'variable', 'label', 'option', 'file', 'Compose file', 'folder')
# Docker, the host or the fleet sets these, so they differ between containers of one version.
# Compose's own hash shows if a person has changed one.
_NOT_CHOSEN = frozenset((
    'ArgsEscaped', 'AttachStderr', 'AttachStdin', 'AttachStdout', 'CgroupnsMode', 'Hostname',
    'LogConfig', 'MacAddress', 'MemorySwap', 'MemorySwappiness', 'NetworkMode', 'OomKillDisable',
    'RestartPolicy', 'Runtime', 'Volumes'))
# Such as /etc/passwd and ~/.ssh. Going back must not let a former user of the host in again.
_OF_THE_HOST = re.compile(r'/(s?bin|boot|etc|lib(64)?|usr|var)/(?!www/)|/(root|home/[^/]+)/\.')
_VARIABLES = re.compile(r'.*\.env|\.env\..*')
_FOR_COMPOSE = re.compile(r'.*(\.|/)(env|ya?ml)|.*/\.env\..*')
_MOST_LINKS = 8
# Stands for the variables of a container that was removed before it could be inspected. No
# deployment brings it, so a rollback only names that point.
ANY_VARIABLE = 'any'


@dataclass(frozen=True, order=True)
class Part:
    """``name``: of a variable, label or option; the path of a file. It is never a secret."""

    kind: str
    name: str
    container: str = ''


@dataclass(frozen=True)
class Version:
    """``parts``: their values, which may be secret. ``mounted``: the paths of its configuration.
    ``data``: the paths of its data. ``services``: {container: its service}. ``declarations``:
    its Compose files. ``keys``: the paths of its keys and certificates, which are no parts.
    ``stay_deleted``: the paths of logs, authorized keys and other files that no restore takes back.
    """

    parts: Mapping[Part, str]
    mounted: tuple[str, ...] = ()
    data: tuple[str, ...] = ()
    services: Mapping[str, str] = field(default_factory=dict)
    declarations: tuple[ComposeFile, ...] = field(default=(), repr=False)
    keys: frozenset[str] = frozenset()
    stay_deleted: frozenset[str] = frozenset()

    def digest(self, key: bytes) -> str:
        """Equal for equal versions. :param key: the fleet's sealing key."""
        return str(spec_hash(key, [[*vars(part).values(), value]
                                   for part, value in sorted(self.parts.items())]))[:16]

    def paths(self, *kinds: str) -> set[str]:
        """The paths of its files of these kinds."""
        return {part.name for part in self.parts if part.kind in kinds}


def version_of(spec: Spec, packed: Mapping[str, Content], foreign: Collection[str] = ()) -> Version:
    """The Version of a specification.

    :param packed: its files by their paths. :param foreign: paths that other containers write to.
    """
    data = (*(each.path for each in data_in(spec.request) if each.kind != VOLUME), *foreign)
    parts = {part: value for each in spec.request['containers']
             for part, value in _of_container(each, spec)}
    parts.update((Part(FOLDER, path), each) for path, each in stored_in(spec.request).items())
    mounted = {found for path in mounted_by(spec) for found in _way_to(path, packed)}
    for_compose, declarations = _for_compose(spec, packed)
    is_own, keys = _own_files(spec), set()
    for path, content in packed.items():
        if is_below(path, data) or repository_of(path) or _way_to(path, packed)[0] != path:
            continue
        value = hashlib.sha256(content.data + os.fsencode(content.link)).hexdigest()
        if path in for_compose:
            parts[Part(COMPOSE_FILE, path)] = value
        if is_below(path, mounted) and is_own(path) and not STAY_DELETED.search(path):
            if KEYS.search(path) or content.data.lstrip().startswith(KEY_BEGIN):
                keys.add(path)
            else:
                parts[Part(FILE, path)] = value
    services = {each['name']: _service(each['config']) for each in spec.request['containers']}
    return Version(parts, tuple(sorted(mounted)), data, services, declarations, frozenset(keys),
                   frozenset(filter(STAY_DELETED.search, packed)))


def absent_from(old: Version, new: Version) -> set[str]:
    """The containers of services that the new version declares, and has none of just now."""
    return {name for name, service in old.services.items()
            if service and service not in new.services.values()
            if any(each.may_declare(service) for each in new.declarations)}


def differences(old: Version, new: Version) -> list[Part]:
    """The Parts that differ. A container that only one of them has is a single Part."""
    found = {part for part in {*old.parts, *new.parts}
             if old.parts.get(part) != new.parts.get(part)
             if part.kind != FOLDER or part in old.parts and part in new.parts}
    whole = {part.name for part in found if part.kind == CONTAINER}
    if absent := absent_from(old, new):
        found = {part for part in found if part.kind != CONTAINER or part.name not in absent
                 if part.kind != FILE or is_below(part.name, new.mounted)}
    # A folder may turn out to be data.
    data = (*old.data, *new.data)
    return sorted(part for part in found if part.container not in whole
                  if part.kind not in (FILE, COMPOSE_FILE) or not is_below(part.name, data))


def new_inputs(old: Spec, service: str, layers: Iterable[str],
               variables: Iterable[str]) -> set[str]:
    """The image and the variables of a container that its service lacks in a version. A service
    without a container is compared with all others. The result may have secrets.
    """
    own = [each for each in old.configs if _service(each) == service] or old.configs
    return {_image(layers), *variables}.difference(*(
        (_image(old.images[each['Image']].layers), *(each.get('Env') or ())) for each in own))


def marks_of(key: bytes, inputs: Iterable[str]) -> set[str]:
    """What a point may store of ``new_inputs``. :param key: the fleet's sealing key."""
    return {str(spec_hash(key, each))[:8] for each in inputs}


def brought_by(key: bytes, old: Spec, new: Spec) -> set[str]:
    """The marks of the images and variables that a deployment has brought."""
    return marks_of(key, {one for each in new.configs for one in new_inputs(
        old, _service(each), new.images[each['Image']].layers, each.get('Env') or ())})


def _image(layers: Iterable[str]) -> str:
    return ' '.join(('image', *layers))


def _service(config: Mapping[str, Any]) -> str:
    return str((config.get('Labels') or {}).get(LABEL_SERVICE, ''))


def mounted_by(spec: Spec) -> set[str]:
    """The paths of its host that the containers of a specification mount."""
    options = [each['HostConfig'] for each in spec.configs]
    found = [*(bind.partition(':')[0] for each in options for bind in each.get('Binds') or ()),
             *(mount.get('Source', '') for each in options for mount in each.get('Mounts') or ()),
             *((each['DriverOpts'] or {}).get('device', '') for each in spec.request['volumes'])]
    return {posixpath.normpath(path) for path in found if path.startswith('/')}


def _of_container(request: Mapping[str, Any], spec: Spec) -> Iterator[tuple[Part, str]]:
    name, config = request['name'], dict(request['config'])
    options, image = config.pop('HostConfig'), config.pop('Image')
    yield Part(CONTAINER, name), ''
    for each in (image, *(mount['Source'] for mount in options.get('Mounts') or ()
                          if mount.get('Type') == 'image')):
        yield Part(IMAGE, each, name), ' '.join(spec.images[each].layers)
    for each in config.pop('Env', None) or ():
        # A line without "=" may be the rest of a secret.
        yield Part(VARIABLE, each.partition('=')[0] if '=' in each else '', name), each
    for label, value in chosen_labels(config).items():
        yield Part(LABEL, label, name), value
    config.update(Labels=None, Networks=sorted(request.get('networks') or ()),
                  WorkingDir=config.get('WorkingDir', '').rstrip('/'))
    for option, value in options.items():
        config[option] = _unordered(value) if isinstance(value, list) else value
    for option, value in config.items():
        if value and option not in _NOT_CHOSEN:
            yield Part(OPTION, option, name), json.dumps(value, sort_keys=True)


def _unordered(values: Iterable[Any]) -> list[str]:
    """Compose lists mounts in any order, and names anonymous volumes when it recreates."""
    def is_anonymous(each: Any) -> bool:
        if not isinstance(each, dict):
            return bool(ANONYMOUS.match(str(each)))
        return each.get('Type') == 'volume' and (
            not each.get('Source') or is_anonymous(each['Source']))

    return sorted(json.dumps(each, sort_keys=True) for each in values if not is_anonymous(each))


def _own_files(spec: Spec) -> Callable[[str], bool]:
    """Tells an application's files from those of its host. Among these, only its project folder
    counts, and folders with its name or that of an image, such as /etc/nginx.
    """
    folder = working_dir([{'Config': each} for each in spec.configs])
    names = {application_of(spec.request.get('name', '')),
             *(re.split('[:@]', posixpath.basename(each))[0] for each in spec.images)}
    folders = [folder] if folder and not is_wide(folder) else []
    return lambda path: not _OF_THE_HOST.match(path) or is_below(path, folders) or bool(
        names.intersection(path.split('/')[2:-1]) - {'docker', 'ssh'})


def _way_to(path: str, packed: Mapping[str, Content]) -> list[str]:
    """The packed links on the way to a path, and at last the path without them."""
    links: list[str] = []
    while len(links) < _MOST_LINKS:
        names = path.split('/')
        above = ('/'.join(names[:count]) for count in range(2, len(names) + 1))
        link = next((each for each in above if each in packed and packed[each].link), '')
        if not link:
            break
        links.append(link)
        target = posixpath.join(posixpath.dirname(link), packed[link].link)
        path = posixpath.normpath(target + path[len(link):])
    return [*links, path]


def _for_compose(spec: Spec,
                 packed: Mapping[str, Content]) -> tuple[set[str], tuple[ComposeFile, ...]]:
    """The paths of the files that Compose may read, and those files that may declare services.
    Other files in the folder may be those of another project.
    """
    containers = [{'Config': each} for each in spec.configs]
    if not working_dir(containers):
        return set(), ()
    folder = _way_to(posixpath.normpath(working_dir(containers)), packed)[-1]
    main = [path for each in containers for path in compose_files([each])]
    unread = [folder + '/.env', *main,
              *(path for each in containers for path in compose_files([each], 'environment_file'))]
    candidates, found = list(filter(_FOR_COMPOSE.fullmatch, packed)), set[str]()
    files: dict[str, ComposeFile] = {}
    while unread:
        way = _way_to(unread.pop(), packed)
        if way[-1] in packed and way[-1] not in found:
            file = files[way[-1]] = parse(packed[way[-1]].data)
            # Every word counts in a file that is not YAML, such as an env file or a template.
            text = os.fsdecode(packed[way[-1]].data) if file.error else '\n'.join(file.texts)
            unread += _named_in(text, {posixpath.dirname(way[0]), folder}, candidates)
        found.update(way)
    main = [_way_to(path, packed)[-1] for path in main]
    has_more = any(files[path].may_have('include', 'extends') for path in main if path in files)
    return found, tuple(file for path, file in sorted(files.items())
                        if path in main or has_more and path.endswith(('.yml', '.yaml')))


def _named_in(text: str, folders: Collection[str], candidates: Collection[str]) -> list[str]:
    """The files that values name outside shell comments. Stored digests include all of them, not
    only those of "env_file", "include" and "extends".
    """
    words = re.findall(r'[\w./${}-]+', re.sub(r'(?m)(^|\s)#.*', '', text))
    paths = {posixpath.normpath(posixpath.join(folder, word))
             for folder in folders for word in words}
    # Such as ".env.${STAGE}".
    is_open = any('$' in word and _VARIABLES.fullmatch(posixpath.basename(word)) for word in words)
    return [path for path in candidates
            if path in paths or is_open and _VARIABLES.fullmatch(posixpath.basename(path))]
