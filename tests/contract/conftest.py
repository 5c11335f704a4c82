# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Fixtures with a store and a container engine: in memory always, the real ones only on the lab (marker ``lab``)."""
from __future__ import annotations

import contextlib
import io
import json
import os
import subprocess
import tarfile
import uuid
from dataclasses import replace
from time import time as wall_s

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils import settings as settings_module
from ansible_collections.ringfleet.core.plugins.module_utils.engine.docker import DockerEngine
from ansible_collections.ringfleet.core.plugins.module_utils.lib.clock import SystemClock
from ansible_collections.ringfleet.core.plugins.module_utils.model import WorkloadRow
from ansible_collections.ringfleet.core.plugins.module_utils.store.cassandra import CassandraStore
from ansible_collections.ringfleet.core.plugins.module_utils.store.connection import cluster_of
from simulator.fake_store import MemoryStore, Tables
from lab import hosts, web
from lab.shell import succeeds
from simulator.clock import VirtualClock, VirtualTime
from simulator.fake_engine import FakeEngine
from simulator.fake_images import image_of

UNIQUE = 'contract-'
ENGINES = ['fake', pytest.param('docker', marks=pytest.mark.lab), pytest.param('newest', marks=pytest.mark.lab)]
URL = 'unix:///var/run/docker.sock'
STORES = ['memory', pytest.param('cassandra', marks=pytest.mark.lab)]


@pytest.fixture(scope='session')
def ring_client(tmp_path_factory):
    """A function that connects to the lab's ring with the credentials of a watcher and a given clock."""
    folder = tmp_path_factory.mktemp('ring')
    ca_file = folder / 'ca.pem'

    if not succeeds('docker', 'exec', hosts.name(1), 'test', '-e', '/etc/ringfleet/secret.json'):
        pytest.exit('The lab has no fleet. Run: make test PARTS="lab join contract"', 1)

    def read(path):
        return subprocess.run(['docker', 'exec', hosts.name(1), 'cat', path], check=True, capture_output=True).stdout

    ca_file.write_bytes(read('/etc/ringfleet/tls/ca.pem'))
    login = json.loads(read('/etc/ringfleet/secret.json'))
    settings = settings_module.from_dict({'host': hosts.name(1), 'address': hosts.address(1),
                                          'contact_points': [hosts.address(1), hosts.address(2)],
                                          'ca_file': str(ca_file)})
    secrets = settings_module.Secrets(login['store_user'], login['store_password'], b'k' * 32)

    def client(wall=wall_s):
        store = CassandraStore(lambda: cluster_of(settings, secrets), settings.address, wall=wall)
        assert store.wait_connected(60), 'the ring of the lab cannot be reached'
        return store

    return client


@pytest.fixture(scope='session')
def ring(ring_client):
    """A client of the lab's ring, shared by all tests."""
    store = ring_client()
    yield store
    # The lab's watchers read these rows too. A row with an owner would look like a container on a host that does not exist.
    for row in store.scan(WorkloadRow):
        if row.name.startswith(UNIQUE) and row.owner:
            store.swap(row, replace(row, owner='', instance='', move='', move_to=''))
    store.close()


@pytest.fixture(params=STORES)
def store(request):
    """A Store, in memory or on the real ring."""
    return MemoryStore(Tables()) if request.param == 'memory' else request.getfixturevalue('ring')


@pytest.fixture
def an_hour_ahead(store, request):
    """Another client of the same Store, whose clock is an hour ahead."""
    if isinstance(store, MemoryStore):
        yield store
        return
    client = request.getfixturevalue('ring_client')(lambda: wall_s() + 3600)
    yield client
    client.close()


@contextlib.contextmanager
def _fake_repair(store):
    """A fake repair that lasts for two calls."""
    store.work = ('a repair',)
    calls = iter((True, True))
    yield lambda: next(calls, False)
    store.work = ()


