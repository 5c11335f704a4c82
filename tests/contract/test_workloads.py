# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A Compose project is created from its stored request: the same tests run on the fake engine and on this machine's Docker engine."""
from __future__ import annotations

import copy
from types import SimpleNamespace

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.engine.create_request import name_of
from ansible_collections.ringfleet.core.plugins.module_utils.errors import NoSuchContainer, NoSuchVolume
from ansible_collections.ringfleet.core.plugins.module_utils.lib.outcome import GO, Step
from ansible_collections.ringfleet.core.plugins.module_utils.lib.workers import for_each
from ansible_collections.ringfleet.core.plugins.module_utils.names import UP
from simulator.fake_store import MemoryStore, Tables
from ansible_collections.ringfleet.core.plugins.module_utils.workloads.host_files import HostFiles
from ansible_collections.ringfleet.core.plugins.module_utils.workloads.workloads import Workloads
from simulator.wiring import ledger_of, starter_of, stops_of

NO = {'Name': 'no', 'MaximumRetryCount': 0}


@pytest.fixture
def files(tmp_path):
    return HostFiles(str(tmp_path))


@pytest.fixture
def workloads(bench, files):
    return Workloads(bench.engine, files, for_each, bench.clock, 'h1')


@pytest.fixture
def starter(bench, files, workloads):
    """Its lease ends after the first container of an exclusive workload has started."""
    store, answers = MemoryStore(Tables()), iter([True, False])
    gate = SimpleNamespace(start=lambda _name, _ident, start: start(lambda: next(answers)))
    return starter_of('h1', store, bench.engine, workloads, files, ledger_of('h1', store, files, workloads, bench.clock), stops_of(files, bench.clock), gate)


@pytest.fixture
def project(bench, workloads):
    """A project with a static address, two aliases, a container in the network of another one, and an inline secret. Returns its Workload."""
    network = '%s_default' % bench.name
    labels = {'com.docker.compose.project': bench.name, 'com.docker.compose.depends_on': ''}
    bench.engine.create_network({'Name': network, 'Driver': 'bridge', 'Options': {}, 'Labels': labels, 'Internal': False, 'Attachable': False,
                                 'EnableIPv6': False, 'IPAM': {'Driver': 'default', 'Config': [{'Subnet': '10.213.98.0/24'}]}})

    def create(service, depends_on='', mode=network, **config):
        request = bench.request(HostConfig={'NetworkMode': mode}, **config, Labels=dict(labels, **{
            'com.docker.compose.service': service, 'com.docker.compose.depends_on': depends_on, 'rflab': 'contract'}))
        endpoint = {network: {'Aliases': [service, 'the-%s' % service], 'IPAMConfig': {'IPv4Address': '10.213.98.7'}}}
        return bench.engine.create(dict(request, name='%s-%s-1' % (bench.name, service), networks=endpoint if mode == network else {}), 'm0', NO)

    web = create('web')
    bench.copy_in(web, '/www/secret')
    create('sidecar', 'web:service_started:true', 'container:%s' % web, Cmd=['/bin/sleep', '600'])
    return next(each for each in workloads.list() if each.name == bench.name)


def test_a_recreated_project_equals_the_original(bench, workloads, starter, project):
    request = workloads.request(project, workloads.inspect(project.id))
    assert [each['name'][len(bench.name):] for each in request['containers']] == ['-web-1', '-sidecar-1']
    assert starter.start_at_once(bench.name, project.id) == GO
    workloads.stop(project.id)
    workloads.remove(project.id)
    with pytest.raises(NoSuchContainer):
        workloads.find(project.id)
    assert '%s_default' % bench.name not in bench.engine.networks()
    ident = workloads.create(copy.deepcopy(request), 'm1')
    assert workloads.create(request, 'm1') == ident
    assert workloads.request(workloads.find(ident), workloads.inspect(ident)) == request
    assert starter.start_new(bench.name, ident, is_exclusive=True).step is Step.WAIT
    assert [each.state in UP for each in workloads.find(ident).containers].count(True) == 1
    assert starter.start_new(bench.name, ident) == GO
    assert [each.state in UP for each in workloads.find(ident).containers] == [True, True]


def test_a_leftover_copy_makes_room_for_a_new_one(bench, workloads, starter, project):
    request = workloads.request(project, workloads.inspect(project.id))
    workloads.rename_leftover(project.id)
    ident = workloads.create(request, 'm1')
    assert sorted(name_of(each) for each in workloads.inspect(ident)) == ['%s-sidecar-1' % bench.name, '%s-web-1' % bench.name]
    workloads.remove(project.id)
    assert starter.start_new(bench.name, ident) == GO


def test_the_volume_of_a_removed_workload_is_put_aside_and_can_be_taken_back(bench, workloads):
    volume = '%s-data' % bench.name
    ident = bench.engine.create(bench.request(HostConfig={'Binds': ['%s:/data' % volume]}), 'm0', NO)
    created = bench.engine.volume(volume)
    workloads.remove(ident)
    with pytest.raises(NoSuchVolume):
        bench.engine.volume(volume)
    (aside,) = workloads.data.aside.listed().values()
    assert (aside['name'], len(aside['paths']), aside['pending']) == (bench.name, 1, [])
    workloads.data.take_back(ident[:12], lambda _name: None)
    assert (workloads.data.aside.listed(), bench.engine.volume(volume)) == ({}, created)
    bench.engine.remove_volume(volume)
