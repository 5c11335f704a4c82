# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Both ends of a copy on this machine: a real disk, tracker, rsync and data server, without SSH."""

import logging
import os
import sys
import time
import uuid
from contextlib import ExitStack, contextmanager
from types import SimpleNamespace
from unittest.mock import patch

from ansible_collections.ringfleet.core.plugins.module_utils.data.blocks import tracker
from ansible_collections.ringfleet.core.plugins.module_utils.data.blocks.block_sender import BlockSender
from ansible_collections.ringfleet.core.plugins.module_utils.data.transfer import forced_command
from ansible_collections.ringfleet.core.plugins.module_utils.data.transfer.data_server import DataServer
from ansible_collections.ringfleet.core.plugins.module_utils.data.transfer.ssh import SshTransfer
from ansible_collections.ringfleet.core.plugins.module_utils.model import HostRow
from ansible_collections.ringfleet.core.plugins.module_utils.workloads.host_files import HostFiles
from lab.shell import run
from lab.traced_disk import traced_disk

TARGET = HostRow("h2", address="10.0.0.2", ssh_host_key="ssh-ed25519 AAAA")
COPY, MOVE = "0123456789ab", "0123456789ab-1"
# Runs the forced command, and opens no connection.
SSH = """#!/bin/sh
while [ "$1" != 10.0.0.2 ]; do shift; done
shift
echo "$*" >> %s
SSH_ORIGINAL_COMMAND="$*" exec %s %s %s h1
"""


class Pair:
    """A host with the folder ``source``, and one with ``target``."""

    def __init__(self, folder, disk, tracefs):
        self.folder, self.tracefs, self.source, self.target = folder, tracefs, disk / "data", folder / "slot/target"
        for each in (self.source, self.target, folder / "transfer", folder / "memory"):
            each.mkdir(parents=True)
        self.name, self.since_ns, self.tracker, self.server = f"rflab-{uuid.uuid4().hex[:8]}", 0, None, None
        self.boot_source()
        self.boot_target()

    def boot_source(self, follows=True):
        if self.tracker:
            self.tracker.close()
        self.tracker = tracker.Tracker(self.name, str(self.tracefs))
        settings = SimpleNamespace(state_dir=str(self.folder), ssh_key_file="key", copy_kib_s=0, socket=str(self.folder / "memory/socket"))
        self.transfer = SshTransfer(settings, BlockSender(self.tracker, HostFiles(str(self.folder)), logging.getLogger()) if follows else None)

    def boot_target(self):
        if self.server:
            self.server.stop()
        self.receiver = SshTransfer(SimpleNamespace(state_dir=str(self.folder)))
        self.server = DataServer(str(self.folder / "transfer"), lambda *_request: str(self.target), patched=self.receiver.patched)
        self.server.start()

    def round(self, ident=COPY, **options):
        """As data.sender.Sender.converge. Returns the bytes sent."""
        began_ns = time.time_ns()
        run("sync", "-f", str(self.source))
        sent = self.transfer.copy(TARGET, ident, 0, str(self.source), self.since_ns, follows=True, **options)
        self.since_ns = began_ns
        return sent

    def pause(self, limit_s=30):
        """Returns the commands that the other host has got meanwhile."""
        (self.folder / "commands").write_text("")
        self.transfer.copy(TARGET, COPY, 0, str(self.source), self.since_ns, limit_s=limit_s, is_paused=True, syncs_later=True, follows=True)
        return (self.folder / "commands").read_text().splitlines()

    def sync(self):
        self.transfer.sync(TARGET, COPY)

    def copy(self):
        self.round()
        self.pause()
        self.sync()

    def way(self):
        return self.transfer.way(str(self.source))


@contextmanager
def paired(folder, **disk):
    """Yields a Pair with empty folders. :param disk: as for traced_disk."""
    (folder / "bin").mkdir()
    (folder / "bin/ssh").write_text(SSH % (folder / "commands", sys.executable, forced_command.__file__, folder / "transfer"))
    (folder / "bin/ssh").chmod(0o755)
    with ExitStack() as stack:
        stack.enter_context(patch.dict(os.environ, PATH=f"{folder / 'bin'}:{os.environ['PATH']}"))
        pair = Pair(folder, *stack.enter_context(traced_disk(folder, **disk)))
        stack.callback(lambda: (pair.tracker.close(), pair.server.stop()))
        run("mount", "-t", "tmpfs", "tmpfs", str(folder / "memory"))
        stack.callback(run, "umount", str(folder / "memory"))
        yield pair
