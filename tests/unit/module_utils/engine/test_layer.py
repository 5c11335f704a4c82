# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Changed files in a container's writable layer: which ones count, which ones Compose copied in, and how Docker's API is queried."""
from __future__ import annotations

import base64
import io
import json
import os
import tarfile
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from urllib.parse import parse_qs, urlsplit

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.data.history import start_script
from ansible_collections.ringfleet.core.plugins.module_utils.engine.docker import DockerEngine
from ansible_collections.ringfleet.core.plugins.module_utils.engine.interface import Change
from ansible_collections.ringfleet.core.plugins.module_utils.engine.layer import ns_of, own_changes, paths_of, copied_in, may_have_copied_in
from ansible_collections.ringfleet.core.plugins.module_utils.engine.tar_files import joined

COMPOSE = {'com.docker.compose.project': 'shop'}
INSPECTED = {'Id': 'abc', 'Created': '2026-01-01T00:00:10.9Z', 'Config': {'Labels': COMPOSE}, 'HostConfig': {'Tmpfs': {'/run/cache': ''}},
             'Mounts': [{'Type': 'volume', 'Destination': '/data'}]}
DIFF = [{'Path': path, 'Kind': kind} for path, kind in (
    ('/data', 1), ('/run', 0), ('/run/cache', 1), ('/run/secrets', 1), ('/run/secrets/token', 1), ('/etc', 0), ('/etc/app.conf', 0), ('/etc/motd', 2),
    ('/database', 1), ('/empty', 1))]
OWN = [Change('/run/secrets/token', 'added'), Change('/database', 'added'), Change('/empty', 'added'), Change('/etc/app.conf', 'changed'),
       Change('/etc/motd', 'deleted')]
STATS = {'/run/secrets/token': (0o400, '2026-01-01T01:00:11+01:00'), '/database': (0o644, '2026-01-01T00:05:00.25Z'),
         '/empty': (1 << 31 | 0o755, '2026-01-01T00:00:11Z')}


def at(text):
    return ns_of('2026-01-01T' + text)


def test_directories_and_mounts_do_not_count_as_changes():
    assert own_changes(DIFF, INSPECTED) == OWN


@pytest.mark.parametrize(('time', 'copied'), [('00:00:10Z', True), ('00:00:11Z', True), ('00:00:11.5Z', False), ('00:00:08Z', True), ('00:00:07Z', False)])
def test_a_file_with_a_whole_second_time_after_the_creation_by_any_host_s_clock_was_copied_in(time, copied):
    assert copied_in(INSPECTED, [Change('/etc/app.conf', 'changed', at(time))]) == (['/etc/app.conf'] if copied else [])


@pytest.mark.parametrize(('time', 'copied'), [('00:00:10Z', True), ('00:00:11Z', True), ('00:00:11.5Z', False), ('00:00:08Z', True), ('00:00:07Z', False)])
@pytest.mark.parametrize('is_link', [False, True])
def test_the_writable_layer_shows_whether_docker_must_be_asked(tmp_path, time, copied, is_link):
    path, inspected = tmp_path / 'etc/deep/app.conf', dict(INSPECTED, GraphDriver={'Data': {'UpperDir': str(tmp_path)}})
    path.parent.mkdir(parents=True)
    if is_link:
        path.symlink_to('/missing')
    else:
        path.touch()
    os.utime(path, ns=(0, at(time)), follow_symlinks=False)
    os.utime(path.parent, ns=(0, at('00:00:11Z')))
    assert may_have_copied_in(inspected) == copied
    assert not may_have_copied_in(dict(inspected, Config={'Labels': {}}))


@pytest.mark.parametrize(('time', 'first'), [('00:00:11Z', '/etc/app.conf'), ('01:00:00Z', '/app/0.pyc')])
def test_a_config_of_compose_comes_before_what_the_container_has_written(tmp_path, time, first):
    times = {'/app/0.pyc': at('00:00:11.5Z'), '/etc/app.conf': at(time)}
    for path, modified_ns in times.items():
        (tmp_path / path[1:]).parent.mkdir()
        (tmp_path / path[1:]).touch()
        os.utime(tmp_path / path[1:], ns=(0, modified_ns))
    inspected = dict(INSPECTED, GraphDriver={'Data': {'UpperDir': str(tmp_path)}})
    assert own_changes([{'Path': path, 'Kind': 1} for path in times], inspected)[0].path == first


def test_docker_is_asked_about_a_layer_that_is_no_folder_of_this_host():
    assert may_have_copied_in(INSPECTED)


def test_files_of_unknown_time_or_outside_compose_were_not_copied_in():
    change = Change('/run/secrets/token', 'added', at('00:00:11Z'))
    assert copied_in(dict(INSPECTED, Config={'Labels': None}), [change]) == []
    assert copied_in(INSPECTED, OWN) == []


def test_a_long_list_of_files_ends_with_the_number_of_the_rest():
    paths = paths_of(['/%03d' % number for number in range(120)])
    assert (paths[0], paths[99], paths[100:]) == ('/000', '/099', ['and 20 more'])


class Docker(BaseHTTPRequestHandler):
    """Docker's API with fixed answers."""

    def do_GET(self):
        answers = {'/version': {'ApiVersion': '1.41'}, '/v1.41/containers/web/json': INSPECTED, '/v1.41/containers/web/changes': DIFF,
                   '/v1.41/version': {}, '/v1.41/info': {'DockerRootDir': '/var/lib/docker'}}
        self.answer(200, json.dumps(answers[urlsplit(self.path).path]).encode())

    def do_HEAD(self):
        assert urlsplit(self.path).path == '/v1.41/containers/abc/archive'
        stat = STATS.get(parse_qs(urlsplit(self.path).query)['path'][0])
        if stat is None:
            self.answer(404, b'')
            return
        text = json.dumps({'name': 'x', 'size': 1, 'mode': stat[0], 'mtime': stat[1], 'linkTarget': ''})
        self.answer(200, b'', **{'X-Docker-Container-Path-Stat': base64.b64encode(text.encode()).decode()})

    def answer(self, status, body, **headers):
        self.send_response(status)
        for name, value in {'Content-Type': 'application/json', 'Content-Length': str(len(body)), **headers}.items():
            self.send_header(name, value)
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, *_given):
        """Keeps the test output clean."""


def test_the_engine_adds_modification_times_and_skips_directories():
    with ThreadingHTTPServer(('127.0.0.1', 0), Docker) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        found = DockerEngine('tcp://127.0.0.1:%d' % server.server_port).changes('web')
        server.shutdown()
    assert found == [Change('/run/secrets/token', 'added', at('00:00:11Z')), Change('/database', 'added', at('00:05:00.25Z')), *OWN[3:]]


def test_a_secret_that_the_start_script_has_restored_counts_as_copied_in():
    one = io.BytesIO()
    with tarfile.open(fileobj=one, mode='w') as part:
        part.addfile(tarfile.TarInfo('token'), io.BytesIO())
    request = {'name': 'web', 'copied': base64.b64encode(joined(lambda _path: one.getvalue(), ['/run/secrets/token'])).decode(),
               'config': {'Image': 'web', 'Labels': {}, 'HostConfig': {}, 'NetworkingConfig': {'EndpointsConfig': {}}}}
    [piped] = [each[2] for each in start_script._container(request, {}) if each[0] == 'copy_in']
    with tarfile.open(fileobj=io.BytesIO(base64.b64decode(piped))) as whole:
        changes = [Change('/' + each.name, 'added', int(each.mtime) * 10 ** 9) for each in whole]
    assert copied_in(INSPECTED, changes) == ['/run/secrets/token']
