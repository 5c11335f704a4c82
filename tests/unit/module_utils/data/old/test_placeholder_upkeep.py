# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Placeholders follow their application, and give way without taking anything of a person with them."""

from __future__ import annotations

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.errors import EngineError
from ansible_collections.ringfleet.core.plugins.module_utils.workloads.placeholders import Placeholders
from simulator.clock import VirtualClock, VirtualTime
from simulator.fake_engine import FakeEngine
from simulator.fake_images import image_of

UPLOADS, NOTE = '/srv/shop/uploads', '/var/lib/docker/volumes/shop_db/_data/MOVED.txt'
VOLUME = {'Name': 'shop_db', 'Driver': 'local', 'DriverOpts': {}, 'Labels': {}}


@pytest.fixture
def engine():
    found = FakeEngine('h1', VirtualClock(VirtualTime()))
    found.add_image(image_of('web:1'))
    return found


@pytest.fixture
def placeholders(engine, files):
    """Those of the project shop, which has moved to h2 with a volume and a folder."""
    found = Placeholders(engine, files)
    found.add('shop', {'shop_db': {}}, [UPLOADS])
    found.restore('shop', 'h2', 'h1')
    return found


def create(engine, name, *binds, project='shop', is_moved=False):
    """``docker create``. Returns the id."""
    config = {'Image': 'web:1', 'Labels': {'com.docker.compose.project': project}, 'HostConfig': {'NetworkMode': 'default', 'Binds': binds}}
    ident = engine.create({'name': name, 'config': config}, 'm1', {'Name': 'no'})
    if not is_moved:
        del engine.boxes[ident]['Config']['Labels']['ringfleet.move']
    return ident


def test_placeholders_name_the_present_host(placeholders, engine, files):
    assert files.content[NOTE].startswith('shop has moved to h2')
    placeholders.restore('shop', 'h3', 'h1')
    message = 'shop has moved to h3 with its data. Deploy there, or bring it back first: ringfleet move shop h1'
    assert engine.volume('shop_db')['DriverOpts']['device'].endswith(message)
    assert files.content[UPLOADS].startswith(message)


def test_forgotten_placeholders_leave_nothing_behind(placeholders, engine, files):
    placeholders.forget('shop')
    assert (engine.volumes, files.content, placeholders.known()) == ({}, {}, {})
    assert not placeholders.is_volume('shop_db')


def test_what_a_person_has_created_in_their_place_stays(placeholders, engine, files):
    placeholders.remove('shop')
    engine.create_volume(VOLUME)
    files.edit(UPLOADS, 'mine')
    placeholders.restore('shop', 'h3', 'h1')
    placeholders.forget('shop')
    assert (engine.volumes, files.content) == ({'shop_db': VOLUME}, {UPLOADS: 'mine'})


def test_a_volume_for_data_replaces_the_placeholder_and_only_the_containers_that_wait_for_it(placeholders, engine):
    create(engine, 'backup', 'shop_db:/data', project='')
    create(engine, 'blog', 'blog_db:/data', project='')
    placeholders.create_volume(VOLUME)
    assert engine.volume('shop_db') == VOLUME
    assert [each.name for each in engine.containers()] == ['blog']


def test_a_placeholder_that_keeps_coming_back_is_reported(placeholders, engine, monkeypatch):
    monkeypatch.setattr(engine, 'remove_volume', lambda _name: None)
    with pytest.raises(EngineError, match='placeholder of volume shop_db cannot be replaced'):
        placeholders.create_volume(VOLUME)


def test_a_failed_deployment_consists_of_the_projects_containers_without_its_leftover_copy(placeholders, engine):
    web = create(engine, 'shop-web-1')
    engine.start(create(engine, 'shop-web-1.leftover-0123456789ab'))
    engine.start(create(engine, 'blog-web-1', project='blog'))
    assert placeholders.unstarted('shop') == [web]


def test_the_containers_of_a_move_are_no_failed_deployment(placeholders, engine):
    create(engine, 'shop-web-1', is_moved=True)
    assert placeholders.unstarted('shop') == []


@pytest.mark.parametrize('source, has_failed', [('shop_db', True), (UPLOADS, True), ('blog_db', False), ('/srv/blog', False)])
def test_the_deployment_of_another_project_has_failed_only_if_it_mounts_a_placeholder(placeholders, engine, source, has_failed):
    idents = [create(engine, 'blog-web-1', project='blog'), create(engine, 'blog-db-1', source + ':/data', project='blog')]
    assert placeholders.unstarted('blog') == (idents if has_failed else [])
