# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The page in a real browser, over plain HTTP with the token. "make picture" takes screenshots."""

from __future__ import annotations

import re

import pytest
from bench.scale import IdleFleet
from page.browser import PHONE, SCREEN, started
from page.site import served
from simulator.fake_images import image_of
from simulator.fixtures import history
from simulator.fixtures.command_line import ringfleet
from simulator.fixtures.everything import INJECTION, fleet_with_everything
from simulator.fixtures.exclusive import cut_off
from simulator.fixtures.replicas import fleet_with_replicas
from simulator.fleet import Fleet

FOCUS = "document.activeElement"


@pytest.fixture(scope="module")
def chromium():
    with started() as made:
        yield made


@pytest.fixture
def browser(chromium):
    chromium.errors.clear()
    yield chromium
    assert chromium.errors == []


@pytest.fixture(scope="module")
def everything():
    with served(fleet_with_everything()["h3"]) as site:
        yield site


@pytest.fixture
def fleet():
    made = Fleet()
    for host in made.hosts.values():
        host.engine.add_image(image_of("web:1"))
    # Every object of JavaScript has a "constructor".
    for host, name in (("h1", "web"), ("h3", "constructor")):
        made[host].engine.run(name, "web:1", {"ringfleet.managed": "true"})
    made.run(30)
    return made


def unfold(browser):
    browser.value("for (let each; each = $('details:not([open]) > summary');) each.click()")


def too_wide(browser, size):
    return browser.value(f"$$('body *').filter(each => each.getBoundingClientRect().right > {size[0] + 1}).map(each => each.outerHTML.slice(0, 80))")


def tab_to(browser, text):
    for _press in range(30):
        browser.press("Tab")
        if text in browser.value(f"{FOCUS}.ariaLabel || {FOCUS}.id"):
            return
    raise AssertionError(f"Tab does not reach {text}")


@pytest.mark.parametrize("size", [PHONE, SCREEN])
@pytest.mark.parametrize("view", ["", "#/applications", "#/app/shop"])
def test_each_view_fits_the_screen_and_shows_texts_of_users_as_text(browser, everything, view, size):
    browser.open(everything.url + view, size)
    unfold(browser)
    assert too_wide(browser, size) == []
    assert INJECTION in browser.texts("main")[0]
    assert not re.search(r"undefined|NaN|\[object", browser.texts("main")[0])
    assert browser.texts("main script") == []


@pytest.mark.parametrize("name", ["<img src=x>", "100%"])
def test_the_address_of_an_unknown_application_says_so(browser, everything, name):
    browser.open(f"{everything.url}#/app/{name}")
    assert browser.texts("header") == [f"{name} The fleet has no application of this name. See all applications"]


@pytest.mark.parametrize("scheme", ["dark", "light"])
def test_the_page_follows_the_preferred_color_scheme(browser, everything, scheme):
    browser.open(everything.url, scheme=scheme)
    ground, ink = (sum(map(int, re.findall(r"\d+", browser.value(f"getComputedStyle(document.body).{each}")))) / 3 for each in ("backgroundColor", "color"))
    assert (ground < 64, ink > 192) == (scheme == "dark",) * 2


def test_a_remedy_is_copied_by_keyboard_without_https(browser, everything):
    browser.open(everything.url)
    assert not browser.value("isSecureContext")
    assert browser.value("$$('.problem').map(each => each.querySelectorAll('button').length)") == [1] * 4
    tab_to(browser, "unpause")
    browser.press("Enter")
    assert (browser.texts("#toast"), browser.texts(":focus"), browser.clipboard()) == (["Copied"], ["Copy"], "sudo ringfleet unpause")


