# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Checks the file that "docker save" writes. With containerd's image store, Docker leaves out
missing layers without an error (moby/moby#49473). Only Docker can judge a file of another format.
"""

from __future__ import annotations

import json
import os
import posixpath
import tarfile
from collections.abc import Iterable, Iterator
from concurrent.futures import ThreadPoolExecutor
from typing import IO

from ...errors import HistoryError

_CHUNK = 1 << 20


def missing_parts(stream: IO[bytes]) -> list[str]:
    """The files that its manifest names and that it lacks. Reads the stream to its end."""
    names, manifest = set(), []
    try:
        with tarfile.open(fileobj=stream, mode='r|', bufsize=_CHUNK) as archive:
            for each in archive:
                names.add(posixpath.normpath(each.name))
                if each.name == 'manifest.json' and (content := archive.extractfile(each)):
                    manifest = json.load(content)
        return [part for image in manifest for part in (image['Config'], *(image['Layers'] or ()))
                if part not in names]
    except (tarfile.TarError, KeyError, TypeError, ValueError):
        return []
    finally:
        while stream.read(_CHUNK):
            pass


def checked(chunks: Iterable[bytes]) -> Iterator[bytes]:
    """The same chunks. :raises HistoryError: at their end, if the image is incomplete."""
    reading, writing = os.pipe()
    with open(reading, 'rb') as reader, ThreadPoolExecutor(1) as pool:
        with open(writing, 'wb') as writer:
            missing = pool.submit(missing_parts, reader)
            for chunk in chunks:
                writer.write(chunk)
                yield chunk
        if missing.result():
            raise HistoryError('Docker has left layers out of its export',
                               'Pull or build the image again on this host.')
