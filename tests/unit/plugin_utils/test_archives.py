# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The archives that the controller copies to hosts depend only on their content, and are never written partially."""

from __future__ import annotations

import io
import pathlib
import subprocess
import sys
import tarfile
import zipfile

import pytest
import yaml
from ansible.errors import AnsibleError

from ansible_collections.ringfleet.core.plugins.plugin_utils import archives

ROOT = pathlib.Path(__file__).resolve().parents[3]
HOST = archives.Python("/usr/bin/python3.11", "3.11", "x86_64")


@pytest.fixture
def wheels(tmp_path: pathlib.Path, monkeypatch: pytest.MonkeyPatch) -> str:
    """A folder with a wheel of the package tool, on a controller without pip."""
    monkeypatch.setitem(sys.modules, "pip", None)
    monkeypatch.setattr(archives, "subprocess", None)
    folder = tmp_path / "wheels"
    folder.mkdir()
    with zipfile.ZipFile(folder / "tool-1.0-py3-none-any.whl", "w") as wheel:
        for name, text in {
            "tool.py": "A = 1\n", "tool-1.0.data/scripts/tool": "#!", "tool-1.0.dist-info/RECORD": "",
            "tool-1.0.dist-info/METADATA": "Metadata-Version: 2.1\nName: tool\nVersion: 1.0\n",
            "tool-1.0.dist-info/WHEEL": "Wheel-Version: 1.0\nRoot-Is-Purelib: true\nTag: py3-none-any\n",
        }.items():
            wheel.writestr(name, text)
    return str(folder)


def source(tmp_path: pathlib.Path, monkeypatch: pytest.MonkeyPatch, text: str) -> None:
    """Let the program consist of one file with this text."""
    folder = tmp_path / "module_utils"
    (folder / "sub" / "__pycache__").mkdir(parents=True, exist_ok=True)
    (folder / "sub" / "a.py").write_text(text, encoding="utf-8")
    (folder / "sub" / "__pycache__" / "a.py").write_text("stale", encoding="utf-8")
    monkeypatch.setattr(archives, "SOURCE", folder)


def test_the_program_is_a_virtual_environment_with_all_packages(tmp_path: pathlib.Path, monkeypatch: pytest.MonkeyPatch, wheels: str) -> None:
    source(tmp_path, monkeypatch, "A = 1\n")
    key, path = archives.program(HOST, ["tool==1.0"], tmp_path / "one", wheels)
    again = archives.program(HOST, ["tool==1.0"], tmp_path / "two", wheels)
    assert (again[0], again[1].read_bytes()) == (key, path.read_bytes())
    with tarfile.open(path) as tar:
        entries = {each.name: each for each in tar}
        assert tar.extractfile("pyvenv.cfg").read().startswith(b"home = /usr/bin\n")
    assert entries["bin/python"].linkname == "/usr/bin/python3.11"
    packages = "lib/python3.11/site-packages/"
    assert {name.removeprefix(packages) for name, entry in entries.items() if entry.isfile() and name.startswith(packages) and "dist-info" not in name} == {
        "ringfleet/__init__.py", "ringfleet/sub/a.py", "tool.py"}
    assert {entry.mode for entry in entries.values() if entry.isdir()} == {0o755}


def test_the_program_has_all_files_of_the_page(tmp_path: pathlib.Path, wheels: str) -> None:
    with tarfile.open(archives.program(HOST, ["tool==1.0"], tmp_path, wheels)[1]) as tar:
        packed = {name.rpartition("/")[2] for name in tar.getnames() if "/watcher/status/assets/" in name}
    assert packed == {path.name for path in (archives.SOURCE / "watcher/status/assets").iterdir()}


def test_another_program_or_python_has_another_key(tmp_path: pathlib.Path, monkeypatch: pytest.MonkeyPatch, wheels: str) -> None:
    source(tmp_path, monkeypatch, "A = 1\n")
    keys = {archives.program(python, ["tool==1.0"], tmp_path, wheels)[0] for python in (HOST, archives.Python("/usr/bin/python3.13", "3.13", "x86_64"))}
    source(tmp_path, monkeypatch, "A = 2\n")
    assert len(keys | {archives.program(HOST, ["tool==1.0"], tmp_path, wheels)[0]}) == 3


def test_the_error_for_missing_wheels_names_the_variable_to_set(tmp_path: pathlib.Path, wheels: str) -> None:
    with pytest.raises(AnsibleError, match="ringfleet_wheels.* no wheel of tool==2.0, other==1.0 for Python 3.11 on x86_64"):
        archives.program(HOST, ["tool==2.0", "other==1.0"], tmp_path / "cache", wheels)
    assert [path.name for path in (tmp_path / "cache").iterdir()] == ["lock"]


