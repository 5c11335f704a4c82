# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What Docker changes in the options of a container by itself, from 20.10 to 29.

In moby, verifyPlatformContainerResources drops what the kernel lacks. It runs before the creation
and before each start. adaptContainerSettings fills in defaults, only before the creation."""

from __future__ import annotations

import posixpath


def drop_unsupported(host_config, cgroup):
    """Change a HostConfig as Docker does on a host with this version of cgroup, 1 or 2."""
    if host_config.get("MemorySwappiness") == -1:
        host_config["MemorySwappiness"] = None
    if cgroup == 2:
        for key in host_config.keys() & {"OomKillDisable", "MemorySwappiness"}:
            host_config[key] = None


def fill_in(config, host_config, cgroup, log_options):
    """Change the options of a new container. :param log_options: "log-opts" of daemon.json."""
    drop_unsupported(host_config, cgroup)
    if config.get("WorkingDir"):
        config["WorkingDir"] = posixpath.normpath(config["WorkingDir"])
    if (host_config.get("PidsLimit") or 1) < 0:
        host_config["PidsLimit"] = None
    defaults = {"CgroupnsMode": "private" if cgroup == 2 else "host", "IpcMode": "private",
                "OomKillDisable": False, "Runtime": "runc", "ShmSize": 64 << 20}
    if host_config.get("Memory"):
        defaults["MemorySwap"] = 2 * host_config["Memory"]
    host_config.update((key, value) for key, value in defaults.items() if not host_config.get(key))
    log = host_config.setdefault("LogConfig", {"Type": "json-file"})
    log["Config"] = {**(log_options if log["Type"] == "json-file" else {}), **log.get("Config", {})}
