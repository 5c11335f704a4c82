# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Builds a stand-in for the official image `python:3-slim`, without any registry. Its pip installs the tutorial's packages from a folder."""

from __future__ import annotations

import shutil
import sys
import tempfile
from pathlib import Path

from .. import image
from ..shell import run

NAME = "rflab-python:1"
# The version in image.SUITE.
_VERSION = "3.11"
_PACKAGES = ("python3", "python3-pip", "python-is-python3")
_UNWANTED = ("usr/share/doc", "usr/share/locale", "usr/share/man", f"usr/lib/python{_VERSION}/EXTERNALLY-MANAGED")


def ensure(*requirements: str) -> str:
    """Build the image with the wheels of these requirements, and return its name."""
    with tempfile.TemporaryDirectory() as work:
        folder = Path(work, "python")
        run(sys.executable, "-m", "pip", "download", "-q", "--only-binary", ":all:", "--python-version", _VERSION, "-d", str(folder / "wheels"),
            # pip evaluates markers for its own Python, which may be too new to need this package.
            "typing-extensions", *requirements)
        shutil.copy(Path(__file__).with_name("Dockerfile"), folder)
        return image.from_packages(NAME, folder, _PACKAGES, _UNWANTED)
