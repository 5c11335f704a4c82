# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Small networks of this machine's kernel: each host is a network namespace, and a bridge connects them."""

from __future__ import annotations

import contextlib
import ctypes
import os
import subprocess
import sys
import typing

_NEW_NETWORK = 0x40000000


def own_prefix(name: str) -> str:
    """A prefix for namespaces that no other process uses. The name of a worker is not enough: several parts of the tests run at once."""
    return f"{name}-{os.getpid()}-"


class Network:
    """Hosts with one interface, ``eth0``, on one bridge.

    :param name: with which the names of the namespaces begin.
    :param hosts: {name: its addresses}, with the length of their network.
    """

    def __init__(self, name: str, hosts: dict[str, tuple[str, ...]]) -> None:
        self.prefix = own_prefix(name)
        self._hosts = hosts
        self._programs: list[subprocess.Popen[str]] = []
        self._names = {"bridge", *hosts}

    def __enter__(self) -> Network:
        # Namespaces left by a run that was killed.
        self._delete()
        self._add("bridge")
        self.on("bridge", "ip", "link", "add", "br0", "type", "bridge")
        self.on("bridge", "ip", "link", "set", "br0", "up")
        for host, addresses in self._hosts.items():
            self._add(host)
            self.on("bridge", "ip", "link", "add", host, "type", "veth", "peer", "name", "eth0", "netns", self.prefix + host)
            self.on("bridge", "ip", "link", "set", host, "master", "br0", "up")
            for address in addresses:
                # Without "nodad", an IPv6 address is usable only after a second.
                self.on(host, "ip", "address", "add", address, "dev", "eth0", *(["nodad"] if ":" in address else []))
            self.on(host, "ip", "link", "set", "lo", "up")
            self.on(host, "ip", "link", "set", "eth0", "up")
            self.on(host, "sysctl", "-q", "net.ipv4.ip_forward=1", "net.ipv6.conf.all.forwarding=1")
        return self

    def __exit__(self, *_error: object) -> None:
        for each in self._programs:
            each.kill()
            each.communicate()
        self._delete()

    def attach(self, host: str, bridge: str, own: tuple[str, ...], name: str, addresses: tuple[str, ...]) -> None:
        """Add a container: a network namespace that a bridge connects to its host. ``own``: the addresses of the host on that bridge."""
        self._add(name)
        self.on(host, "ip", "link", "add", bridge, "type", "bridge")
        self.on(host, "ip", "link", "add", name, "type", "veth", "peer", "name", "eth0", "netns", self.prefix + name)
        self.on(host, "ip", "link", "set", name, "master", bridge, "up")
        self.on(host, "ip", "link", "set", bridge, "up")
        for where, device, given in ((host, bridge, own), (name, "eth0", addresses)):
            self.on(where, "sysctl", "-q", f"net.ipv6.conf.{device}.disable_ipv6=0")
            self.on(where, "ip", "link", "set", device, "up")
            for address in given:
                self.on(where, "ip", "address", "add", address, "dev", device, *(["nodad"] if ":" in address else []))
        self.on(name, "ip", "link", "set", "lo", "up")
        for address in own:
            self.on(name, "ip", "route", "add", "default", "via", address.partition("/")[0])

    def on(self, host: str, *argv: str, text: str | None = None) -> str:
        """Run a command on a host and return its output."""
        return subprocess.run(["ip", "netns", "exec", self.prefix + host, *argv], check=True, text=True, capture_output=True, input=text).stdout.strip()

    def start(self, host: str, code: str, *argv: str) -> subprocess.Popen[str]:
        """Start a Python program on a host, and wait for its first line. It ends with the network."""
        made = subprocess.Popen(["ip", "netns", "exec", self.prefix + host, sys.executable, "-u", "-c", code, *argv], text=True,
                                stdin=subprocess.PIPE, stdout=subprocess.PIPE)
        self._programs.append(made)
        assert made.stdout and made.stdout.readline()
        return made

    @contextlib.contextmanager
    def inside(self, host: str) -> typing.Iterator[None]:
        """Within this context, the sockets and commands of this thread are those of a host."""
        with open("/proc/thread-self/ns/net", encoding="ascii") as before, open(f"/run/netns/{self.prefix}{host}", encoding="ascii") as there:
            _enter(there.fileno())
            try:
                yield
            finally:
                _enter(before.fileno())

    def _add(self, host: str) -> None:
        self._names.add(host)
        subprocess.run(["ip", "netns", "add", self.prefix + host], check=True)

    def _delete(self) -> None:
        for host in self._names:
            if os.path.exists(f"/run/netns/{self.prefix}{host}"):
                subprocess.run(["ip", "netns", "delete", self.prefix + host], check=True)


def _enter(namespace: int) -> None:
    libc = ctypes.CDLL(None, use_errno=True)
    if libc.setns(namespace, _NEW_NETWORK):
        raise OSError(ctypes.get_errno(), "the network namespace cannot be entered")