@contextlib.contextmanager
def _real_repair(_store):
    """A real repair of a small keyspace on the ring node that the store is connected to."""
    with subprocess.Popen(['docker', 'exec', hosts.name(1), '/opt/ringfleet/bin/ringfleet-nodetool', 'repair', '-full', 'system_auth'],
                          stdout=subprocess.DEVNULL) as process:
        yield lambda: process.poll() is None
    assert process.returncode == 0


@pytest.fixture
def repair(store):
    """A context manager that repairs the store's ring node. It yields a function that returns whether the repair is running."""
    return _fake_repair if isinstance(store, MemoryStore) else _real_repair


@pytest.fixture
def unique():
    """A name that no other test and no fleet uses. The real ring keeps the rows of earlier runs."""
    return UNIQUE + uuid.uuid4().hex[:12]


class Bench:
    """An engine to test. ``time`` is the virtual time of the fake engine and None for the real ones. ``url``: the address of a real one."""

    def __init__(self, engine, image, time, clock, url=''):
        self.url = url
        self.engine = engine
        self.image = image
        self.time = time
        self.clock = clock
        self.name = 'rflab-contract-%s' % uuid.uuid4().hex[:8]

    def info(self):
        """(the version of cgroup, whether containers can have a memory limit)."""
        if self.time:
            return self.engine.cgroup, True
        found = subprocess.run(['docker', 'info', '-f', '{{.CgroupVersion}} {{.MemoryLimit}}'], check=True, capture_output=True,
                               env=dict(os.environ, DOCKER_HOST=self.url)).stdout.split()
        return int(found[0]), found[1] == b'true'

    def request(self, **config):
        """A request to create a container."""
        host_config = config.pop('HostConfig', {})
        return {'name': self.name, 'config': dict(
            {'Image': self.image, 'Labels': {'rflab': 'contract'}, 'StopSignal': 'SIGKILL'}, **config,
            HostConfig=dict({'NetworkMode': 'none', 'RestartPolicy': {'Name': 'no', 'MaximumRetryCount': 0}}, **host_config))}

    def copy_in(self, ident, path):
        """Copy a file into a container through the archive API, as Compose does with an inline secret."""
        if self.time:
            self.engine.copy_in(ident, path)
            return
        archive, content = io.BytesIO(), b'secret'
        with tarfile.open(fileobj=archive, mode='w') as tar:
            header = tarfile.TarInfo(path.lstrip('/'))
            header.size, header.mtime = len(content), int(wall_s())
            tar.addfile(header, io.BytesIO(content))
        subprocess.run(['docker', 'cp', '-', '%s:/' % ident], input=archive.getvalue(), check=True, capture_output=True,
                       env=dict(os.environ, DOCKER_HOST=self.url))

    def untag(self, name):
        """Take one of its names from an image."""
        if self.time:
            del self.engine.images[name]
        else:
            subprocess.run(['docker', 'rmi', name], check=True, capture_output=True, env=dict(os.environ, DOCKER_HOST=self.url))

    def remove_all(self):
        """Remove the containers that the test left behind."""
        for each in self.engine.containers():
            if each.name.startswith(self.name):
                self.engine.stop(each.id, 0)
                self.engine.remove(each.id)
        for name in self.engine.networks():
            if name.startswith(self.name):
                self.engine.remove_network(name)


@pytest.fixture(params=ENGINES)
def bench(request):
    """A Bench with the fake engine, with this machine's Docker engine, or with the newest one of the lab."""
    if request.param == 'fake':
        time = VirtualTime()
        engine = FakeEngine('h1', VirtualClock(time))
        engine.add_image(image_of('rflab-web:1'))
        made = Bench(engine, 'rflab-web:1', time, VirtualClock(time))
    else:
        image, url = web.ensure(), URL
        if request.param == 'newest':
            hosts.load(hosts.name(2), image)
            url = hosts.engine_url(hosts.name(2))
        made = Bench(DockerEngine(url), image, None, SystemClock(), url)
    yield made
    made.remove_all()
