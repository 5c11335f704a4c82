# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Each member by itself: units, files, sockets and ports."""

from __future__ import annotations

import json
import ssl
import socket

import pytest
from outside import CQL_OPTIONS, CQL_PORT, INTERNODE_PORT, JMX_PORT, send_plaintext
from testinfra.host import Host

WATCHER = "ringfleet-watcher"
NODE = "ringfleet-node"


@pytest.mark.parametrize("unit", [NODE, WATCHER, "ringfleet-away", "docker"])
def test_unit_runs_and_starts_at_boot(host: Host, unit: str) -> None:
    service = host.service(unit)
    assert service.is_running
    assert service.is_enabled


def test_no_unit_failed(host: Host) -> None:
    assert host.check_output("systemctl list-units --failed --plain --no-legend") == ""


def test_systemd_monitors_the_watcher(host: Host) -> None:
    shown = dict(line.split("=", 1) for line in host.check_output(f"systemctl show -p Type,WatchdogUSec,NRestarts,NoNewPrivileges {WATCHER}").splitlines())
    assert shown["Type"] == "notify"
    assert shown["WatchdogUSec"] not in ("0", "infinity")
    assert shown["NRestarts"] == "0"
    assert shown["NoNewPrivileges"] == "yes"


def test_the_ring_node_has_a_memory_limit(host: Host) -> None:
    assert int(host.check_output(f"systemctl show -p MemoryMax --value {NODE}")) < 4 << 30


@pytest.mark.parametrize("path, group, mode", [("/etc/ringfleet/watcher.json", "root", 0o600), ("/etc/ringfleet/secret.json", "root", 0o600),
                                               ("/run/ringfleet/watcher.sock", "docker", 0o660)])
def test_only_root_can_read_the_configuration_and_one_group_can_use_the_socket(host: Host, path: str, group: str, mode: int) -> None:
    found = host.file(path)
    assert (found.user, found.group, found.mode) == ("root", group, mode)


def test_other_users_cannot_connect_to_the_watcher(host: Host) -> None:
    connect = "import socket; s = socket.socket(socket.AF_UNIX); s.connect('/run/ringfleet/watcher.sock')"
    done = host.run(f'setpriv --reuid=65534 --regid=65534 --clear-groups /usr/bin/python3 -c "{connect}"')
    assert done.rc != 0
    assert "PermissionError" in done.stderr


def test_the_watcher_accepts_its_configuration(host: Host) -> None:
    done = host.run("/opt/ringfleet/venv/bin/python -m ringfleet.watcher.main --config /etc/ringfleet/watcher.json --check")
    assert done.rc == 0, done.stdout + done.stderr


def test_no_secret_is_in_a_process_list(host: Host) -> None:
    secret = json.loads(host.file("/etc/ringfleet/secret.json").content_string)
    listed = host.check_output("cat /proc/[0-9]*/cmdline | tr '\\0' ' '")
    assert secret["store_password"] not in listed
    assert secret["seal_key"] not in listed
    assert "planted-molecule-secret" not in listed


@pytest.mark.parametrize("port", [CQL_PORT, INTERNODE_PORT])
def test_the_ports_of_the_ring_refuse_plaintext(host: Host, addresses: dict[str, str], port: int) -> None:
    assert send_plaintext(addresses[host.backend.host], port, CQL_OPTIONS) in (b"", *_ALERTS)


# A TLS alert record (type 21) of any minor version is a refusal too.
_ALERTS = tuple(bytes([21, 3, minor, 0, 2, level, code]) for minor in range(5) for level in (1, 2) for code in range(128))


def test_the_client_port_has_a_certificate_of_the_fleet(host: Host, addresses: dict[str, str]) -> None:
    context = ssl.create_default_context(cadata=host.file("/etc/ringfleet/tls/ca.pem").content_string)
    context.check_hostname = False
    with socket.create_connection((addresses[host.backend.host], CQL_PORT), timeout=5) as plain, context.wrap_socket(plain) as tls:
        tls.sendall(CQL_OPTIONS)
        assert tls.recv(9)[4:5] == b"\x06"  # SUPPORTED


def test_metrics_are_served_only_on_loopback(host: Host, addresses: dict[str, str]) -> None:
    get = "import urllib.request; print(urllib.request.urlopen('http://127.0.0.1:9044/metrics', timeout=5).read().decode())"
    assert "ringfleet_store_up 1.0" in host.check_output(f'/usr/bin/python3 -c "{get}"').splitlines()
    with pytest.raises(OSError, match="refused"):
        send_plaintext(addresses[host.backend.host], 9044, b"x")


def test_jmx_listens_only_on_loopback(host: Host, addresses: dict[str, str]) -> None:
    with pytest.raises(OSError, match="refused"):
        send_plaintext(addresses[host.backend.host], JMX_PORT, b"x")


def test_only_root_administers_the_ring_node(host: Host) -> None:
    nodetool, nobody = "/opt/ringfleet/bin/ringfleet-nodetool", "setpriv --reuid=65534 --regid=65534 --clear-groups"
    assert "ReleaseVersion" in host.check_output(f"{nodetool} version")
    refused = host.run(f"{nobody} {nodetool} version")
    assert (refused.rc, "Use sudo" in refused.stderr) == (1, True)
    # The node itself refuses, not only the script.
    java = host.file(nodetool).content_string.partition("\nexec ")[2].partition(" -u ")[0]
    refused = host.run(f"{nobody} {java} version")
    assert (refused.rc != 0, "Credentials required" in refused.stdout + refused.stderr) == (True, True)


def test_the_password_of_jmx_is_in_no_command_line_or_log(host: Host) -> None:
    password = host.file("/etc/ringfleet/node/jmx.password").content_string.split()[1]
    assert password not in host.check_output("cat /opt/ringfleet/bin/ringfleet-nodetool /proc/[0-9]*/cmdline; journalctl -o cat")
