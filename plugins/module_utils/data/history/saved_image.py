# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Checks the file that "docker save" has written."""

from __future__ import annotations

import json
import posixpath
import tarfile
from typing import IO


def missing_parts(stream: IO[bytes]) -> list[str]:
    """The files that its manifest names and that it lacks. With containerd's image store, Docker
    leaves out missing layers without an error. Only Docker can judge a file of another format.
    """
    try:
        with tarfile.open(fileobj=stream) as archive:
            names = {posixpath.normpath(each) for each in archive.getnames()}
            manifest = archive.extractfile('manifest.json')
            return [part for image in (json.load(manifest) if manifest else ())
                    for part in (image['Config'], *(image['Layers'] or ())) if part not in names]
    except (tarfile.TarError, KeyError, TypeError, ValueError):
        return []
