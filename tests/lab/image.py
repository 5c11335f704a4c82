# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Builds the base image of the hosts: Debian with Docker and the requirements from the README.

It is based on `debian:12` from a registry, or on mmdebstrap if no registry answers. Docker and .cache/lab cache it by the hash of its recipe."""

from __future__ import annotations

import os
import pathlib
import shutil
import subprocess

from .engine import ensure as ensure_engine, install
from .shell import LAB_CACHE, digest, lock, run, say, succeeds

FILES = pathlib.Path(__file__).parent / "files"
SUITE, NEWER_SUITE = "bookworm", "trixie"
# {suite: (version, packages that other suites do not have)}. The host with Debian 13 has no Java, so that the role member installs it.
SUITES = {SUITE: ("12", ("openjdk-17-jre-headless",)), NEWER_SUITE: ("13", ("docker-cli",))}
REPOSITORY = "rflab-base"
PULL_TIMEOUT = 20
PACKAGES = (
    "busybox-static", "ca-certificates", "conntrack", "curl", "dbus", "docker-compose", "docker.io", "haproxy", "iproute2", "iptables",
    "keepalived", "nftables", "openssh-client", "openssh-server", "procps", "python3", "python3-requests", "rsync", "sudo", "systemd",
    "systemd-sysv", "wireguard-go", "wireguard-tools",
)


def packages(suite: str) -> tuple[str, ...]:
    """The packages of the hosts with this suite."""
    return PACKAGES + SUITES[suite][1]


def recipe(suite: str) -> str:
    """The hash of the packages and files that go into the image."""
    return digest(suite, *packages(suite), *(path.read_bytes() for path in sorted(FILES.iterdir()) if path.is_file()))


def tag(suite: str = SUITE) -> str:
    """The name of the image."""
    return f"{REPOSITORY}:{recipe(suite)}"


def ensure(suite: str = SUITE) -> str:
    """Return the name of the image with this suite of Debian, and build it if it is missing."""
    ensure_engine()
    name = tag(suite)
    with lock(suite):
        if not succeeds("docker", "image", "inspect", name):
            _build(suite, name)
    return name


def _build(suite: str, name: str) -> None:
    base = _base(suite)
    say(f"building {name}")
    build(name, base, FILES)


def build(name: str, base: str, folder: pathlib.Path) -> None:
    """Build an image from the Dockerfile in a folder, on an image that it calls BASE."""
    # Use the classic builder, because BuildKit needs a client plugin.
    run("docker", "build", "-q", "-t", name, "--build-arg", f"BASE={base}", str(folder), env=dict(os.environ, DOCKER_BUILDKIT="0"))


def from_packages(name: str, folder: pathlib.Path, names: tuple[str, ...], unwanted: tuple[str, ...]) -> str:
    """Like ``build``, on a Debian with these packages and without the paths ``unwanted``. Returns the name."""
    ensure()
    key = digest(SUITE, *names, *unwanted)
    base, rootfs = f"{name.partition(':')[0]}:{key}", LAB_CACHE / f"{folder.name}-{key}.tar"
    with lock(folder.name):
        if not succeeds("docker", "image", "inspect", base):
            if not rootfs.exists():
                debootstrap(SUITE, names, rootfs, *unwanted)
            run("docker", "import", str(rootfs), base)
        build(name, base, folder)
    return name


def _base(suite: str) -> str:
    """Return the name of an image with Debian and the packages, and build it if it is missing."""
    version, names = SUITES[suite][0], packages(suite)
    name = f"{REPOSITORY}-packages:{digest(suite, *names)}"
    if succeeds("docker", "image", "inspect", name):
        return name
    rootfs = LAB_CACHE / f"rootfs-{digest(suite, *names)}.tar"
    if not rootfs.exists() and _pull(version):
        say(f"installing the packages on debian:{version}")
        recipe_text = (f"FROM debian:{version}\nRUN apt-get update -q && DEBIAN_FRONTEND=noninteractive apt-get install -q -y --no-install-recommends "
                       + " ".join(names) + " && rm -rf /var/lib/apt/lists/*\n")
        run("docker", "build", "-q", "-t", name, "-", text=recipe_text, env=dict(os.environ, DOCKER_BUILDKIT="0"))
        return name
    if not rootfs.exists():
        debootstrap(suite, names, rootfs)
    run("docker", "import", str(rootfs), name)
    return name


def _pull(version: str) -> bool:
    """Pull the image debian and return whether that worked within PULL_TIMEOUT seconds."""
    try:
        return subprocess.run(["docker", "pull", "-q", f"debian:{version}"], stdin=subprocess.DEVNULL, capture_output=True, check=False,
                              timeout=PULL_TIMEOUT).returncode == 0
    except subprocess.TimeoutExpired:
        return False


def debootstrap(suite: str, names: tuple[str, ...], rootfs: pathlib.Path, *unwanted: str) -> None:
    """Build a root file system with these packages, and store it as a tar file without the paths ``unwanted``."""
    if not shutil.which("mmdebstrap"):
        install("mmdebstrap")
    say(f"mmdebstrap {suite} with {len(names)} packages (about a minute)")
    tree = rootfs.with_suffix("")
    LAB_CACHE.mkdir(parents=True, exist_ok=True)
    shutil.rmtree(tree, ignore_errors=True)
    # It mounts /dev and /sys into the tree. In a namespace of its own, no mount outlives an interruption.
    run("unshare", "--mount", "mmdebstrap", "--mode=root", "--variant=minbase", "--dpkgopt=force-unsafe-io", f"--include={','.join(names)}", suite, str(tree))
    partial = rootfs.with_suffix(".partial")
    run("tar", "-C", str(tree), "--exclude=./var/cache/apt/archives/*.deb", "--exclude=./var/lib/apt/lists/*",
        *(f"--exclude=./{path}" for path in unwanted), "-cf", str(partial), ".")
    partial.rename(rootfs)
    shutil.rmtree(tree)
