# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Commands, waiting and messages for all parts of the lab."""

from __future__ import annotations

import contextlib
import fcntl
import hashlib
import pathlib
import re
import subprocess
import time
import typing

ROOT = pathlib.Path(__file__).resolve().parents[2]
CACHE = ROOT / ".cache"
LAB_CACHE = CACHE / "lab"
_EXEC_ON_HOST = re.compile(r"docker exec (-i )?\S+ docker exec ")
# The words of dockerd, and those of containerd and runc if the pause has just begun.
PAUSED = re.compile(r"unpause the container before exec|cannot exec in a paused ")
# Longer than the default of standby_pause_s.
_PAUSE_S = 40.0


class LabError(Exception):
    """The lab cannot continue. The text says why and what to do."""


def completed(argv: typing.Sequence[str], **options: typing.Any) -> subprocess.CompletedProcess[str]:
    """Run a command and capture its output. A "docker exec" on a host waits for a paused container.

    Ringfleet pauses containers for copies of their data at any time. Docker then refuses the command before it begins, so it can be repeated.
    """
    deadline = time.monotonic() + _PAUSE_S
    while True:
        done = subprocess.run(argv, capture_output=True, text=True, check=False, **options)
        is_paused = done.returncode and _EXEC_ON_HOST.match(" ".join(map(str, argv))) and PAUSED.search(done.stdout + done.stderr)
        if not is_paused or time.monotonic() > deadline:
            return done
        time.sleep(0.2)


def run(*argv: str, stdin: typing.IO | None = None, text: str | None = None, env: dict[str, str] | None = None,
        cwd: pathlib.Path | None = None) -> str:
    """Run a command and return its standard output. Raises LabError with its error output if it fails."""
    done = completed(argv, stdin=stdin, input=text, env=env, cwd=cwd)
    if done.returncode:
        tail = (done.stderr.strip() or done.stdout.strip())[-2000:]
        raise LabError(f"{' '.join(argv)[:300]} failed with {done.returncode}: {tail}")
    return done.stdout


def succeeds(*argv: str) -> bool:
    """Whether a command exits with 0."""
    return completed(argv, stdin=subprocess.DEVNULL, errors="replace").returncode == 0


def wait_for(what: str, question: typing.Callable[[], bool], timeout: float, step: float = 0.1) -> None:
    """Wait until the question returns true. Raises LabError after ``timeout`` seconds."""
    deadline = time.monotonic() + timeout
    while not question():
        if time.monotonic() > deadline:
            raise LabError(f"waited {timeout:.0f} s for {what}")
        time.sleep(step)


@contextlib.contextmanager
def lock(name: str) -> typing.Iterator[None]:
    """Let only one process or thread at a time run the body. Not reentrant."""
    LAB_CACHE.mkdir(parents=True, exist_ok=True)
    with (LAB_CACHE / f"{name}.lock").open("w") as stream:
        fcntl.flock(stream, fcntl.LOCK_EX)
        yield


def digest(*parts: str | bytes) -> str:
    """The first 12 hex digits of the SHA-256 of all parts, used as a cache key."""
    total = hashlib.sha256()
    for part in parts:
        data = part.encode() if isinstance(part, str) else part
        total.update(len(data).to_bytes(8, "big") + data)
    return total.hexdigest()[:12]


def say(message: str) -> None:
    """Print one line of progress."""
    print(f"lab: {message}", flush=True)
