# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Action plugin of the module drain. Returns the module's result, and prints a line for each change while it waits."""

from __future__ import annotations

import time

from ansible.module_utils.parsing.convert_bool import boolean
from ansible.plugins.action import ActionBase
from ansible.utils.display import Display

from ansible_collections.ringfleet.core.plugins.module_utils.rpc.durations import converted
from ansible_collections.ringfleet.core.plugins.plugin_utils.progress import STATUS, line

EVERY_S = 5.0
# The module's default.
DEADLINE_S = 3600
MORE_S = 300
# Errors that pass by themselves, such as while a watcher restarts. The drain goes on meanwhile.
TRANSIENT = ("WatcherUnavailable", "StoreUnavailable")

display = Display()


class ActionModule(ActionBase):
    """Starts the drain with the module, then polls its status with the module, which never waits on the host itself."""

    def run(self, tmp=None, task_vars=None):
        """Called by Ansible."""
        result = super().run(tmp, task_vars)
        args = converted(self._task.args)
        waits = boolean(args.get("wait", True), strict=False) and not self._task.check_mode
        first = self._drain(dict(args, wait=False) if waits else args, task_vars)
        result.update(first)
        if not waits or first.get("failed"):
            return result
        timeout = args.get("timeout")
        wait_s = float(timeout) if timeout is not None else float(args.get("deadline", DEADLINE_S)) + MORE_S
        result.update(self._watch(args, task_vars, first, wait_s))
        return result

    def _drain(self, args, task_vars):
        return self._execute_module(module_name="ringfleet.core.drain", module_args=args, task_vars=task_vars)

    def _watch(self, args, task_vars, result, wait_s):
        """Wait for the end of the drain. Returns its last status, as a failure if the drain failed or did not end in time."""
        deadline, shown = time.monotonic() + wait_s, {}
        while True:
            if "state" in result:
                text = line(shown, result)
                if text:
                    display.display(text)
                shown = {key: result[key] for key in STATUS}
            if result.get("failed") and result.get("kind") not in TRANSIENT:
                return dict(shown, failed=True, **{key: result[key] for key in ("msg", "kind", "remedy") if key in result})
            if shown.get("ended"):
                return shown
            if time.monotonic() >= deadline:
                left = ", ".join(shown.get("left", [])) or "an open move"
                text = f"Host {args['host']} still has {left} after {wait_s:.0f} s. The drain continues in the background. Run this again to follow it."
                return dict(shown, failed=True, msg=text)
            time.sleep(min(EVERY_S, max(0.0, deadline - time.monotonic())))
            result = self._drain(dict(args, wait=False, begin=False), task_vars)