def test_the_keyboard_leads_to_an_application_and_back_to_the_same_place(browser, everything):
    browser.open(everything.url, PHONE)
    browser.press("/", *"shop")
    assert browser.texts(".placed strong") == ["shop"]
    tab_to(browser, "workload shop")
    top = browser.value("scrollY")
    browser.press("Enter")
    browser.wait("$('.chart')")
    assert (browser.value("location.href"), browser.texts("h1:focus"), browser.value("scrollY")) == (f"{everything.url}#/app/shop", ["shop"], 0)
    browser.value("history.back()")
    browser.wait("$('.host')")
    assert top > 0
    assert browser.value(f"[{FOCUS}.id, scrollY, $('#filter').value]") == ["workload shop", top, "shop"]


def test_an_outage_appears_by_itself_and_leaves_the_reader_in_place(browser, fleet):
    place = f"[{FOCUS}.parentNode.id, {FOCUS}.parentNode.open, Math.round({FOCUS}.getBoundingClientRect().top)]"
    with served(fleet["h2"]) as site:
        browser.open(site.url + "#events", (390, 400))
        browser.value("$('#events summary').focus()")
        before = browser.value(place)
        with site.lock:
            fleet["h1"].alive = False
            fleet.run_until(lambda: "Now starting" in fleet["h2"].call("fleet.status")["headline"])
        browser.wait("$('header.bad h1')?.innerText.startsWith('h1 is down.')")
        assert browser.value(place) == ["events", True, pytest.approx(before[2], abs=1)]
        assert browser.texts(".host.bad h3") == ["h1 10.0.0.1"]
    browser.wait("$('#silence')?.innerText.startsWith('No answer from h2')")


@pytest.mark.parametrize("status", [404, 502])
def test_a_page_whose_proxy_has_lost_the_host_does_not_say_that_all_is_well(browser, fleet, status):
    with served(fleet["h2"]) as site:
        browser.open(site.url)
        browser.value("window.first = model")
        browser.wait("model !== first")
        assert browser.texts("header.good h1")[0].startswith("All is well")
        browser.value(f"window.fetch = async () => new Response('', {{status: {status}}})")
        browser.wait("failure")
        browser.value("answeredAt = 0; render()")
        assert len(browser.texts("#silence")) == 1
        assert "All is well" not in browser.value("document.title + document.body.innerText")
        assert browser.texts("header.good") == []


def test_a_server_that_hangs_is_not_live(browser, fleet):
    with served(fleet["h2"]) as site:
        browser.open(site.url)
        with site.lock:
            browser.wait("$('#silence')?.innerText.includes('still waiting')")
            assert browser.texts("header.good") == []
        browser.wait("$('header.good')")


def test_enter_opens_the_only_match_and_a_released_application_may_still_run(browser, fleet):
    with served(fleet["h2"]) as site:
        browser.open(site.url)
        browser.press("/", *"cons", "Enter")
        browser.wait("$('h1').innerText === 'constructor'")
        browser.wait("$('[data-key=points]').innerText.includes('restore point') && !$('[data-key=points]').innerText.includes('not all hosts')")
        with site.lock:
            ringfleet(fleet["h3"], "release", "constructor")
            fleet.run(5)
        browser.wait("$('header').innerText.includes('it was released on h3, and may still run there')")


def test_an_application_with_too_few_replicas_is_not_green(browser):
    fleet = fleet_with_replicas()
    for wanted, tone in ((3, "good"), (5, "warn")):
        fleet["h1"].call("replicas.scale", name="shop", replicas=str(wanted))
        fleet.run(90)
        with served(fleet["h2"]) as site:
            browser.open(site.url + "#/app/shop")
            assert (bool(browser.texts(".problem")), browser.value("$('header').className")) == (wanted == 5, tone)


