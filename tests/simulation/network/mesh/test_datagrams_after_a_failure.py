# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A DNS server moves while one call of nft fails, for example by its time-out of 10 s on a busy host."""

from __future__ import annotations

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.errors import NetworkError
from simulator.fake_images import image_of
from simulator.fleet import Fleet

PORTS = {'53/udp': [{'HostIp': '', 'HostPort': '53'}]}


@pytest.mark.parametrize('fails', [False, True])
def test_the_old_flows_are_forgotten(fails):
    fleet, forgotten, failed = Fleet(), [], []
    for host in fleet.hosts.values():
        host.engine.add_image(image_of('web:1'))
    fleet.run(2)
    fleet['h1'].engine.run('dns', 'web:1', {'ringfleet.managed': 'true'}, PortBindings=PORTS)
    fleet.run(30)
    netfilter = fleet['h3'].netfilter
    netfilter.forget_datagrams = forgotten.append
    load = netfilter.load

    def once(text):
        if fails and not failed and 'udp . 53 : %s' % fleet['h2'].address in text:
            failed.append(text)
            raise NetworkError('nft cannot be run: timed out')
        load(text)

    netfilter.load = once
    fleet['h3'].call('move.ask', name='dns', target='h2')
    fleet.run_until(lambda: fleet.row('dns').owner == 'h2' and not fleet.row('dns').move)
    fleet.run(60)
    assert 'udp . 53 : %s' % fleet['h2'].address in netfilter.loaded
    assert '53/udp' in forgotten
