# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Removes what ringfleet has added to the shared networks of a host: its own containers, their
image, and the rules in the network namespaces of other containers. Also the aliases of images that
no container needs.
"""

from __future__ import annotations

from typing import Any

from .host import HostError, run

# As in names.py and shared_networks/. Ansible copies this folder to the hosts, but not the watcher.
LABEL = 'ringfleet.helper'
IMAGE = 'ringfleet-place:1'
ALIAS = 'ringfleet-image'
TABLE = ('table', 'ip', 'ringfleet')


def ensure_absent(host: Any) -> None:
    """:param host: host.Host. :raises HostError: Docker refuses."""
    try:
        listed = run('docker', 'ps', '--all', '--quiet', '--filter', 'label=%s' % LABEL).split()
        images = run('docker', 'image', 'ls', '--quiet', IMAGE).split()
        running = run('docker', 'ps', '--quiet').split()
        aliases = run('docker', 'image', 'ls', '--format', '{{.Repository}}:{{.Tag}}',
                      ALIAS).split()
    except HostError:
        # Without Docker there is nothing to remove, and ringfleet must be removable all the same.
        return
    if listed:
        host.change('remove the containers of ringfleet on shared networks', run, 'docker', 'rm',
                    '--force', *listed)
    if images:
        host.change('remove the image %s' % IMAGE, run, 'docker', 'image', 'rm', '--force', IMAGE)
    for each in filter(_is_spare, sorted(aliases)):
        host.change('remove the alias %s' % each, run, 'docker', 'image', 'rm', each)
    for each in sorted(set(running) - set(listed)):
        pid = run('docker', 'inspect', '--format', '{{.State.Pid}}', each).strip()
        inside = ('nsenter', '--target', pid, '--net', 'nft')
        if _has_table(inside):
            host.change('remove the rules in container %s' % each, run, *inside, 'delete', *TABLE)


def _is_spare(alias: str) -> bool:
    """Docker does not remove the last name of an image that a container uses."""
    names = run('docker', 'image', 'inspect', '--format', '{{len .RepoTags}}', alias)
    users = run('docker', 'ps', '--all', '--quiet', '--filter', 'ancestor=%s' % alias)
    return int(names) > 1 or not users.strip()


def _has_table(inside: tuple[str, ...]) -> bool:
    try:
        run(*inside, 'list', *TABLE)
    except HostError:
        return False
    return True
