# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What applications take from their hosts, with real firewalls, units, users and Compose."""

from __future__ import annotations

import socket
from contextlib import ExitStack

import pytest
from lab import hosts

from integration.client import get
from integration.deployments import Deployments
from integration.fleet import IMAGE

PORT = 18159
MANAGED = {"ringfleet.managed": "true"}


@pytest.fixture
def stack():
    with ExitStack() as made:
        yield made


@pytest.fixture
def projects(fleet, stack):
    made = Deployments(fleet)
    stack.callback(made.remove)
    return made


def compose(**service):
    return {"compose.yaml": {"services": {"web": {"image": IMAGE, "labels": MANAGED, "stop_grace_period": "1s", **service}}}}


def shell(host, command):
    """Its output and its errors, also if it fails."""
    return host.sh("sh", "-c", f"exec 2>&1; {command}", check=False)


def is_open(number, port=PORT):
    with socket.socket() as conn:
        conn.settimeout(1)
        return conn.connect_ex((hosts.address(number), port)) == 0


def test_a_protected_port_stays_closed_on_all_hosts(fleet, name, projects, stack):
    rule = f"DOCKER-USER -p tcp -m conntrack --ctorigdstport {PORT} --ctdir ORIGINAL ! -s 192.0.2.0/24 -j DROP"
    for host in (fleet[1], fleet[3]):
        shell(host, f"iptables -I {rule}")
        stack.callback(shell, host, f"iptables -D {rule}")
    projects.up(fleet[1], name, compose(ports=[f"{PORT}:80"]))
    lacks = f"lacks the firewall rules that protect port {PORT}/tcp"
    fleet.until(lambda: lacks in shell(fleet[2], "ringfleet ports"), "the second host to know the port")
    assert f". {PORT} :" not in shell(fleet[2], "nft list map ip ringfleet routes")
    assert lacks in shell(fleet[1], f"ringfleet move {name} {fleet[2].name}")
    code, output = fleet.playbook("upgrade", "--check", "-e", f"ringfleet_target={fleet[1].name}")
    assert (code, output.count(f"{name}: this host will not take it or pass its port on: it {lacks}")) == (0, 1), output
    fleet.move(name, fleet[3])
    assert not any(map(is_open, (1, 2, 3)))


def test_a_unit_and_a_database_of_the_host_keep_a_project_there(fleet, name, projects, stack):
    unit, host = f"/etc/systemd/system/{name}@.service", fleet[1]
    projects.write(host, name, compose(extra_hosts=["host.docker.internal:host-gateway"], environment={"DB": "mysql://host.docker.internal/shop"}))
    host.sh("tee", unit, text="[Service]\nType=oneshot\nRemainAfterExit=yes\nWorkingDirectory=/srv/%I\nExecStart=/usr/bin/docker compose up -d\n")
    instance = f'"{name}@$(systemd-escape {name})"'
    stack.callback(shell, host, f"systemctl stop {instance}; rm {unit}; systemctl daemon-reload")
    shell(host, f"systemctl start {instance}")
    fleet.wait_for_adoption(name)
    fleet.until(lambda: all(each in shell(fleet[2], f"ringfleet why {name}") for each in (".service starts it", "host.docker.internal:3306")), "the reasons")
    assert "cannot move" in shell(fleet[2], f"ringfleet move {name}")
    code, output = fleet.playbook("check")
    assert (code, f"{name}: stays on its host: it uses host.docker.internal:3306" in output, ".service starts it" in output) == (0, True, True), output


