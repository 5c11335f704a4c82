# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Archives that the controller copies to hosts: the program with its Python packages, and downloaded files. Both are cached.

The program is a complete virtual environment, so that hosts need neither pip nor internet access. Private to the collection."""

from __future__ import annotations

import contextlib
import fcntl
import gzip
import hashlib
import importlib.util
import io
import os
import pathlib
import shutil
import subprocess
import sys
import tarfile
import tempfile
import typing
import zipfile
from dataclasses import dataclass

from ansible.errors import AnsibleError
from ansible.module_utils.urls import open_url

SOURCE = pathlib.Path(__file__).resolve().parents[1] / "module_utils"
# Platforms of the wheels, by minor version of glibc. The newest one is that of the oldest supported system.
GLIBC_MINORS = (17, 24, 26, 27, 28, 31, 34)
APACHE_ARCHIVE, APACHE_CDN = "https://archive.apache.org/dist/", "https://dlcdn.apache.org/"


@dataclass(frozen=True)
class Python:
    """The Python of a host: path of the interpreter, series such as "3.11", and architecture of the machine."""

    executable: str
    series: str
    architecture: str


def cache_folder(path: str = "") -> pathlib.Path:
    """The controller's cache for archives, by default ~/.cache/ringfleet."""
    home = os.environ.get("XDG_CACHE_HOME") or pathlib.Path.home() / ".cache"
    return pathlib.Path(path or pathlib.Path(home) / "ringfleet").expanduser()


def program(python: Python, packages: list[str], cache: pathlib.Path, wheels: str = "") -> tuple[str, pathlib.Path]:
    """(key, path) of the archive with this collection's program for hosts with this Python. The key identifies its content.

    :param packages: exact versions, including all dependencies. :param wheels: folder with the wheels; by default, pip downloads them."""
    files = sorted([*SOURCE.rglob("*.py"), *SOURCE.rglob("assets/*")])
    code = {path.relative_to(SOURCE).as_posix(): path.read_bytes() for path in files if "__pycache__" not in path.parts}
    recipe = hashlib.sha256(repr((python, packages, sorted(code.items()))).encode()).hexdigest()[:12]
    path = cache / f"program-{recipe}.tar.gz"
    with _lock(cache):
        if not path.exists():
            partial = path.with_suffix(".partial")
            partial.write_bytes(gzip.compress(_environment(python, code, _wheels(python, packages, cache, wheels)), compresslevel=1, mtime=0))
            partial.rename(path)
    return recipe, path


def fetch(source: str, checksum: str, cache: pathlib.Path) -> pathlib.Path:
    """The path of an archive on the controller. Downloads a URL unless it is cached. :raises AnsibleError: the checksum is wrong."""
    if "://" not in source:
        path = pathlib.Path(source).expanduser()
        if not path.is_file():
            raise AnsibleError(f"The controller has no file {source}")
        _verify(path, source, checksum)
        return path
    if not checksum:
        raise AnsibleError(f"A checksum is required to download {source}")
    path = cache / f"download-{checksum.partition(':')[2][:32]}"
    with _lock(cache):
        if not path.exists():
            partial = path.with_suffix(".partial")
            try:
                _save_first(sources_of(source), partial)
            except OSError as error:
                raise AnsibleError(f"The controller cannot download {source}: {error}. Download it elsewhere, and set the variable to the path of the file. "
                                   "That is ringfleet_cassandra_archive for Cassandra, and ringfleet_restic_archive for restic") from error
            _verify(partial, source, checksum)
            partial.rename(path)
    return path


def sources_of(url: str) -> list[str]:
    """Where to try a download, in order. Apache's archive throttles heavy users, and its content delivery network has only the newest releases."""
    return [url.replace(APACHE_ARCHIVE, APACHE_CDN, 1), url, url] if url.startswith(APACHE_ARCHIVE) else [url, url]


def _save_first(urls: list[str], path: pathlib.Path) -> None:
    """Save the first download that succeeds. :raises OSError: that of the last one."""
    try:
        with contextlib.closing(open_url(urls[0], timeout=60)) as answer, path.open("wb") as stream:
            shutil.copyfileobj(answer, stream)
    except OSError:
        if not urls[1:]:
            raise
        _save_first(urls[1:], path)


def pip_options(python: Python) -> list[str]:
    """Options of pip for wheels of another Python and machine than the controller's."""
    return ["--quiet", "--disable-pip-version-check", "--no-deps", "--only-binary", ":all:", "--implementation", "cp", "--python-version", python.series,
            *[word for platform in _platforms(python) for word in ("--platform", platform)]]


def require_pip() -> None:
    """Check that the Python of Ansible has pip. :raises AnsibleError: it has none."""
    if importlib.util.find_spec("pip") is None:
        command = "sudo apt install python3-pip" if sys.prefix == sys.base_prefix else f"{sys.executable} -m ensurepip"
        raise AnsibleError(f"The controller needs pip to download the Python packages for the hosts. Run '{command}', "
                           "or set ringfleet_wheels to a folder with their wheels")


def has_wheels(cache: pathlib.Path) -> bool:
    """Whether the cache has the wheels for any kind of host."""
    return any(cache.glob("wheels-*"))


def _platforms(python: Python) -> list[str]:
    """The platforms of the wheels that run on the host. The first one is preferred."""
    architecture = python.architecture
    return [f"manylinux_2_{minor}_{architecture}" for minor in GLIBC_MINORS] + [f"manylinux{year}_{architecture}" for year in (2014, 2010, 1)] + ["any"]


