# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tells whether two hosts have the same source in the folder of a project."""

from __future__ import annotations

import hashlib
import os
from collections.abc import Callable, Iterable, Iterator
from fnmatch import fnmatch

from ...errors import FilesError
from ...names import NOT_DATA

# No two clones have the same .git, and .env moves as configuration.
IGNORED = ('.git', '.env', *NOT_DATA)


def source_digest(paths: Iterable[str], is_read: Callable[[str], bool] = bool) -> str:
    """SHA-256 of the names and the content of everything in these files and folders, in hex.

    Times, owners and permissions do not count, and neither do files without ``is_read``.

    :raises FilesError: something cannot be read.
    """
    digest = hashlib.sha256()
    try:
        for path in (found for each in sorted(paths) for found in _files(each) if is_read(found)):
            digest.update(os.fsencode(path) + b'\0' + _content(path))
    except OSError as exc:
        raise FilesError('The folder of a project cannot be read: %s' % exc) from exc
    return digest.hexdigest()


def _files(path: str, follow: bool = True) -> Iterator[str]:
    if any(fnmatch(os.path.basename(path), each) for each in IGNORED):
        return
    if os.path.isdir(path) and (follow or not os.path.islink(path)):
        for name in sorted(os.listdir(path)):
            yield from _files(os.path.join(path, name), follow=False)
    elif os.path.islink(path) or os.path.isfile(path):
        yield path


def _content(path: str) -> bytes:
    if os.path.islink(path):
        return hashlib.sha256(b'link ' + os.fsencode(os.readlink(path))).digest()
    digest = hashlib.sha256(b'file ')
    with open(path, 'rb') as stream:
        for chunk in iter(lambda: stream.read(1 << 20), b''):
            digest.update(chunk)
    return digest.digest()
