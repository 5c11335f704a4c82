# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The page of a real watcher in a browser, while things go wrong. Its pictures are in .cache/screenshots."""

from __future__ import annotations

import re
import time

import pytest
from gates.part import ROOT
from page.browser import SITE, started

from integration.fleet import sh

SHOWN = "[$('header').className, $('h1').innerText, $('header').innerText]"
# Long enough for the start to reach the page.
WATCH_S = 15


@pytest.fixture
def browser(fleet):
    """It shows the page of the first host, from that host's network."""
    with started("nsenter", "--net", "--target", sh("docker", "inspect", "-f", "{{.State.Pid}}", fleet[1].name).strip()) as made:
        made.open(re.sub("//[^:]+", f"//{SITE}", fleet[1].call("page.url")["url"]))
        yield made
        assert made.errors == []


def look(browser):
    """(colour, headline, the number of applications that are not up) of one moment."""
    tone, headline, header = browser.value(SHOWN)
    figures = re.search(r"Applications up\s+(\d+) of (\d+)", header, re.IGNORECASE)
    up, wanted = map(int, figures.groups()) if figures else (None, None)
    assert up == wanted or (tone != "good" and "All " not in headline), header
    return tone, headline, wanted - up if figures else None


def picture(browser, name):
    browser.screenshot(ROOT / ".cache" / "screenshots" / f"lab-{name}.png")


@pytest.fixture
def app(fleet, name, browser):
    """It runs on the third host, and is healthy only when it has got a file."""
    fleet[3].run(name, "--restart", "unless-stopped", "--tmpfs", "/ready", "--health-cmd", "test -e /ready/now",
                 "--health-interval", "1s", "--health-start-period", "10m")
    fleet[3].run_in(name, "touch /ready/now")
    fleet.wait_for_adoption(name)
    fleet.until(lambda: fleet.row(name)["spec_hash"] and name in browser.texts("main")[0] and look(browser)[2] == 0, "the page to count it")
    return name


def test_a_failover_ends_on_the_page_only_when_the_application_is_healthy(fleet, app, browser):
    with fleet.without(fleet[3]):
        fleet.until(lambda: f"{fleet[3].name} is down" in look(browser)[1], "the headline")
        picture(browser, "host-down")
        [heir] = fleet.until(lambda: look(browser) and [each for each in fleet.hosts[:2] if (each.inspect(app) or {}).get("State", {}).get("Running")],
                             "its start", 300)
        for _second in range(WATCH_S):
            tone, headline, missing = look(browser)
            assert (tone, missing > 0, app in headline) == ("bad", True, True), headline
            time.sleep(1)
        picture(browser, "starting")
        heir.run_in(app, "touch /ready/now")
        fleet.until(lambda: "All applications run on the other hosts" in look(browser)[1], "the end of the failover")
        picture(browser, "failed-over")


def test_a_stopped_docker_is_not_green(fleet, app, browser):
    fleet[3].sh("systemctl", "stop", "docker.socket", "docker.service")
    try:
        fleet.until(lambda: look(browser)[2], "the total")
        tone, headline, _missing = look(browser)
        assert tone == "bad" and (app in headline or fleet[3].name in headline), headline
        picture(browser, "docker-stopped")
    finally:
        fleet[3].sh("systemctl", "start", "docker.socket", "docker.service")
    fleet.until(lambda: fleet[3].run_in(app, "touch /ready/now") == "" and look(browser)[2] == 0, "its return")


def test_a_hung_watcher_is_not_live(fleet, browser):
    signal = ("systemctl", "kill", "--kill-whom=main", "ringfleet-watcher", "--signal")
    fleet[1].sh(*signal, "STOP")
    try:
        browser.wait("$('#silence')")
        assert (browser.texts("header.good"), "Last answer" in browser.texts("nav")[0]) == ([], True)
        picture(browser, "watcher-hung")
    finally:
        fleet[1].sh(*signal, "CONT")
    browser.wait("!$('#silence')")
    fleet.wait_until_alive()
