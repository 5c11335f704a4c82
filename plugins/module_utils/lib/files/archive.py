# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Archives of files: compressed tar files with absolute paths. Equal files give equal archives."""

from __future__ import annotations

import contextlib
import copy
import hashlib
import io
import os
import tarfile
import zlib
from collections.abc import Collection, Iterable, Mapping
from typing import NamedTuple

from .moved_note import LONGEST, digest


class Content(NamedTuple):
    """The bytes of a packed file, or the target of a link."""

    data: bytes = b''
    link: str = ''


def pack(paths: Iterable[str]) -> bytes:
    """An archive of these paths, without what is below them. Raises OSError for unreadable ones."""
    found = io.BytesIO()
    with tarfile.open(fileobj=found, mode='w', format=tarfile.PAX_FORMAT) as archive:
        for path in sorted(set(paths)):
            # Editors and Git remove their temporary files at any time.
            with contextlib.suppress(FileNotFoundError):
                archive.add(path, recursive=False, filter=_numeric)
    return zlib.compress(found.getvalue(), 9)


def of_contents(files: Mapping[str, tuple[bytes, int, int, int]]) -> bytes:
    """An archive of {path: (content, mode, user id, group id)}."""
    found = io.BytesIO()
    with tarfile.open(fileobj=found, mode='w', format=tarfile.PAX_FORMAT) as archive:
        for path, (data, *access) in sorted(files.items()):
            member = tarfile.TarInfo(path.lstrip('/'))
            member.size, member.mode, member.uid, member.gid = len(data), *access
            archive.addfile(member, io.BytesIO(data))
    return zlib.compress(found.getvalue())


def overlaid(base: bytes, top: bytes, gone: Collection[str]) -> bytes:
    """One archive of two, which may be empty. :param gone: paths that only ``top`` may have."""
    found, members = io.BytesIO(), {}
    with contextlib.ExitStack() as stack:
        for part, skipped in ((base, tuple(each + '/' for each in gone)), (top, ())):
            source = stack.enter_context(opened(part)) if part else None
            members.update({each.name: (each, source) for each in source
                            if not ('/%s/' % each.name).startswith(skipped)} if source else {})
        with tarfile.open(fileobj=found, mode='w', format=tarfile.PAX_FORMAT) as archive:
            for _name, (member, source) in sorted(members.items()):
                stream = source.extractfile(member) if member.isreg() or member.islnk() else None
                data = stream.read() if stream else b''
                if member.islnk():
                    # Its other name may be gone.
                    member = copy.copy(member)
                    member.type, member.size, member.linkname = tarfile.REGTYPE, len(data), ''
                archive.addfile(member, io.BytesIO(data) if stream else None)
    return zlib.compress(found.getvalue())


def opened(archive: bytes) -> tarfile.TarFile:
    """The archive, opened for reading."""
    return tarfile.open(fileobj=io.BytesIO(zlib.decompress(archive)))


def roots(archive: bytes) -> list[str]:
    """The packed paths that are not below another one."""
    found: list[str] = []
    with opened(archive) as members:
        for path in sorted('/' + member.name for member in members):
            if not any(path.startswith(each + '/') for each in found):
                found.append(path)
    return found


def contents(archive: bytes) -> dict[str, Content]:
    """The files and links in an archive by their paths. Folders are left out, because other files
    may be in them.
    """
    found = {}
    with opened(archive) as members:
        for member in members:
            if member.isdir():
                continue
            stream = members.extractfile(member) if member.isreg() or member.islnk() else None
            found['/' + member.name] = (
                Content(link=member.linkname) if stream is None else Content(stream.read()))
    return found


def digests(archive: bytes) -> dict[str, str]:
    """{path: digest of its content} of the same."""
    return {path: hashlib.sha256(each.data + os.fsencode(each.link)).hexdigest()
            for path, each in contents(archive).items()}


def permissions(archive: bytes) -> dict[str, list[int]]:
    """{path: [user id, group id, mode]} of everything in an archive."""
    with opened(archive) as members:
        return {'/' + member.name: [member.uid, member.gid, member.mode] for member in members}


def digest_of(path: str) -> str:
    """The same for a path of this host; '' for a placeholder, or if nothing can be read."""
    try:
        if os.path.islink(path):
            return hashlib.sha256(os.fsencode(os.readlink(path))).hexdigest()
        with open(path, 'rb') as stream:
            start = stream.read(LONGEST)
            if len(start) < LONGEST:
                return digest(start)
            found = hashlib.sha256(start)
            # A file of this name may be larger than the memory.
            for chunk in iter(lambda: stream.read(1 << 20), b''):
                found.update(chunk)
            return found.hexdigest()
    except IsADirectoryError:
        return 'folder'
    except OSError:
        return ''


def _numeric(member: tarfile.TarInfo) -> tarfile.TarInfo | None:
    """A member for the archive, or None for a socket, a device or a pipe."""
    member.uname = member.gname = ''
    # Whole seconds, and none for folders: their times change when files are unpacked into them.
    member.mtime = 0 if member.isdir() else int(member.mtime)
    is_packed = member.isreg() or member.isdir() or member.issym() or member.islnk()
    return member if is_packed else None
