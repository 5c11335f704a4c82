# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Action plugin of the module host_check. Compares the host's clock with that of the controller."""

from __future__ import annotations

import base64
import time

import yaml
from ansible.plugins.action import ActionBase


class ActionModule(ActionBase):
    """Runs the module between two looks at the controller's clock, which bound the difference on both sides."""

    def run(self, tmp=None, task_vars=None):
        """Called by Ansible."""
        result = super().run(tmp, task_vars)
        args = {**self._task.args, "node": self._node(task_vars)}
        begun = time.time()
        result.update(self._execute_module(module_name="ringfleet.core.host_check", module_args=args, task_vars=task_vars))
        if "clock" in result:
            host_begun, host_ended = result.pop("clock")
            result["clock_ahead"] = [round(host_ended - time.time(), 3), round(host_begun - begun, 3)]
        return result

    def _node(self, task_vars):
        """The module's option ``node``. The host's own Python may lack PyYAML."""
        found = self._execute_module(module_name="ansible.builtin.slurp", module_args={"src": "/etc/ringfleet/node/cassandra.yaml"}, task_vars=task_vars)
        config = yaml.load(base64.b64decode(found.get("content", "")), yaml.BaseLoader) or {}
        seeds = config["seed_provider"][0]["parameters"][0]["seeds"] if "seed_provider" in config else ""
        return {"ring": config.get("cluster_name"), "tokens": config.get("num_tokens"), "seeds": [seed for seed in seeds.split(",") if seed]}
