# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""``make picture``: writes the pictures of the manual, and more of them into .cache/screenshots."""

from __future__ import annotations

from bench.scale import IdleFleet
from gates.part import ROOT

from page.browser import PHONE, SCREEN, Browser, started
from page.showcase import scenes
from page.site import served

IMAGES, SCREENSHOTS = ROOT / "docs" / "images", ROOT / ".cache" / "screenshots"


def take(browser: Browser, scene: str, url: str) -> None:
    """The pictures of one scene."""
    if scene == "moving":
        browser.open(url, scale=2)
        browser.screenshot(IMAGES / "fleet.png", ".grid")
        return
    for view, size, scheme in (("screen", SCREEN, "light"), ("phone", PHONE, "dark")):
        browser.open(f"{url}#/app/shop" if scene == "well" else url, size, scheme)
        browser.wait("$('.chart, .host')")
        browser.screenshot(IMAGES / "application.png" if (scene, size) == ("well", SCREEN) else SCREENSHOTS / f"{scene}-{view}.png")


def main() -> None:
    with started() as browser:
        for scene, fleet in scenes():
            with served(fleet["h3"]) as site:
                take(browser, scene, site.url)
        large = IdleFleet(50)
        large.fill(32)
        large.run(8)
        with served(large["h1"]) as site:
            take(browser, "large", site.url)


if __name__ == "__main__":
    main()
