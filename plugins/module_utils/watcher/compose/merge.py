# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which files of a project's folder replace those on the host where the project runs. Pure.

People edit the folder on both hosts. So each file is compared with its last common version: the one
that came with a move or with the last deployment.
"""

from __future__ import annotations

from collections.abc import Collection, Iterable, Mapping
from dataclasses import dataclass

from ...workloads.file_versions import is_below, is_settings


@dataclass(frozen=True)
class Merged:
    """Paths of files that differ on the other host.

    ``write``: it gets the version of this host. ``remove``: they were deleted here and have not
    changed there. ``keep``: they have changed there, and the project can do with that version.
    ``refuse``: they have changed there, and the command would use the version of this host.
    """

    write: tuple[str, ...] = ()
    remove: tuple[str, ...] = ()
    keep: tuple[str, ...] = ()
    refuse: tuple[str, ...] = ()


def merge(
    here: Mapping[str, str],
    common: Mapping[str, str],
    there: Mapping[str, str],
    needed: Iterable[str],
    named: Collection[str] = (),
) -> Merged:
    """Compare the files of two hosts, as {path: digest of its content}.

    :param common: the last common versions. :param there: without the files that do not exist.
    :param needed: files and folders that the project uses.
    :param named: the files that Compose reads on this host.
    """
    write, keep, refuse, needed = [], [], [], tuple(needed)
    for path, digest in sorted(here.items()):
        if there.get(path) == digest:
            continue
        if path not in there or there[path] == common.get(path):
            write.append(path)
        elif path in named:
            refuse.append(path)
        elif digest == common.get(path) or not is_below(path, needed) or is_settings(path):
            keep.append(path)
        else:
            refuse.append(path)
    gone = (path for path in sorted(common) if path not in here)
    remove = [path for path in gone if there.get(path) == common[path]]
    return Merged(tuple(write), tuple(remove), tuple(keep), tuple(refuse))
