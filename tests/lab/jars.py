# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Builds a Cassandra archive from the published jars, for machines without access to the downloads of Apache.

The archive has the parts that the role member needs, a top folder and lib/ with all jars. The same jars always give the same bytes."""

from __future__ import annotations

import gzip
import hashlib
import pathlib
import shutil
import tarfile
import tempfile

from .engine import install
from .shell import LAB_CACHE, digest, lock, run, say

VERSION = "5.0.9"
PLUGIN = "org.apache.maven.plugins:maven-dependency-plugin:3.6.1:copy-dependencies"
POM = """<project xmlns="http://maven.apache.org/POM/4.0.0">
<modelVersion>4.0.0</modelVersion><groupId>lab</groupId><artifactId>lab</artifactId><version>1</version><packaging>pom</packaging>
<dependencies><dependency><groupId>org.apache.cassandra</groupId><artifactId>cassandra-all</artifactId><version>{version}</version></dependency></dependencies>
</project>
"""
OTHER_PLATFORMS = ("-osx-", "-windows-", "-macos-")


def archive(version: str = VERSION) -> pathlib.Path:
    """Return the path of the archive of a version, and build it if it is not cached."""
    folder = LAB_CACHE / f"cassandra-{digest(POM.format(version=version), PLUGIN, *OTHER_PLATFORMS)}"
    target = folder / f"apache-cassandra-{version}-ringfleet.tar.gz"
    with lock("cassandra"):
        if not target.exists():
            folder.mkdir(parents=True, exist_ok=True)
            with tempfile.TemporaryDirectory(dir=folder) as work:
                _fetch(pathlib.Path(work), version)
                partial = folder / "partial"
                pack(pathlib.Path(work) / "lib", partial, version)
                partial.rename(target)
    return target


def sha256(path: pathlib.Path) -> str:
    """Hex SHA-256 of a file."""
    with path.open("rb") as stream:
        return hashlib.file_digest(stream, "sha256").hexdigest()


def _fetch(work: pathlib.Path, version: str) -> None:
    """Copy the jars of Cassandra and its runtime dependencies into work/lib with Maven."""
    if not shutil.which("mvn"):
        install("maven")
    say(f"fetching the jars of Cassandra {version}")
    (work / "pom.xml").write_text(POM.format(version=version))
    run("mvn", "-q", "-B", PLUGIN, "-DincludeScope=runtime", f"-DoutputDirectory={work / 'lib'}", cwd=work)


def pack(lib: pathlib.Path, target: pathlib.Path, version: str = VERSION) -> None:
    """Write the archive with fixed order, owner and times, so that its checksum depends only on the jars."""
    with target.open("wb") as raw, gzip.GzipFile(fileobj=raw, mode="wb", compresslevel=1, mtime=0, filename="") as packed, \
            tarfile.open(fileobj=packed, mode="w", format=tarfile.USTAR_FORMAT) as tar:
        for jar in sorted(lib.glob("*.jar")):
            if any(word in jar.name for word in OTHER_PLATFORMS):
                continue
            entry = tarfile.TarInfo(f"apache-cassandra-{version}/lib/{jar.name}")
            entry.size, entry.mode, entry.mtime = jar.stat().st_size, 0o644, 0
            with jar.open("rb") as content:
                tar.addfile(entry, content)
