# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs ansible-test sanity on a copy of the collection, because ansible-test refuses a path with a symbolic link."""

from __future__ import annotations

import os
import re
import shutil
import subprocess
import sys
import sysconfig
from pathlib import Path

from gates import counting
from gates.part import CACHE, ROOT, IDLE_MINUTES, Log, Outcome

STAGE = CACHE / "stage" / "ansible_collections" / "ringfleet" / "core"
HOME = CACHE / "ansible-test-home"
# The version of pip that ansible-test of the pinned ansible-core installs in its environments.
PIP = "25.2"
DILL = "0.4.1"
# If fewer tests run, ansible-test did not recognise the copy as a collection.
AT_LEAST = 20

_GET_PIP = '''\
"""Replaces get-pip.py, which ansible-test would download from a host that may be unreachable."""
import runpy
import sys

sys.path.insert(0, {wheel!r})
sys.argv = ["pip", "install"] + [a for a in sys.argv[1:] if a not in ("--no-setuptools", "--no-wheel")]
runpy.run_module("pip", run_name="__main__")
'''


def stage(log: Log) -> None:
    """Copy all files except those that git ignores to the stage. Raises CalledProcessError."""
    STAGE.mkdir(parents=True, exist_ok=True)
    listed = subprocess.run(["git", "ls-files", "-coz", "--exclude-standard"], cwd=ROOT, check=True, capture_output=True).stdout
    # git still lists a file whose deletion is not committed.
    names = b"\0".join(name for name in listed.split(b"\0") if name and os.path.lexists(ROOT / os.fsdecode(name)))
    for old in STAGE.iterdir():
        if old.name != ".git":
            shutil.rmtree(old) if old.is_dir() and not old.is_symlink() else old.unlink()
    subprocess.run(["rsync", "-a", "--from0", "--files-from=-", "./", f"{STAGE}/"], cwd=ROOT, input=names, check=True)
    # The stage is in an ignored folder. Without its own repository, ansible-test would skip all targets and exit with 0.
    subprocess.run(["git", "init", "-q"], cwd=STAGE, check=True)
    log.write(f"staged {names.count(bytes(1)) + 1} files in {STAGE}\n")


def substitute_pip() -> None:
    """Put pip and a script that runs it into ansible-test's cache, so that it downloads nothing. Raises CalledProcessError."""
    folder = HOME / ".ansible" / "test" / "cache"
    script = folder / f"get_pip_{PIP.replace('.', '_')}.py"
    if script.exists():
        return
    folder.mkdir(parents=True, exist_ok=True)
    subprocess.run(
        [sys.executable, "-m", "pip", "download", "-q", "--disable-pip-version-check", "--no-deps", "-d", str(folder), f"pip=={PIP}"], check=True
    )
    (wheel,) = folder.glob(f"pip-{PIP}-*.whl")
    script.write_text(_GET_PIP.format(wheel=str(wheel)), encoding="utf-8")


def take_dill_from_the_index() -> None:
    """ansible-test would download a commit of it from GitHub, which may be unreachable. Only Python 3.15 needs that commit."""
    path = Path(sysconfig.get_path("purelib"), "ansible_test", "_data", "requirements", "sanity.pylint.txt")
    path.write_text(re.sub(r"(?m)^dill @ .*", f"dill=={DILL}", path.read_text(encoding="utf-8")), encoding="utf-8")


def user_pip_settings() -> None:
    """Write the current pip settings (index, certificate) to the stage's home, because ansible-test does not pass PIP_* variables on."""
    listed = subprocess.run([sys.executable, "-m", "pip", "config", "list"], check=True, capture_output=True, text=True).stdout
    config = HOME / ".config" / "pip" / "pip.conf"
    config.parent.mkdir(parents=True, exist_ok=True)
    config.touch(mode=0o600)
    config.write_text(counting.pip_conf(listed), encoding="utf-8")


def environment() -> dict[str, str]:
    """The environment of ansible-test. The real Python goes before a version manager's shims, which fail for inactive versions."""
    real = Path(sys.base_prefix) / "bin"
    return {"HOME": str(HOME), "PATH": f"{CACHE / 'venv' / 'bin'}:{real}:{os.environ['PATH']}", "PYTHONPATH": ""}


def run(log: Log) -> Outcome:
    """Run all sanity tests. Fails if there is an ignore file, if too few tests ran, or if a target was skipped."""
    ignored = sorted(path.name for path in (ROOT / "tests" / "sanity").glob("ignore*"))
    if ignored:
        return Outcome(0, len(ignored), f"ignore files are not allowed: {', '.join(ignored)}")
    stage(log)
    substitute_pip()
    take_dill_from_the_index()
    user_pip_settings()
    python = f"{sys.version_info.major}.{sys.version_info.minor}"
    code = log.run(["ansible-test", "sanity", "--local", "--color", "no", "--python", python], env=environment(), cwd=STAGE, minutes=IDLE_MINUTES)
    ran, skips = counting.sanity_tests(log.read()), counting.sanity_skips(log.read())
    if code:
        failed = max(counting.sanity_failures(log.read()), 1)
        return Outcome(max(len(ran) - failed, 0), failed, f"exit code {code}")
    if len(ran) < AT_LEAST or skips:
        return Outcome(0, 1, f"only {len(ran)} tests ran; {'; '.join(skips[:3])}")
    return Outcome(len(ran), 0)
