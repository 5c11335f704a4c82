# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Redis and its forks keep writes in memory. By default they save up to an hour later."""

from __future__ import annotations

import posixpath
import re
from collections.abc import Callable, Sequence

from ...engine.create_request import image_name, name_of
from ...engine.interface import Inspected
from ...engine.layer import ns_of
from ...names import UP
from ...workloads.data import Data
from ...workloads.file_versions import is_below
from ...workloads.host_files import FOLDER, HostFiles

_SERVER = re.compile(r'\b(redis|valkey|keydb)-(stack-)?server\b')
_IMAGES = re.compile(r'(^|/)(redis(-stack(-server)?)?|valkey|keydb)(:[^/]*|@.*)?$')
_MOST_FOLDERS = 50
# Without a password, the first answer is an error. A cache must not get a file, which it would
# load at each start. A save that is under way lacks the latest writes. SAVE would block clients.
_SAVE = '''cli="$(command -v redis-cli || command -v valkey-cli || command -v keydb-cli)" || exit
ask() { "$cli" -p %s --raw "$@"; }
finish() { while ask info persistence | grep -q ^rdb_bgsave_in_progress:1; do sleep 0.2; done; }
[ -n "$(ask config get save | sed -n 2p)" ] || exit
finish; ask bgsave; finish'''


def save_command(container: Inspected) -> str:
    """The shell command with which an inspected server writes its file."""
    port = _option(container, '--port') or ''
    return _SAVE % (port if port.isdecimal() else 6379)


def saved_at(containers: Sequence[Inspected], data: Sequence[Data], files: HostFiles,
             real: Callable[[str], str]) -> dict[str, int]:
    """{container: the wall-clock millisecond up to which its file has its writes} of the servers
    that run, have a place in the data, and keep no log of their writes.

    :param real: resolves links, and volumes that are mounts of a folder.
    """
    servers, found = list(filter(_is_server, containers)), {}
    paths = {real(each.on_host(containers)) for each in data if servers and not each.read_only}
    for each in servers:
        mounted = (real(mount['Source']) for mount in each.get('Mounts') or ()
                   if mount.get('RW') and mount.get('Source'))
        folders = [folder for folder in mounted if is_below(folder, paths)]
        own = [path for folder in folders for path in _files_in(folder, files)]
        has_log = any(path.endswith('.aof') for path in own)
        if folders and (not has_log or _option(each, '--appendonly') == 'no'):
            saves = [files.modified_ns(path) for path in own if _is_dump(path)]
            found[name_of(each)] = max([ns_of(each['State']['StartedAt']), *saves]) // 10**6
    return found


def _words(container: Inspected) -> list[str]:
    """Of its command, also if a shell gets that as one argument."""
    config = container['Config']
    return [word.strip('"\'') for each in (*(config.get('Entrypoint') or ()),
                                           *(config.get('Cmd') or ()))
            for word in each.split() or ('',)]


def _option(container: Inspected, name: str) -> str | None:
    words = _words(container)
    return dict(zip(words, [*words[1:], ''])).get(name)


def _is_server(container: Inspected) -> bool:
    is_redis = any(map(_SERVER.search, _words(container))) or _IMAGES.search(image_name(container))
    # A cache never saves.
    return bool(is_redis) and container['State']['Status'] in UP and (
        _option(container, '--save') != '')


def _files_in(folder: str, files: HostFiles) -> list[str]:
    """With those of its subfolders, such as appendonlydir."""
    top = files.children(folder) if files.kind(folder) == FOLDER else [folder]
    return [*top, *(path for each in top[:_MOST_FOLDERS] if files.kind(each) == FOLDER
                    for path in files.children(each))]


def _is_dump(path: str) -> bool:
    # A save writes temp-PID.rdb, and renames it when it is complete.
    return path.endswith('.rdb') and not posixpath.basename(path).startswith('temp-')