def test_a_move_shows_on_both_hosts_and_takes_the_focus_along(browser, fleet):
    with served(fleet["h3"]) as site:
        browser.open(site.url)
        browser.press("/", "w")
        with site.lock:
            fleet.run(2)
            fleet["h1"].call("move.ask", name="web", target="h2")
            fleet.run_until(lambda: fleet.row("web").move)
        browser.wait("$('.arriving')")
        browser.press("e")
        assert browser.value(f"{FOCUS}.value") == "we"
        assert browser.texts(".placed .pill") == ["moving to h2 \u2192", "\u2192 arriving from h1"]
        tab_to(browser, "workload web")
        with site.lock:
            fleet.run(20)
        browser.wait(f"{FOCUS}.closest('.host')?.id === 'host h2'")
        browser.press("Enter")
        browser.wait("$('.chart')")
        assert browser.texts(".chart:first-child .pill") == ["h1", "h2"]


def test_the_view_of_an_application_has_its_cost_points_operations_and_jobs(browser):
    fleet = history.fleet_with_history()
    point = history.backup(fleet)
    for job, application in (("dump", "shop"), ("other", "wiki")):
        fleet["h2"].call("job.begin", name=job, ident=job, window_s=30, lease_s=120)
        fleet["h2"].call("job.enter", name=job, ident=job, host="h1", application=application)
        fleet["h2"].call("job.end", name=job, ident=job, exit_status=3)
    fleet.run(20)
    with served(fleet["h3"]) as site:
        browser.open(site.url)
        assert browser.texts(".host:has(footer a.copy) h3") == ["h2 10.0.0.2", "h3 10.0.0.3"]
        browser.open(site.url + "#/app/shop", PHONE)
        browser.wait("$('.curve') && $('.timeline .point') && $('.timeline .deployment')")
        assert browser.texts("header") == ["shop It runs on h1."]
        assert fleet["h3"].call("fleet.status")["costs"][0]["text"] in browser.texts("[data-key=state]")[0]
        assert point["id"] in browser.texts("[data-label=Id]")
        assert "Backup of shop" in browser.texts("[data-label=Operation]")
        assert (browser.texts("[data-label=Job]"), browser.texts(".command code")) == (["dump"], ["sudo ringfleet jobs dump --clear"])
        assert too_wide(browser, PHONE) == []


def test_replicas_share_a_view_also_on_a_saved_page(browser, tmp_path):
    fleet = fleet_with_replicas()
    fleet["h3"].engine.stop("shop", 1)
    fleet.run(20)
    (tmp_path / "saved.html").write_text(fleet["h2"].call("page.html"), encoding="utf-8")
    browser.open(f"file://{tmp_path}/saved.html#/app/shop")
    assert browser.texts("header") == ["shop 2 of 3 replicas are healthy"]
    assert browser.texts("[data-key=state] [data-label=Host]") == ["h1", "h2", "h3"]
    assert browser.texts("[data-key=load] p") == ["Only the live page shows the load."]


def test_without_the_ring_the_view_of_an_application_shows_what_to_do(browser, fleet):
    cut_off(fleet["h2"], alone=False)
    fleet.run(5)
    with served(fleet["h2"]) as site:
        browser.open(site.url + "#/app/web")
        assert "Find the cause (on h2) sudo journalctl -n 100 -u ringfleet-watcher Copy" in browser.texts(".command")


def test_50_hosts_with_1500_containers_stay_short_and_searchable(browser):
    fleet = IdleFleet(50)
    fleet.fill(32)
    fleet.run(8)
    with served(fleet["h1"]) as site:
        browser.open(site.url)
        assert len(browser.texts(".host")) == 50
        assert browser.value("$$('.squares a').length") >= 1500
        assert browser.value("$$('a:not([tabindex]), summary, button').length") < 100
        assert browser.value("document.body.scrollHeight") < 3 * SCREEN[1]
        assert browser.value("""{
            const observer = new MutationObserver(() => {});
            observer.observe(document.body, {subtree: true, childList: true, attributes: true, characterData: true});
            render();
            observer.takeRecords().length}""") == 0
        browser.press("/", *"c47-31", "Tab", "Enter")
        browser.wait("$('h1').innerText === 'c47-31'")
        browser.open(site.url, PHONE)
        assert too_wide(browser, PHONE) == []
