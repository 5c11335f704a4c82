# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The page in a real browser: well and during an outage, on a phone and on a screen. Leaves screenshots in .cache/screenshots."""
from __future__ import annotations

import html.parser
import json
import re
import subprocess

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.lib.observability.prometheus import Metrics
from ansible_collections.ringfleet.core.plugins.module_utils.watcher.status.server import serve
from gates.part import ROOT
from simulator.fake_images import image_of
from simulator.fixtures.everything import fleet_with_everything
from simulator.fixtures.history import fleet_with_history
from simulator.fixtures.replicas import fleet_with_replicas
from simulator.fleet import Fleet

BROWSER = ['chromium-headless-shell', '--no-sandbox', '--disable-gpu', '--hide-scrollbars']
SCREENSHOTS = ROOT / '.cache' / 'screenshots'
PHONE, SCREEN = (390, 844), (1280, 900)
# Opens all parts of the page and stores measurements of its layout in the page itself.
PROBE = '''<script>
for (const each of document.querySelectorAll('details')) each.open = true;
const wide = [...document.querySelectorAll('body *')].filter(each => each.getBoundingClientRect().right > innerWidth + 1).map(each => each.tagName);
document.documentElement.dataset.seen = JSON.stringify({
  width: innerWidth, scroll: document.documentElement.scrollWidth, wide: wide.slice(0, 5), hosts: document.querySelectorAll('tr.host').length,
  ground: getComputedStyle(document.body).backgroundColor, ink: getComputedStyle(document.body).color, text: document.body.innerText,
  marks: [...document.querySelectorAll('.timeline')].map(line => [...line.children].map(each => each.className)),
  cards: getComputedStyle(document.querySelector('tr.host')).display});
</script></body>'''


class Measurements(html.parser.HTMLParser):
    """Reads the measurements of the probe."""

    found = None

    def handle_starttag(self, tag, attrs):
        if tag == 'html' and dict(attrs).get('data-seen'):
            self.found = json.loads(dict(attrs)['data-seen'])


def browse(size, *options):
    """Run the browser with a window of this size. Returns what it prints."""
    return subprocess.run([*BROWSER, '--window-size=%d,%d' % size, *options], capture_output=True, text=True, check=True, timeout=120).stdout


def measured(text, folder, size, *options):
    """The measurements of a page."""
    assert text.count('</body>') == 1
    (folder / 'page.html').write_text(text.replace('</body>', PROBE), encoding='utf-8')
    reader = Measurements()
    reader.feed(browse(size, *options, '--dump-dom', 'file://%s/page.html' % folder))
    return reader.found


@pytest.fixture(scope='module')
def full_page():
    """The page of a fleet with everything that it can show."""
    return fleet_with_everything()['h3'].call('page.html')


@pytest.mark.parametrize('size, display', [(PHONE, 'block'), (SCREEN, 'table-row')])
def test_the_page_fits_the_width_of_the_screen(full_page, tmp_path, size, display):
    found = measured(full_page, tmp_path, size)
    assert (found['width'], found['wide'], found['hosts'], found['cards']) == (size[0], [], 5, display)
    assert found['scroll'] <= size[0]


def test_each_application_has_a_time_line(tmp_path):
    found = measured(fleet_with_history()['h3'].call('page.html'), tmp_path, PHONE)
    assert ('History (1)' in found['text'], found['wide']) == (True, [])
    assert [sorted(each) for each in found['marks']] == [['deployment', 'point']]


def test_texts_of_users_are_shown_and_never_executed(full_page, tmp_path):
    text = measured(full_page, tmp_path, SCREEN)['text']
    # In the reasons of the pause and the lock, and in an invalid label.
    assert text.count('<script>alert(') >= 3
    assert '{{ 7 * 191 }}' in text


def test_each_replica_has_a_line_that_says_how_many_are_healthy(tmp_path):
    fleet = fleet_with_replicas()
    fleet['h3'].engine.stop('shop', 1)
    fleet.run(20)
    lines = [each for each in measured(fleet['h2'].call('page.html'), tmp_path, SCREEN)['text'].split('\n') if each.startswith('shop@')]
    assert [(each.split()[0], each.endswith('2 of 3 replicas are healthy')) for each in lines] == [('shop@h%d' % each, True) for each in (1, 2, 3)]


def brightness(colour):
    """The brightness of "rgb(r, g, b)", from 0 to 255."""
    return sum(int(each) for each in re.findall(r'\d+', colour)[:3]) / 3


@pytest.mark.parametrize('scheme, dark', [(0, True), (1, False)])
def test_the_page_follows_the_preferred_color_scheme(full_page, tmp_path, scheme, dark):
    found = measured(full_page, tmp_path, PHONE, '--blink-settings=preferredColorScheme=%d' % scheme)
    assert (brightness(found['ground']) < 64, brightness(found['ink']) > 192) == (dark, dark)


def shop_fleet():
    """Three hosts with a few applications, one with copies of its data."""
    fleet = Fleet()
    images = {'shop': 'shop:4', 'wiki': 'wiki:2.5', 'crm': 'crm:7', 'mail': 'mail:3', 'db': 'postgres:17'}
    for host in fleet.hosts.values():
        for image in images.values():
            host.engine.add_image(image_of(image))
    for number, (name, image) in enumerate(images.items()):
        more = {'ringfleet.standby': '5m'} if name == 'db' else {}
        fleet['h%d' % (number % 3 + 1)].engine.run(name, image, {'ringfleet.managed': 'true', **more}, Binds=['%s:/data' % name] if more else [])
    fleet.run(60)
    return fleet


class Recorded:
    """Serves a page, and newer data when it refreshes itself."""

    token = 'none'

    def __init__(self, first, later):
        self._first, self._later = first, later

    def html(self):
        return self._first

    def json(self):
        return self._later


def test_the_page_refreshes_itself_during_an_outage():
    fleet = shop_fleet()
    before = fleet['h2'].call('page.html')
    fleet['h1'].alive = False
    fleet.run_until(lambda: 'Now starting' in fleet['h2'].call('fleet.status')['headline'])
    fleet.run(2)
    end = serve(Recorded(before, fleet['h2'].watcher.page.json()), Metrics(), '127.0.0.1', 19044)
    try:
        text = browse(PHONE, '--virtual-time-budget=6000', '--dump-dom', 'http://127.0.0.1:19044/')
    finally:
        end()
    assert re.search(r'<header class="down"><h1>h1 is down\.', text), text[-3000:]


def test_screenshots():
    """For people: look at them after a change of the page."""
    SCREENSHOTS.mkdir(parents=True, exist_ok=True)
    fleet = shop_fleet()

    def take(name):
        page = SCREENSHOTS / 'page.html'
        page.write_text(fleet['h2'].call('page.html'), encoding='utf-8')
        for kind, size in (('phone', PHONE), ('screen', SCREEN)):
            image = SCREENSHOTS / ('%s-%s.png' % (name, kind))
            browse(size, '--screenshot=%s' % image, 'file://%s' % page)
            assert image.read_bytes().startswith(b'\x89PNG')

    take('well')
    fleet['h3'].call('drain.start', host='h1')
    fleet.run_until(lambda: fleet['h2'].call('move.info', open=True)['moves'])
    take('drain')
    fleet.run_until(lambda: not fleet.open_moves())
    fleet['h3'].alive = False
    fleet.run_until(lambda: 'is down' in fleet['h2'].call('fleet.status')['headline'])
    take('down')
