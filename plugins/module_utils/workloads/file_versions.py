# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which version of a configuration file a host keeps when that of another host arrives. Pure.

Each host remembers a digest for each file: that of the last version which another host has too.
Only that version may be overwritten.
"""

from __future__ import annotations

import posixpath
import re
from collections.abc import Collection, Container, Iterable, Mapping

from ..names import ASIDE

# Remembered instead of a digest for the ``.env`` of a replica that differs from the others.
PERSONAL = 'personal'
# Programs rewrite certificates, keys and logs.
KEY_BEGIN = b'-----BEGIN '
KEYS = re.compile(r'(?i)\.(pem|crt|cer|csr|crl|der|p12|pfx|jks)$|/acme\.json$'
                  r'|/(letsencrypt|\.acme\.sh|\.ssh|\.gnupg)/')
STAY_DELETED = re.compile(r'(?i)\.(ocsp|pid|pyc|sw[op]|log([.-][\d.-]+(gz)?)?)$'
                          r'|/authorized_keys2?$|/acme-challenge/')


def is_below(path: str, folders: Iterable[str]) -> bool:
    """Whether a path is one of these folders, or below one of them."""
    return any((path + '/').startswith(folder + '/') for folder in folders)


def is_rewritten(path: str) -> bool:
    """Whether a file is a certificate, a key or a log."""
    return bool(KEYS.search(path) or STAY_DELETED.search(path))


def is_settings(path: str) -> bool:
    """Whether a file has the variables of a project."""
    return posixpath.basename(path) == '.env'


def repository_of(path: str) -> str:
    """The Git repository to which a path belongs, or ''."""
    folder, found, _rest = (path + '/').partition('/.git/')
    return folder if found else ''


def hidden(path: str, suffix: str) -> str:
    """The path of a file that is put aside in its folder."""
    parent, name = posixpath.split(path)
    return posixpath.join(parent, '.%s%s%s' % (name, ASIDE, suffix))


def counted(differ: Collection[str], roots: Iterable[str],
            needed: Collection[str] | None) -> dict[str, int]:
    """The result of HostFiles.conflicts for the files that differ."""
    if needed is not None:
        return {path: 1 for path in differ if is_below(path, needed)}
    found = {root: sum(is_below(path, (root,)) for path in differ) for root in roots}
    return {root: count for root, count in found.items() if count}


def after_unpacking(packed: Mapping[str, str], remembered: Mapping[str, str],
                    stayed: Container[str], personal: Container[str]) -> dict[str, str]:
    """The digests to remember for the files of an archive.

    :param stayed: files with other content here. :param personal: as for HostFiles.unpack.
    """
    def digest(path: str) -> str:
        # An edit of the last common version goes to the other hosts like any other.
        if path not in stayed or not is_settings(path) or remembered.get(path) == packed[path]:
            return packed[path]
        # A version that this host shares with third hosts does not become its own by that.
        return remembered.get(path, PERSONAL) if path in personal else PERSONAL

    return {path: digest(path) for path in packed}
