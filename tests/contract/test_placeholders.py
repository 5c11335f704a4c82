# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The placeholder of a volume: the same tests run on the fake engine and on real ones."""

from __future__ import annotations

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.errors import EngineError, NoSuchContainer, NoSuchVolume
from ansible_collections.ringfleet.core.plugins.module_utils.workloads.placeholders import Placeholders
from ansible_collections.ringfleet.core.plugins.module_utils.workloads.host_files import HostFiles

NO = {'Name': 'no', 'MaximumRetryCount': 0}
LABELS = {'com.docker.compose.volume': 'orders'}


@pytest.fixture
def placeholders(bench, tmp_path):
    """The placeholder of a volume. Removed after the test."""
    found = Placeholders(bench.engine, HostFiles(str(tmp_path)))
    found.add(bench.name, {bench.name: LABELS}, [])
    found.restore(bench.name, 'h2', 'h1')
    yield found
    bench.remove_all()
    bench.engine.remove_volume(bench.name)


def create(bench):
    # No image has this folder. If one had it, Docker would mount the volume and fail already here.
    return bench.engine.create(bench.request(HostConfig={'Binds': ['%s:/no-image-has-this' % bench.name]}), 'm0', NO)


def test_a_container_cannot_start_and_the_message_names_the_host(bench, placeholders):
    ident = create(bench)
    with pytest.raises(EngineError, match='%s has moved to h2 with its data' % bench.name):
        bench.engine.start(ident)
    state = bench.engine.inspect(ident)['State']
    assert (state['Status'], state['ExitCode'], state['StartedAt'][:4]) == ('created', 128, '0001')
    with pytest.raises(EngineError, match='in use'):
        bench.engine.remove_volume(bench.name)


def test_a_volume_for_data_takes_its_place_and_that_of_containers_that_never_ran(bench, placeholders):
    ident = create(bench)
    request = {'Name': bench.name, 'Driver': 'local', 'DriverOpts': {}, 'Labels': LABELS}
    placeholders.create_volume(request)
    assert bench.engine.volume(bench.name) == request
    with pytest.raises(NoSuchContainer):
        bench.engine.inspect(ident)
    placeholders.forget(bench.name)
    assert bench.engine.volume(bench.name) == request


def test_it_names_another_host_later_unless_a_container_holds_it(bench, placeholders):
    device = bench.engine.volume(bench.name)['DriverOpts']['device']
    ident = create(bench)
    placeholders.restore(bench.name, 'h3', 'h1')
    assert bench.engine.volume(bench.name)['DriverOpts']['device'] == device
    bench.engine.remove(ident)
    placeholders.restore(bench.name, 'h3', 'h1')
    assert bench.engine.volume(bench.name)['DriverOpts']['device'] == device.replace('h2', 'h3')
    placeholders.forget(bench.name)
    with pytest.raises(NoSuchVolume):
        bench.engine.volume(bench.name)
