# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The commands on the pages for users work as written. tests/unit/playbooks/test_manual.py checks those of Ansible."""
from __future__ import annotations

import io

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.cli.main import COMMANDS, HEALTHY, UNHEALTHY, _parser, main
from ansible_collections.ringfleet.core.plugins.module_utils.watcher.notify.receivers import Receivers
from gates import manual, tutorial
from gates.manual import PAGES
from simulator.fake_images import image_of
from simulator.fleet import Fleet
from simulator.live_fleet import LiveFleet

# They follow the fleet without an end, need Docker Compose or old data, or forget an application, which has tests of its own.
NOT_RUN = {'events -f', 'compose', 'use-copy', 'take-back', 'delete-data', 'accept-data', 'release', 'start'}
# The pages share one fleet, in which shop runs once. test_actions.py runs this command.
NOT_RUN.add('scale')
# tests/simulation/data/history/test_commands.py runs these.
NOT_RUN.update(('backup', 'restore', 'rollback', 'password --offsite'))
# It needs an operation. tests/simulation/operations/test_following.py runs it.
NOT_RUN.add('operations --wait')
# tests/simulation/jobs/ and test_following_logs.py run these.
NOT_RUN.update(('once', 'jobs nightly-dump', 'logs shop -f'))
# It needs a project with services. test_the_past.py runs it.
NOT_RUN.add('logs shop db')
# They need a copy. tests/simulation/runner/restore/test_part_and_staging.py runs them.
NOT_RUN.update(('logs stage', 'destroy stage', 'destroy shop-then'))
# This one needs an application that has replaced another one.
UNDO = 'move shop --undo'
# Kinds of credentials in AWX, such as "ringfleet reader".
CREDENTIALS = {'fleet', 'reader'}


def commands(text):
    """The commands on a page, without their comments and without the brackets around optional words."""
    return [each for each in manual.commands(text, 'ringfleet') if each[0] not in CREDENTIALS]


def test_every_command_is_parsed_also_if_it_is_not_run():
    for words in [words for page in PAGES for words in commands(page.read_text(encoding='utf-8'))]:
        assert words[0] in COMMANDS, words
        # A single word only names a command. Compose parses its own arguments.
        if len(words) > 1 and words[0] != 'compose':
            _parser(words[0]).parse_args(words[:words.index('--')] if '--' in words else words)


@pytest.fixture(scope='module')
def fleet(tmp_path_factory):
    made = Fleet(4)
    made['h1'].receivers = Receivers(('ntfy://example.com/fleet',))
    made['h1'].boot()
    for host in made.hosts.values():
        host.engine.add_image(image_of('web:1'))
    for name in ('web', 'shop', 'db'):
        made['h1'].engine.run(name, 'web:1', {'ringfleet.managed': 'true'})
    made.run(30)
    live = LiveFleet(made, tmp_path_factory.mktemp('sockets'))
    yield live
    live.close()


# tests/life/test_6_tutorial.py runs the tutorial.
@pytest.mark.parametrize('page', [page for page in PAGES if page != tutorial.PAGE and commands(page.read_text(encoding='utf-8'))], ids=lambda page: page.stem)
def test_the_commands_on_a_page_work(fleet, page):
    for words in commands(page.read_text(encoding='utf-8')):
        if any(' '.join(words).startswith(each) for each in {*NOT_RUN, UNDO}):
            continue
        words = ['shop' if word == 'NAME' else word for word in words]
        out, err = io.StringIO(), io.StringIO()
        code = main(['--socket', str(fleet.folder / 'h1.sock'), *words], out, err)
        assert code in (HEALTHY, UNHEALTHY), (words, err.getvalue())


def test_the_command_that_undoes_a_replacement_works(tmp_path):
    assert any(UNDO.split() in commands(page.read_text(encoding='utf-8')) for page in PAGES)
    made = Fleet()
    for host in ('h1', 'h2'):
        made[host].engine.add_image(image_of('web:1'))
        made[host].engine.run('shop', 'web:1', {'ringfleet.managed': 'true', 'ringfleet.on_conflict': 'replace'}, Binds=['shop:/data'])
        made.run(30)
    assert made.row('shop').owner == 'h2'
    live = LiveFleet(made, tmp_path)
    try:
        out, err = io.StringIO(), io.StringIO()
        assert main(['--socket', str(live.folder / 'h3.sock'), *UNDO.split()], out, err) == HEALTHY, err.getvalue()
        assert out.getvalue() == 'Application shop runs on h1.\n'
    finally:
        live.close()
