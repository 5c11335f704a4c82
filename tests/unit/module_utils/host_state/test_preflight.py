# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The checks of a host before it joins: each problem has its remedy, and all problems are reported at once."""

from __future__ import annotations

import pathlib
import socket

import pytest
import yaml

from ansible_collections.ringfleet.core.plugins.module_utils.host_state import preflight, sshd
from ansible_collections.ringfleet.core.plugins.module_utils.version import PROTOCOL

WANTED = {
    "node": {}, "protocol": None,
    "systems": {"debian": ["12", "13"]}, "memory_mb": 3072, "disk_mb": 4096, "ring": "ringfleet", "address": "10.0.0.1", "more_addresses": [], "virtual_ip": "",
    "peers": {"h2": "10.0.0.2", "h3": "10.0.0.3"}, "reachable": ["h2"], "peer_ports": [7000, 9042], "own_ports": [7000, 9042],
    "authority": "CERT", "datacenter": "dc1", "rack": "rack1", "tokens": 16,
    "tunnel_port": 9045, "tunnel_encryption_port": 9046, "tunnel_range": "198.18.0.0/15", "witness": False,
}
SUITABLE = {
    "system": ("debian", "12"), "architecture": "x86_64", "python": {"executable": "/usr/bin/python3.11", "series": "3.11"},
    "systemd": (252,), "docker_api": (1, 41), "docker_command": True, "place": {"datacenter": None, "rack": None, "tokens": None}, "version": None,
    "missing_programs": [], "memory_mb": 4096, "disk_mb": 9000, "addresses": ["127.0.0.1", "10.0.0.1"], "has_data": False, "ring": None,
    "routes": ["128.0.0.0/1", "10.0.0.0/24", "198.20.0.1"],
    "ports_in_use": [], "tunnel_port_in_use": False, "tunnel_encryption_port_in_use": False, "unreachable": [],
    "joined": False, "protocol": PROTOCOL, "authority": "", "ssh_rules": [], "applications": "",
    "ssh_silent_at": 0, "ssh_ports": ["22"], "ssh_lacks_include": False, "limits_memory": True, "python_lacks": [], "lacks_wireguard": False,
}
JOINED = {"joined": True, "authority": "CERT"}


def test_a_suitable_host_has_no_problems() -> None:
    assert preflight.problems(SUITABLE, WANTED) == []
    rules = [("allowusers", "ada"), ("allowusers", "ringfleet@10.*"), ("denyusers", "eve")]
    assert preflight.problems({**SUITABLE, "ssh_rules": rules}, WANTED) == []


@pytest.mark.parametrize(("found", "text"), [
    ({"system": ("rocky", "9.6"), "java": None}, "there is no Java, and the playbook installs it only on supported systems"),
    ({"architecture": "riscv64"}, "architecture riscv64"),
    ({"python": {"series": "3.9"}}, "Python 3.9 is not supported. Set ansible_python_interpreter to a Python from 3.10 to 3.14"),
    ({"systemd": None}, "does not run systemd"),
    ({"systemd": (246,)}, "systemd 246 is too old"),
    ({"docker_api": None}, "the Docker engine does not answer"),
    ({"docker_api": None, "docker_command": False}, "there is no command docker. Install docker.io"),
    ({"docker_api": (1, 40)}, "its API has version 1.40, 1.41 is required"),
    ({"missing_programs": ["ssh", "tar"]}, "programs are missing: ssh, tar"),
    ({"ssh_rules": [("allowusers", "ada"), ("allowusers", "bob")]}, "sshd does not let the user ringfleet log in"),
    ({"ssh_rules": [("allowgroups", "admins")]}, "Add it to AllowGroups in /etc/ssh/sshd_config"),
    ({"ssh_rules": [("denyusers", "ring*")]}, "Exclude it from DenyUsers"),
    ({"ssh_silent_at": 22, "ssh_ports": ["2222"]}, "Set ringfleet_ssh_port to 2222"),
    ({"ssh_silent_at": 22}, "no SSH server answers at port 22"),
    ({"ssh_lacks_include": True}, 'Add the line "Include /etc/ssh/sshd_config.d/ringfleet.conf"'),
    ({"memory_mb": 1000}, "1000 MiB of memory, but needs 3072 MiB"),
    ({"disk_mb": 10}, "only 10 MiB of disk space"),
    ({"addresses": ["10.9.9.9"]}, "10.0.0.1 is not an address of this host, which has 10.9.9.9"),
    ({"has_data": True, "ring": "other"}, "belongs to the ring 'other', not to 'ringfleet'"),
    ({"joined": True, "authority": "OTHER"}, "joined with another ringfleet_secret"),
    ({**JOINED, "place": {"datacenter": "dc1", "rack": "r7", "tokens": "16"}},
     "its ring node has the rack r7 and would not start with rack1. Keep r7 (ringfleet_rack)"),
    ({**JOINED, "place": {"datacenter": "dc1", "rack": "rack1", "tokens": "8"}}, "Keep 8 (member_tokens)"),
    ({**JOINED, "version": (99, 10, 0)}, "it runs ringfleet.core 99.10.0, which is newer than this collection"),
    ({"ports_in_use": [9042]}, "another program uses port 9042 of 10.0.0.1"),
    ({"missing_programs": ["wg"]}, "and wireguard-tools for the encryption of the tunnel"),
    ({"routes": ["198.19.7.0/24"]}, "a route to 198.19.7.0/24, which overlaps the range 198.18.0.0/15"),
    ({"routes": ["198.0.0.0/8"]}, "ringfleet_tunnel_range"),
    ({"tunnel_encryption_port_in_use": True}, "another program uses port 9046/udp"),
    ({"tunnel_port_in_use": True}, "another program uses port 9045/udp. Choose another one for the tunnel (ringfleet_tunnel_port)"),
    ({"unreachable": [["h2", 7000, "timed out"]]}, "port 7000/tcp of h2 (10.0.0.2) cannot be reached from here: timed out"),
])
def test_each_problem_is_reported(found: dict, text: str) -> None:
    (problem,) = preflight.problems({**SUITABLE, **found}, WANTED)
    assert text in problem


