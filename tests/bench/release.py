# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs benchmarks on a released version, to compare the present one with it."""

from __future__ import annotations

import os
import tempfile
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from unittest.mock import patch

from lab import engine, hosts
from life.released import unpack


@contextmanager
def installed(commit: str) -> Iterator[None]:
    """Let Ansible use the collection of a commit, on new hosts that are removed afterwards."""
    engine.ensure()
    hosts.down()
    try:
        with tempfile.TemporaryDirectory() as folder, patch.dict(os.environ, ANSIBLE_COLLECTIONS_PATH=unpack(commit, Path(folder))):
            yield
    finally:
        hosts.down()
