# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Builds images that have the variables, paths and access rules of the official `postgres`, without any registry.

Version 15 is Debian's. The others come from conda-forge, and have their socket in /tmp."""

from __future__ import annotations

import os
import shutil
import tempfile
from pathlib import Path

from .. import databases
from ..shell import LabError, digest, lock, run, succeeds

DEBIAN = 15
_FILES = [Path(__file__).with_name(each) for each in ("Dockerfile", "entrypoint.sh")]


def volume(major: int = DEBIAN) -> str:
    """Where a container mounts its data."""
    return "/var/lib/postgresql" if major >= 18 else "/var/lib/postgresql/data"


def ensure(major: int = DEBIAN, layout: int = 0) -> str:
    """Return the name of the image with a major version, and build it if it is missing. :param layout: another version whose folders it has."""
    name, base = f"rflab-postgres:{major}" + (f"-as-{layout}" if layout else ""), databases.ensure()
    built = f"{name}-{digest(*(each.read_bytes() for each in (*_FILES, Path(__file__))))}"
    with lock(f"postgres-{major}"):
        if not succeeds("docker", "image", "inspect", built):
            with tempfile.TemporaryDirectory() as folder:
                _build(built, base, major, layout or major, Path(folder))
        run("docker", "tag", built, name)
    return name


def _build(name: str, base: str, major: int, layout: int, folder: Path) -> None:
    for each in _FILES:
        shutil.copy(each, folder)
    if major == DEBIAN:
        (folder / "programs").mkdir()
    elif shutil.which("micromamba"):
        run("micromamba", "create", "-qy", "-p", str(folder / "programs"), "--relocate-prefix", f"/usr/lib/postgresql/{major}", "--always-copy",
            "--override-channels", "-c", "conda-forge", f"postgresql={major}")
    else:
        raise LabError(f"Debian has no PostgreSQL {major}. Install micromamba, which gets it from conda-forge")
    arguments = {"BASE": base, "MAJOR": major, "VOLUME": volume(layout), "PGDATA": volume(layout) + (f"/{layout}/docker" if layout >= 18 else "")}
    run("docker", "build", "-q", "-t", name, *(f"--build-arg={key}={value}" for key, value in arguments.items()), str(folder),
        env=dict(os.environ, DOCKER_BUILDKIT="0"))