def test_an_ipv6_address_for_published_ports_must_exist_and_needs_forwarding() -> None:
    (missing,) = preflight.problems({**SUITABLE, "forwards_ipv6": True}, {**WANTED, "more_addresses": ["fd00::1"]})
    assert "fd00::1 is not an address of this host, which has 127.0.0.1, 10.0.0.1. Correct ringfleet_more_addresses" in missing
    (alone,) = preflight.problems({**SUITABLE, "addresses": ["10.0.0.1", "fd00::1"], "forwards_ipv6": False}, {**WANTED, "more_addresses": ["fd00::1"]})
    assert "Set net.ipv6.conf.all.forwarding=1" in alone


# MemTotal of a virtual machine with 2 GiB, of one with 2 GB and a crash kernel of 320 MiB, and of one with 1.5 GiB.
@pytest.mark.parametrize(("memory_mb", "accepted"), [(1977, True), (1520, True), (1460, False)])
def test_a_server_that_is_sold_with_2_gb_is_accepted(memory_mb: int, accepted: bool) -> None:
    defaults = yaml.safe_load((pathlib.Path(__file__).resolve().parents[4] / "roles" / "member" / "defaults" / "main.yml").read_text(encoding="utf-8"))
    assert (preflight.problems({**SUITABLE, "memory_mb": memory_mb}, {**WANTED, "memory_mb": defaults["member_min_memory_mb"]}) == []) == accepted


def test_all_problems_are_reported_at_once() -> None:
    assert len(preflight.problems({**SUITABLE, "systemd": None, "docker_api": None, "memory_mb": 1, "addresses": []}, WANTED)) == 4


def test_a_member_may_be_down_but_not_reachable_on_only_some_ports() -> None:
    down = {**SUITABLE, "unreachable": [["h3", 7000, "timed out"], ["h3", 9042, "timed out"]]}
    assert preflight.problems(down, WANTED) == []
    half = {**SUITABLE, "unreachable": [["h3", 7000, "timed out"]]}
    assert "port 7000/tcp of h3" in preflight.problems(half, WANTED)[0]


def test_a_port_that_refuses_connections_is_reachable_and_a_listening_port_is_in_use(tmp_path: pathlib.Path) -> None:
    with socket.create_server(("127.0.0.1", 0)) as server:
        port = server.getsockname()[1]
        wanted = {**WANTED, "address": "127.0.0.1", "own_ports": [port], "peers": {"h2": "127.0.0.1"}, "peer_ports": [port]}
        facts = preflight.gather(wanted, str(tmp_path))
        assert (facts["ports_in_use"], facts["unreachable"]) == ([port], [])
    facts = preflight.gather(wanted, str(tmp_path))
    assert (facts["ports_in_use"], facts["unreachable"]) == ([], [])