@pytest.mark.parametrize(("series", "architecture", "wanted"), [
    ("3.11", "x86_64", "1.0-cp311-cp311-manylinux_2_28_x86_64"),
    ("3.11", "aarch64", "1.0-cp311-cp311-manylinux2014_aarch64.manylinux_2_17_aarch64"),
    ("3.13", "x86_64", "1.0-cp311-abi3-manylinux_2_34_x86_64"),
    ("3.13", "aarch64", "1.0-py2.py3-none-any"),
])
def test_only_the_wheel_that_fits_the_host_best_is_packed(tmp_path: pathlib.Path, monkeypatch: pytest.MonkeyPatch, wheels: str,
                                                          series: str, architecture: str, wanted: str) -> None:
    source(tmp_path, monkeypatch, "A = 1\n")
    for name in ("1.0-cp311-cp311-manylinux_2_28_x86_64", "1.0-cp311-cp311-manylinux2014_aarch64.manylinux_2_17_aarch64", "1.0-py2.py3-none-any",
                 "1.0-cp311-abi3-manylinux_2_34_x86_64", "1.0-cp313-cp313-manylinux_2_39_x86_64", "1.0-cp313-cp313t-manylinux_2_28_x86_64",
                 "1.0-cp313-cp313-musllinux_1_2_aarch64", "2.0-cp313-cp313-manylinux_2_28_aarch64", "unfinished"):
        with zipfile.ZipFile(f"{wheels}/my_lib-{name}.whl", "w") as wheel:
            wheel.writestr(f"{name}.txt", "")
    _key, path = archives.program(archives.Python("/usr/bin/python3", series, architecture), ["My-Lib==1.0"], tmp_path / "cache", wheels)
    with tarfile.open(path) as tar:
        assert [name.rpartition("/")[2] for name in tar.getnames() if name.endswith((".txt", "tool.py"))] == [f"{wanted}.txt"]


def test_only_a_download_needs_pip(tmp_path: pathlib.Path, monkeypatch: pytest.MonkeyPatch, wheels: str) -> None:
    source(tmp_path, monkeypatch, "A = 1\n")
    with pytest.raises(AnsibleError, match="needs pip"):
        archives.program(HOST, ["tool==1.0"], tmp_path / "cache")
    archives.program(HOST, ["tool==1.0"], tmp_path / "cache", wheels)
    source(tmp_path, monkeypatch, "A = 2\n")
    assert archives.program(HOST, ["tool==1.0"], tmp_path / "cache")[1].exists()


def test_a_file_with_a_wrong_checksum_is_refused(tmp_path: pathlib.Path) -> None:
    (tmp_path / "a.tar").write_bytes(b"content")
    good = "sha256:ed7002b439e9ac845f22357d822bac1444730fbdb6016d3ec9432297b9ec9f73"
    for place in (str(tmp_path / "a.tar"), (tmp_path / "a.tar").as_uri()):
        assert archives.fetch(place, good, tmp_path / "cache").read_bytes() == b"content"
        with pytest.raises(AnsibleError, match="has the sha256 checksum ed70.* instead of 00"):
            archives.fetch(place, "sha256:00", tmp_path / "cache")


def test_a_download_from_the_archive_of_apache_tries_its_network_first_and_is_repeated(tmp_path: pathlib.Path, monkeypatch: pytest.MonkeyPatch) -> None:
    asked = []

    def open_url(url: str, timeout: int) -> io.BytesIO:
        asked.append(url)
        if len(asked) < 3:
            raise OSError("throttled")
        return io.BytesIO(b"content")

    monkeypatch.setattr(archives, "open_url", open_url)
    checksum = "sha256:ed7002b439e9ac845f22357d822bac1444730fbdb6016d3ec9432297b9ec9f73"
    assert archives.fetch("https://archive.apache.org/dist/a.tar", checksum, tmp_path).read_bytes() == b"content"
    assert asked == ["https://dlcdn.apache.org/a.tar", *["https://archive.apache.org/dist/a.tar"] * 2]


def test_a_download_needs_a_checksum_and_a_path_must_exist(tmp_path: pathlib.Path) -> None:
    with pytest.raises(AnsibleError, match="checksum is required"):
        archives.fetch("https://example.org/a.tar", "", tmp_path)
    with pytest.raises(AnsibleError, match="no file /nonexistent"):
        archives.fetch("/nonexistent", "", tmp_path)


# The platforms in docs/install.md. pip only looks the packages up in the index and downloads nothing.
@pytest.mark.parametrize(("series", "architecture"), [("3.10", "aarch64"), *(
    pytest.param(*each, marks=pytest.mark.extended) for each in (*((f"3.{minor}", "x86_64") for minor in range(10, 15)), ("3.13", "aarch64")))])
def test_there_are_wheels_for_every_supported_platform(tmp_path: pathlib.Path, series: str, architecture: str) -> None:
    packages = yaml.safe_load((ROOT / "roles" / "member" / "defaults" / "main.yml").read_text(encoding="utf-8"))["member_packages"]
    options = archives.pip_options(archives.Python("/usr/bin/python3", series, architecture))
    found = subprocess.run([sys.executable, "-m", "pip", "install", "--dry-run", "--target", str(tmp_path), *options, *packages],
                           capture_output=True, text=True, check=False)
    assert found.returncode == 0, found.stderr
