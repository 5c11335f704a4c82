# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Controls Chromium through its DevTools protocol, on two pipes."""

from __future__ import annotations

import base64
import contextlib
import itertools
import json
import subprocess
import tempfile
import time
from collections.abc import Iterator
from pathlib import Path
from typing import Any

PHONE, SCREEN = (390, 844), (1280, 900)
# Leads to 127.0.0.1. Browsers trust "localhost" as they trust HTTPS, and the watcher needs no token there.
SITE = "fleet.test"
_KEYS = {"Tab": (9, ""), "Enter": (13, "\r")}
_PATIENCE_S = 120


class Browser:
    """One tab. ``errors``: the exceptions of its pages."""

    def __init__(self, process: subprocess.Popen) -> None:
        self._process, self._ids, self._unread, self._session = process, itertools.count(1), b"", {}
        self.errors: list[Any] = []
        tab = self.call("Target.createTarget", url="about:blank")
        self._session = self.call("Target.attachToTarget", flatten=True, **tab)
        self.call("Runtime.enable")
        self.call("Page.enable")
        self.call("Emulation.setFocusEmulationEnabled", enabled=True)

    def call(self, method: str, **params: Any) -> Any:
        ident = next(self._ids)
        self._process.stdin.write(json.dumps({"id": ident, "method": method, "params": params, **self._session}).encode() + b"\0")
        self._process.stdin.flush()
        while (message := self._read()).get("id") != ident:
            assert message.get("method") != "Page.javascriptDialogOpening", message
            if message.get("method") == "Runtime.exceptionThrown":
                self.errors.append(message["params"])
        assert "error" not in message, message
        return message["result"]

    def _read(self) -> dict[str, Any]:
        while b"\0" not in self._unread:
            chunk = self._process.stdout.read1()
            assert chunk, "The browser has ended"
            self._unread += chunk
        text, self._unread = self._unread.split(b"\0", 1)
        return json.loads(text)

    def value(self, script: str) -> Any:
        """The result of JavaScript, in which ``$`` and ``$$`` find elements."""
        found = self.call("Runtime.evaluate", expression=script, returnByValue=True, awaitPromise=True, includeCommandLineAPI=True)
        assert "exceptionDetails" not in found, found
        return found["result"].get("value")

    def wait(self, condition: str) -> None:
        deadline = time.monotonic() + _PATIENCE_S
        while not self.value(f"Boolean({condition})"):
            assert not self.errors and time.monotonic() < deadline, (condition, self.errors, self.texts("body"))
            time.sleep(0.1)

    def texts(self, selector: str) -> list[str]:
        return [" ".join(each.split()) for each in self.value(f"$$({json.dumps(selector)}).map(each => each.innerText)")]

    def open(self, url: str, size: tuple[int, int] = SCREEN, scheme: str = "light", scale: float = 1) -> None:
        self.call("Page.navigate", url="about:blank")
        self.wait("!$('h1')")
        self.call("Emulation.setDeviceMetricsOverride", width=size[0], height=size[1], deviceScaleFactor=scale, mobile=size == PHONE)
        self.call("Emulation.setEmulatedMedia", features=[{"name": "prefers-color-scheme", "value": scheme}])
        self.call("Page.navigate", url=url)
        self.wait("$('h1')")

    def press(self, *keys: str) -> None:
        for key in keys:
            code, text = _KEYS.get(key, (0, key))
            self.call("Input.dispatchKeyEvent", type="keyDown", key=key, text=text, windowsVirtualKeyCode=code)
            self.call("Input.dispatchKeyEvent", type="keyUp", key=key, windowsVirtualKeyCode=code)

    def clipboard(self) -> str:
        """What pasting gives."""
        self.value("document.body.appendChild(document.createElement('textarea')).focus()")
        self.call("Input.dispatchKeyEvent", type="keyDown", commands=["paste"])
        return self.value("document.body.removeChild($('textarea')).value")

    def screenshot(self, path: Path, down_to: str = "main") -> None:
        """Of the page from its top to the end of an element."""
        width, height = self.value(f"[innerWidth, Math.ceil($({json.dumps(down_to)}).getBoundingClientRect().bottom + scrollY + 22)]")
        found = self.call("Page.captureScreenshot", captureBeyondViewport=True, clip={"x": 0, "y": 0, "width": width, "height": height, "scale": 1})
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_bytes(base64.b64decode(found["data"]))


@contextlib.contextmanager
def started(*wrapper: str) -> Iterator[Browser]:
    """A browser that can resolve no name but SITE. ``wrapper``: a command that starts it, such as nsenter."""
    with tempfile.TemporaryDirectory(ignore_cleanup_errors=True) as profile:
        command = ["chromium-headless-shell", "--no-sandbox", "--disable-gpu", "--hide-scrollbars", "--font-render-hinting=none", "--no-proxy-server",
                   "--remote-debugging-pipe", f"--user-data-dir={profile}", f"--host-resolver-rules=MAP {SITE} 127.0.0.1, MAP * ~NOTFOUND"]
        # Chromium reads from descriptor 3 and writes to 4. It ends when they are closed.
        with subprocess.Popen([*wrapper, "sh", "-c", 'exec "$@" 3<&0 4>&1 </dev/null >&2', "sh", *command],
                              stdin=subprocess.PIPE, stdout=subprocess.PIPE) as process:
            yield Browser(process)
