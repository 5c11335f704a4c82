# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Action plugin of the module host_state. Copies archives only to hosts that lack them."""

from __future__ import annotations

import copy

from ansible.errors import AnsibleError
from ansible.plugins.action import ActionBase
from ansible.utils.display import Display

from ansible_collections.ringfleet.core.plugins.plugin_utils.archives import cache_folder, fetch


class ActionModule(ActionBase):
    """Runs the module. If it reports missing archives, copies them to the host and runs the module again."""

    def run(self, tmp=None, task_vars=None):
        """Called by Ansible."""
        result = super().run(tmp, task_vars)
        args = copy.deepcopy(dict(self._task.args))
        found = self._host_state(args, task_vars)
        if found.get("missing"):
            folder = self._make_tmp_path()
            try:
                for archive in list(args["archives"]):
                    if archive["path"] in found["missing"]:
                        try:
                            local = fetch(archive["source"], archive.get("checksum", ""), cache_folder(args.get("cache", "")))
                        except AnsibleError as error:
                            if not archive.get("optional"):
                                raise
                            Display().warning(f"{archive['path']} is not installed: {error.message}")
                            args["archives"].remove(archive)
                            continue
                        archive["file"] = self._transfer_file(str(local), self._connection._shell.join_path(folder, local.name))
                found = self._host_state(args, task_vars)
            finally:
                self._remove_tmp_path(folder)
        result.update(found)
        return result

    def _host_state(self, args, task_vars):
        return self._execute_module(module_name="ringfleet.core.host_state", module_args=args, task_vars=task_vars)