@contextlib.contextmanager
def _lock(cache: pathlib.Path) -> typing.Iterator[None]:
    """Ansible prepares several hosts at the same time, and each archive should be made only once."""
    cache.mkdir(parents=True, exist_ok=True)
    with (cache / "lock").open("w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        yield


def _verify(path: pathlib.Path, source: str, checksum: str) -> None:
    if not checksum:
        return
    algorithm, _colon, wanted = checksum.partition(":")
    with path.open("rb") as stream:
        found = hashlib.file_digest(stream, algorithm).hexdigest()
    if found != wanted.lower():
        raise AnsibleError(f"{source} has the {algorithm} checksum {found} instead of {wanted}")


def _wheels(python: Python, packages: list[str], cache: pathlib.Path, wheels: str) -> pathlib.Path:
    """A folder with the wheels of these packages."""
    recipe = hashlib.sha256(repr((python.series, python.architecture, packages)).encode()).hexdigest()[:12]
    folder = cache / f"wheels-{recipe}"
    if not folder.exists():
        with tempfile.TemporaryDirectory(dir=cache, ignore_cleanup_errors=True) as work:
            if wheels and "://" not in wheels:
                for wheel in _fitting_wheels(python, packages, pathlib.Path(wheels).expanduser()):
                    shutil.copyfile(wheel, os.path.join(work, wheel.name))
            else:
                _download(python, packages, wheels, work)
            os.rename(work, folder)
    return folder


def _download(python: Python, packages: list[str], url: str, folder: str) -> None:
    """Download the wheels into the folder, from the page at this URL or by default from pip's index."""
    require_pip()
    source = ["--no-index", "--find-links", url] if url else []
    done = subprocess.run([sys.executable, "-m", "pip", "download", *pip_options(python), "--dest", folder, *source, *packages],
                          capture_output=True, text=True, check=False)
    if done.returncode:
        raise AnsibleError(f"The controller cannot get the Python packages for Python {python.series} on {python.architecture}. Put their wheels into a "
                           f"folder and set ringfleet_wheels to it. pip said: {done.stderr.strip()[-1500:]}")


def _fitting_wheels(python: Python, packages: list[str], folder: pathlib.Path) -> list[pathlib.Path]:
    """The wheel of each package that fits the host best. :raises AnsibleError: the folder has none for some package."""
    # ansible-core depends on packaging, but ansible-test imports plugins without it.
    from packaging import requirements, tags, utils

    series, interpreter = tuple(int(part) for part in python.series.split(".")), "cp" + python.series.replace(".", "")
    supported = [*tags.cpython_tags(series, [interpreter], _platforms(python)), *tags.compatible_tags(series, interpreter, _platforms(python))]
    found = []
    for path in sorted(folder.glob("*.whl")):
        with contextlib.suppress(ValueError):
            name, version, _build, offered = utils.parse_wheel_filename(path.name)
            found += [(name, version, -supported.index(tag), path) for tag in offered if tag in supported]
    best = {}
    for package in packages:
        wanted = requirements.Requirement(package)
        best[package] = max((each for each in found if each[0] == utils.canonicalize_name(wanted.name) and each[1] in wanted.specifier), default=None)
    missing = [package for package, each in best.items() if each is None]
    if missing:
        raise AnsibleError(f"The folder {folder} (ringfleet_wheels) has no wheel of {', '.join(missing)} for Python {python.series} on {python.architecture}. "
                           f"Download them into it with: pip download {' '.join([*pip_options(python), *missing])}")
    return [each[-1] for each in best.values()]


def _environment(python: Python, code: dict[str, bytes], wheels: pathlib.Path) -> bytes:
    """A tar archive of a virtual environment with the program as the package ringfleet."""
    packages = f"lib/python{python.series}/site-packages"
    files = {f"{packages}/ringfleet/{name}": data for name, data in {"__init__.py": b"", **code}.items()}
    for wheel in sorted(wheels.iterdir()):
        with zipfile.ZipFile(wheel) as content:
            # The folder *.data has scripts and headers, which no service needs.
            files |= {f"{packages}/{name}": content.read(name) for name in content.namelist() if not name.endswith("/") and ".data/" not in name}
    files["pyvenv.cfg"] = f"home = {os.path.dirname(python.executable)}\ninclude-system-site-packages = false\n".encode()
    return _tar(files, {"bin/python": python.executable})


def _tar(files: dict[str, bytes], links: dict[str, str]) -> bytes:
    """A tar archive with fixed order, owners and times. Folders have their own entries, so that root's umask does not restrict them."""
    out = io.BytesIO()
    folders = {parent.as_posix() for name in (*files, *links) for parent in pathlib.PurePosixPath(name).parents} - {"."}
    with tarfile.open(fileobj=out, mode="w", format=tarfile.PAX_FORMAT) as tar:
        for name in sorted(folders):
            entry = tarfile.TarInfo(name)
            entry.type, entry.mode = tarfile.DIRTYPE, 0o755
            tar.addfile(entry)
        for name, target in sorted(links.items()):
            entry = tarfile.TarInfo(name)
            entry.type, entry.linkname = tarfile.SYMTYPE, target
            tar.addfile(entry)
        for name, data in sorted(files.items()):
            entry = tarfile.TarInfo(name)
            entry.size, entry.mode = len(data), 0o644
            tar.addfile(entry, io.BytesIO(data))
    return out.getvalue()