def test_the_facts_are_read_from_the_files_of_the_host(tmp_path: pathlib.Path) -> None:
    for name, text in {
        "etc/os-release": 'ID=debian\nVERSION_ID="12"\n',
        "etc/ringfleet/node/cassandra-rackdc.properties": "# dc=dc0\ndc=dc1\nrack=r2\n",
        "var/lib/ringfleet/node/data/system/local-1/x": "",
        "opt/ringfleet/venv/lib/python3.11/site-packages/ringfleet/version.py": "VERSION = '1.2.30'\n",
    }.items():
        (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / name).write_text(text, encoding="utf-8")
    node = {"ring": "other", "tokens": "16", "seeds": ["10.0.0.1", "10.0.0.2"]}
    facts = preflight.gather({**WANTED, "own_ports": [], "peers": {}, "node": node}, str(tmp_path))
    assert facts["protocol"] == 0
    assert (facts["ring"], facts["seeds"], facts["has_data"], facts["joined"]) == ("other", ["10.0.0.1", "10.0.0.2"], True, False)
    assert (facts["place"], facts["version"], facts["system"]) == ({"datacenter": "dc1", "rack": "r2", "tokens": "16"}, (1, 2, 30), ("debian", "12"))


@pytest.mark.parametrize(("config", "lacks"), [
    ("Include /etc/ssh/sshd_config.d/*.conf\r\n", False), ('\tinclude = other.conf "sshd_config.d/ringfleet.conf"\n', False),
    ("#Include /etc/ssh/sshd_config.d/*.conf\n", True), ("Include /etc/ssh/local.d/*.conf\n", True), ("", True)])
def test_the_configuration_of_sshd_must_include_the_file_of_the_fleet(tmp_path: pathlib.Path, config: str, lacks: bool) -> None:
    (tmp_path / "etc/ssh").mkdir(parents=True)
    (tmp_path / "etc/ssh/sshd_config").write_text(config, encoding="utf-8")
    assert sshd.gather("127.0.0.1", 1, {"h2": "10.0.0.2"}, str(tmp_path), lambda *_argv: None)["ssh_lacks_include"] is lacks
    assert sshd.gather("127.0.0.1", 1, {}, str(tmp_path), lambda *_argv: None)["ssh_lacks_include"] is False


def test_the_rules_of_sshd_are_read_for_each_peer_and_in_any_case(tmp_path: pathlib.Path) -> None:
    def output(*argv: str) -> str:
        return "Port 22\nAllowUsers ada" + ("" if "addr=10.0.0.3," in argv[-1] else "\nAllowUsers ringfleet")

    (problem,) = sshd.problems(sshd.gather("10.0.0.1", 0, WANTED["peers"], str(tmp_path), output))
    assert "Add it to AllowUsers" in problem


@pytest.mark.parametrize(("controllers", "count"), [("cpuset cpu io pids\n", 1), ("cpu memory pids\n", 0), (None, 0)])
def test_a_kernel_without_the_memory_controller_gets_a_warning(tmp_path: pathlib.Path, controllers: str | None, count: int) -> None:
    (tmp_path / "sys/fs/cgroup").mkdir(parents=True)
    if controllers:
        (tmp_path / "sys/fs/cgroup/cgroup.controllers").write_text(controllers, encoding="utf-8")
    facts = preflight.gather({**WANTED, "own_ports": [], "peers": {}}, str(tmp_path))
    facts["system"] = ("debian", "12")
    assert ["cgroup_enable=memory" in each for each in preflight.warnings(facts, WANTED)] == [True] * count


def test_another_system_with_java_gets_a_warning_and_a_path_that_survives_updates(tmp_path: pathlib.Path) -> None:
    home = tmp_path / "usr/lib/jvm/java-17-openjdk-17.0.19.0.10-2.el9.x86_64"
    (home / "bin").mkdir(parents=True)
    (home / "bin/java").touch()
    (home / "release").write_text('JAVA_VERSION="17.0.19"', encoding="utf-8")
    (home.parent / "jre-17").symlink_to(home)
    facts = dict(preflight.gather({**WANTED, "own_ports": [], "peers": {}}, str(tmp_path)), system=("rocky", "9.6"))
    assert facts["java"]["path"] == str(home.parent / "jre-17/bin/java")
    assert not any("rocky" in each or "Java" in each for each in preflight.problems(facts, WANTED))
    assert "rocky 9.6 is not among those that are supported" in next(preflight.warnings(facts, WANTED))


def test_a_supported_java_is_found_beside_the_default_one(tmp_path: pathlib.Path) -> None:
    for version in (8, 21, 17, 25):
        home = tmp_path / "usr" / "lib" / "jvm" / f"java-{version}"
        (home / "bin").mkdir(parents=True)
        (home / "bin" / "java").touch()
        (home / "release").write_text(f'IMPLEMENTOR="Debian"\nJAVA_VERSION="{version}.0.1"\n', encoding="utf-8")
    facts = preflight.gather({**WANTED, "own_ports": [], "peers": {}}, str(tmp_path))
    assert facts["java"] == {"path": str(tmp_path / "usr/lib/jvm/java-17/bin/java"), "version": 17}


