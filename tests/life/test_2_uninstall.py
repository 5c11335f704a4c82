# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A fleet is uninstalled with all its data while a container keeps running. A new fleet on one of the hosts adopts the container."""
from __future__ import annotations

from concurrent.futures import ThreadPoolExecutor

from integration.fleet import IMAGE
from lab import hosts, inventory

FOLDERS = ('/var/lib/ringfleet', '/etc/ringfleet', '/opt/ringfleet')
# A folder on a disk of its own stays, empty.
LEFT = 'for each; do mountpoint -q $each && ls -A $each || ls -d $each; done 2>/dev/null; ls /etc/systemd/system | grep ringfleet'


def test_a_container_keeps_running_while_its_fleet_is_uninstalled_and_replaced(fleet, name):
    for host in fleet.hosts[:2]:
        host.docker('network', 'create', name)
    fleet[1].run(name, '--restart', 'always', '--network', name)
    fleet[2].docker('run', '-d', '--name', '%s-guest' % name, '--label', 'rflab=it', '--network', name, IMAGE)
    fleet.wait_for_adoption(name)
    fleet.until(lambda: fleet[2].inspect('ringfleet.%s.%s' % (name, name)), 'the ambassador')
    before = fleet[1].inspect(name)
    code, output = fleet.playbook('uninstall')
    assert (code != 0, 'ringfleet_uninstall_confirm=ringfleet' in output) == (True, True)
    assert fleet.row(name)['owner'] == fleet[1].name
    # Like the session that a host leaves behind when it loses its power.
    fleet[2].sh('sh', '-c', 'ssh -fN -i /etc/ringfleet/ssh/id_ed25519 -o StrictHostKeyChecking=no ringfleet@%s </dev/null >/dev/null 2>&1' % hosts.address(1))
    confirmed = ('-e', 'ringfleet_uninstall_confirm=ringfleet', '-e', 'ringfleet_purge=true')
    code, output = fleet.playbook('uninstall', *confirmed)
    assert code == 0, output
    for host in fleet.hosts:
        assert host.sh('sh', '-c', LEFT, '-', *FOLDERS, check=False) == ''
        assert 'ringfleet' not in host.sh('systemctl', 'list-units', '--all', '--no-legend', 'ringfleet-*')
        assert 'ringfleet' not in host.sh('getent', 'passwd')
        assert 'ringfleet' not in host.docker('ps', '-a', '--format', '{{.Names}}') + host.docker('images', '--format', '{{.Repository}}')
        assert 'lookup 725' not in host.sh('sh', '-c', 'ip rule; ip -6 rule')
        assert host.sh('cat', '/proc/sys/net/ipv4/conf/all/route_localnet').strip() == '0'
        assert 'ringfleet' not in host.sh('sh', '-c', 'nft list tables; iptables-save; ip6tables-save; ip link; ip route show table all')
    after = fleet[1].inspect(name)
    assert (after['Id'], after['State']['StartedAt'], after['HostConfig']['RestartPolicy']) == (
        before['Id'], before['State']['StartedAt'], before['HostConfig']['RestartPolicy'])
    code, output = fleet.playbook('uninstall', *confirmed)
    assert code == 0, output
    assert set(fleet.changes(output).values()) == {0}

    # One host is enough for a new ring, which adopts the container. Two runs at the same time create only one ring.
    first = fleet[1].name
    inventory.write([first])
    try:
        with ThreadPoolExecutor() as pool:
            runs = list(pool.map(fleet.playbook, ['join', 'join']))
    finally:
        inventory.write([host.name for host in fleet.hosts])
    assert [code for code, _output in runs] == [0, 0], runs
    fleet.wait_for_adoption(name)
    assert (fleet.row(name)['owner'], fleet.row(name)['instance']) == (first, before['Id'])
    assert fleet[1].inspect(name)['State']['StartedAt'] == before['State']['StartedAt']