def test_a_user_without_root_brings_a_renewed_certificate(fleet, name, projects, stack):
    first, second, third = fleet.hosts
    folder, settings = f"/etc/{name}", "/etc/ringfleet/watcher.json"
    stack.callback(fleet.each, lambda host: shell(host, f"rm -rf {folder}; userdel deployer; userdel guest"))
    renew = f"mkdir -p {folder}/live {folder}/archive; echo {{0}} > {folder}/archive/{{0}}; ln -sfn ../archive/{{0}} {folder}/live/cert"
    projects.write(first, name, {**compose(ports=[f"{PORT}:80"], volumes=[f"{folder}:/www/tls:ro"]), ".env": "PASSWORD=1"})
    shell(third, "useradd -u 2001 guest")
    shell(first, f"useradd -u 2001 -U -G docker deployer; {renew.format(1)}; cd /srv/{name}; chown -R deployer .; chmod 600 .env; docker compose up -d")
    fleet.wait_for_adoption(name)
    assert "would belong to guest" in shell(first, f"ringfleet move {name} {third.name}")
    fleet.move(name, second)
    shell(first, renew.format(2))
    fleet.until(lambda: f"ringfleet send-files {name}" in shell(third, "ringfleet status"), "the report")
    restart = f"cd /srv/{name} && runuser -u deployer -- ringfleet compose restart"
    assert "Only root may do this" in shell(first, restart)
    stack.callback(fleet.wait_until_alive)
    stack.callback(shell, first, f"mv {settings}.before {settings}; systemctl restart ringfleet-watcher")
    shell(first, f"""cp -p {settings} {settings}.before; sed -i '0,/{{/s//{{"deploy_group": "deployer",/' {settings}; systemctl restart ringfleet-watcher""")
    fleet.until(lambda: first.call("watcher.status")["registered"], "the watcher")
    output = shell(first, restart + " && echo restarted")
    assert f"Sent to {second.name}: {folder}/archive/2, {folder}/live/cert" in output and "restarted" in output, output
    assert fleet.until(lambda: get(hosts.address(2), PORT, "/tls/live/cert"), "an answer") == "2"


def test_compose_changes_no_application_after_one_with_another_image_has_arrived(fleet, name, stack):
    """The hosts have both image stores."""
    image, projects = f"{name}:latest", Deployments(fleet)
    stack.callback(fleet.each, lambda host: shell(host, f"docker rmi -f {image}"))
    stack.callback(projects.remove)
    for host in fleet.hosts:
        shell(host, f"""docker run --name {name} {IMAGE} sh -c 'echo {host.name} > /version'
                        docker commit -c 'CMD ["/bin/web"]' {name} {image}; docker rm {name}""")
        projects.up(host, f"{name}-{host.name}", compose(image=image, pull_policy="never"))
    moved = f"{name}-{fleet[1].name}"
    fleet.wait_for_adoption(moved)
    for host in (fleet[2], fleet[3]):
        fleet.move(moved, host)
        for project, version in ((moved, fleet[1].name), (f"{name}-{host.name}", host.name)):
            before = host.inspect(f"{project}-web-1")["Id"]
            host.sh("sh", "-c", f"cd /srv/{project} && docker compose up -d")
            assert (host.inspect(f"{project}-web-1")["Id"], host.run_in(before, "cat /version").strip()) == (before, version)


def test_the_port_of_a_database_is_passed_on_only_for_private_addresses(fleet, name, projects, stack):
    """The third host is the client, with an address that the lab does not count as a member's."""
    public, server = "203.0.113.9", ["/bin/busybox", "httpd", "-f", "-p", "5432", "-h", "/www"]
    shell(fleet[3], f"ip address add {public}/32 dev lo")
    stack.callback(shell, fleet[3], f"ip address del {public}/32 dev lo")
    for host in fleet.hosts[:2]:
        shell(host, f"ip route add {public} via {hosts.address(3)}")
        stack.callback(shell, host, f"ip route del {public}")

    def answers(number):
        return shell(fleet[3], f"curl -so /dev/null -m 5 --interface {public} http://{hosts.address(number)}:{PORT}/; echo $?").strip() == "0"

    projects.up(fleet[1], name, compose(ports=[f"{PORT}:5432"], entrypoint=server))
    fleet.until(lambda: is_open(2) and answers(1), "answers for a private address, and on the database's own host")
    assert not answers(2)
    projects.write(fleet[1], name, compose(ports=[f"{PORT}:5432"], entrypoint=server, labels={**MANAGED, "ringfleet.mesh.clients": "all"}))
    shell(fleet[1], f"cd /srv/{name} && docker compose up -d")
    fleet.until(lambda: answers(2), "an answer for a public address")


def test_a_rule_for_ipv6_alone_protects_a_port(fleet, name, projects, stack):
    rule = f"INPUT -p tcp --dport {PORT} ! -s 2001:db8::/32 -j DROP"
    for host in (fleet[1], fleet[3]):
        shell(host, f"ip6tables -I {rule}")
        stack.callback(shell, host, f"ip6tables -D {rule}")
    projects.up(fleet[1], name, compose(ports=[f"{PORT}:80"]))
    lacks = f"lacks the firewall rules that protect port {PORT}/tcp for IPv6"
    fleet.until(lambda: lacks in shell(fleet[2], "ringfleet ports") and is_open(3), "the other hosts to know the port")
    assert (is_open(2), lacks in shell(fleet[1], f"ringfleet move {name} {fleet[2].name}")) == (False, True)