def test_a_witness_needs_no_docker_but_a_member_with_applications_cannot_become_one() -> None:
    wanted, facts = {**WANTED, "witness": True}, {**SUITABLE, **JOINED, "docker_api": None, "docker_command": False}
    assert preflight.problems(facts, wanted) == []
    (problem,) = preflight.problems({**facts, "applications": "this host has shop-web-1"}, wanted)
    assert problem.startswith("a witness runs no applications, but this host has shop-web-1. Drain the host first")


def test_the_place_and_version_of_a_host_do_not_matter_before_it_joined() -> None:
    other = {"datacenter": "dc9", "rack": "r7", "tokens": "1"}
    assert preflight.problems({**SUITABLE, "place": other, "version": (99, 0, 0)}, WANTED) == []


@pytest.mark.parametrize("function", ["os.pidfd_open", "os.memfd_create", "signal.pidfd_send_signal"])
def test_a_python_that_would_disable_the_guard_is_refused(tmp_path: pathlib.Path, monkeypatch: pytest.MonkeyPatch, function: str) -> None:
    monkeypatch.delattr(function)
    facts = preflight.gather({**WANTED, "address": "127.0.0.1", "peers": {}, "own_ports": []}, str(tmp_path))
    (problem,) = preflight.problems({**SUITABLE, "python_lacks": facts["python_lacks"]}, WANTED)
    assert f"this build of Python lacks {function}," in problem


@pytest.mark.parametrize(("programs", "has_tun", "port", "is_refused"), [
    ({"unshare": "false"}, True, 9046, True), ({"unshare": "false"}, True, 0, False), ({"unshare": "true"}, False, 9046, False),
    ({"unshare": "false", "wireguard-go": "true"}, True, 9046, False), ({"unshare": "false", "wireguard-go": "true"}, False, 9046, True)])
def test_a_host_that_cannot_encrypt_is_refused_unless_encryption_is_off(
        tmp_path: pathlib.Path, monkeypatch: pytest.MonkeyPatch, programs: dict, has_tun: bool, port: int, is_refused: bool) -> None:
    for name, program in programs.items():
        (tmp_path / name).symlink_to(f"/bin/{program}")
    (tmp_path / "dev/net" / ("tun" if has_tun else "other")).mkdir(parents=True)
    monkeypatch.setenv("PATH", str(tmp_path))
    facts = preflight.gather({**WANTED, "address": "127.0.0.1", "peers": {}, "own_ports": [], "tunnel_encryption_port": port}, str(tmp_path))
    found = preflight.problems({**SUITABLE, "lacks_wireguard": facts["lacks_wireguard"]}, WANTED)
    assert ["wireguard-go" in each and "ringfleet_tunnel_encryption_port" in each for each in found] == [True] * is_refused


ADDRESSES = """2: eth0    inet 203.0.113.5/24 brd 203.0.113.255 scope global eth0
2: eth0    inet6 2001:db8::5/64 scope global
3: eth1    inet 10.0.0.1/24 scope global eth1
3: eth1    inet 203.0.113.7/32 scope global eth1
4: eth2    inet 10.0.0.2/24 scope global eth2
"""


@pytest.mark.parametrize(("virtual_ip", "interface"), [
    ("203.0.113.7", "eth0"), ("203.0.113.7/24", "eth0"), ("2001:db8::7", "eth0"), ("10.0.0.7", "eth1"), ("198.51.100.7", ""), ("", "")])
def test_the_virtual_address_belongs_on_the_interface_of_its_subnet(virtual_ip: str, interface: str) -> None:
    assert preflight.interface_for(virtual_ip, "10.0.0.1", ADDRESSES) == interface


@pytest.mark.parametrize(("answered", "installed", "membership", "remedy"), [
    (PROTOCOL, 0, "usual", ""), (None, PROTOCOL, "usual", ""), (0, PROTOCOL, "upgrading", ""),
    (0, PROTOCOL, "usual", "upgrade first"), (None, 0, "usual", "upgrade first"), (PROTOCOL + 1, PROTOCOL, "usual", "that the fleet runs")])
def test_only_an_upgrade_changes_the_protocol(answered: int | None, installed: int, membership: str, remedy: str) -> None:
    facts = {**SUITABLE, "joined": True, "protocol": installed}
    found = [each for each in preflight.problems(facts, {**WANTED, "protocol": answered, "membership": membership}) if "work together" in each]
    assert [each.endswith(remedy) for each in found] == [True] * bool(remedy)
