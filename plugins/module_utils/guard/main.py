# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The guard: a small process beside the watcher, whose two tasks go on when the watcher does not. It uses the standard library only.

``python -m ringfleet.guard.main --address A --port P --host NAME [--orders FILE --receipt FILE]``

It answers who this host is. The kernel of a frozen host still accepts connections, so only an answer proves that the host works. Each connection gets
one line of JSON (``host``, ``boot_id``, the watcher's ``notice``, and ``silent`` from contact.py) and is closed. The guard parses nothing from the network,
so it takes no command from there. Other hosts also measure their route time to this host by this connection.

It stops exclusive containers when the lease of their host was not renewed. The watcher writes the orders into a file (orders.py), and fence.py decides.
It also thaws containers that the watcher has frozen for too long (freezer.py).
"""
from __future__ import annotations

import argparse
import json
import os
import signal
import socket
import sys
import threading
import time

from .contact import Callers, ContactFence, Dialer
from .fence import Fence
from .freezer import Freezer
from .orders import Post
from .processes import Processes

_POLL_S = 0.25
# Each report wakes systemd, which waits ten seconds for it.
_REPORT_S = 1.0
_BACKLOG = 64
_SEND_S = 1.0


def boot_id():
    """The boot id of the running kernel."""
    with open('/proc/sys/kernel/random/boot_id', encoding='ascii') as stream:
        return stream.read().strip()


def answer(host, boot, notice, silent):
    """The line that each connection gets."""
    return (json.dumps({'host': host, 'boot_id': boot, 'notice': notice, 'silent': silent}) + '\n').encode('utf-8')


def serve(listener, line, stop):
    """Send ``line(its socket address)`` to one peer after the other until ``stop()``. No peer can take longer than a second."""
    while not stop():
        try:
            peer, address = listener.accept()
        except socket.timeout:
            continue
        with peer:
            peer.settimeout(_SEND_S)
            try:
                peer.sendall(line(address))
            except OSError:
                # The peer closed the connection early.
                continue


class FenceTask:
    """Follows the orders in a file.

    :param post: orders.Post. :param fence: fence.Fence. :param thaw: called with the time of each step.
    """

    def __init__(self, post, fence, thaw=lambda now: None):
        self._thaw = thaw
        self._post = post
        self._fence = fence
        self._orders = None
        self._read = None
        self._receipt = None

    def step(self, now):
        """Read the orders if the file changed, follow them, and write the receipt if it changed."""
        self._thaw(now)
        changed = self._post.changed()
        if changed != self._read:
            try:
                self._orders, self._read = self._post.orders(), changed
            except (OSError, ValueError) as exc:
                # Keep the last orders. Their deadlines pass, so the containers are stopped, which is safe.
                sys.stderr.write('the orders cannot be read: %s\n' % exc)
        receipt = self._fence.step(self._orders, now)
        if receipt != self._receipt:
            for ident, at in receipt.fenced.items():
                if self._receipt is None or self._receipt.fenced.get(ident) != at:
                    sys.stderr.write('container %s must not run here: sent it a signal to stop\n' % ident[:12])
            self._post.acknowledge(receipt)
            self._receipt = receipt


def reporting(thaw):
    """A function that writes the error of ``thaw`` to the log. A container that cannot be thawed must be stopped all the same."""
    def call(argument):
        try:
            thaw(argument)
        except OSError as exc:
            sys.stderr.write('a container cannot be thawed: %s\n' % exc)
    return call


def run(task, stop):
    """Repeat the task until ``stop()``, and report to systemd's watchdog."""
    report_due = 0.0
    while not stop():
        now = time.clock_gettime(time.CLOCK_BOOTTIME)
        try:
            task.step(now)
        except OSError as exc:
            # Without a receipt the watcher starts no exclusive container. The next step tries again.
            sys.stderr.write('%s\n' % exc)
        if now >= report_due:
            report_due = now + _REPORT_S
            notify('WATCHDOG=1')
        time.sleep(_POLL_S)


def notify(text):
    """Send a message to systemd, as sd_notify(3). Does nothing without systemd."""
    address = os.environ.get('NOTIFY_SOCKET')
    if address:
        with socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as conn:
            conn.connect('\0' + address[1:] if address.startswith('@') else address)
            conn.sendall(text.encode('utf-8'))


def main(argv=None):
    """Entry point; returns the exit status."""
    parser = argparse.ArgumentParser(prog='ringfleet-guard', description=__doc__.split('\n', 1)[0])
    parser.add_argument('--address', required=True)
    parser.add_argument('--port', type=int, required=True)
    parser.add_argument('--host', required=True)
    parser.add_argument('--orders', default='/var/lib/ringfleet/guard/orders.json')
    parser.add_argument('--receipt', default='/run/ringfleet-guard/receipt.json')
    arguments = parser.parse_args(argv)
    stopped = []
    signal.signal(signal.SIGTERM, lambda _signal, _frame: stopped.append(True))
    boot = boot_id()
    post = Post(arguments.orders, arguments.receipt)
    freezer = Freezer(arguments.orders, boot)
    fence = Fence(boot, Processes(thaw=reporting(freezer.thaw_container)))
    task = FenceTask(post, ContactFence(boot, fence, Dialer(arguments.address, arguments.port), post.receipt()), reporting(freezer.thaw_if_late))
    callers = Callers()

    def line(peer):
        return answer(arguments.host, boot, post.notice(), callers.note(peer[0], time.clock_gettime(time.CLOCK_BOOTTIME)))

    with socket.create_server((arguments.address, arguments.port), backlog=_BACKLOG) as listener:
        listener.settimeout(0.5)

        def answering():
            try:
                serve(listener, line, lambda: bool(stopped))
            finally:
                # If answering fails, end the whole process, so that systemd restarts it.
                stopped.append(True)

        # Use a thread, so that neither a slow peer nor a long list of processes delays the other task.
        thread = threading.Thread(target=answering, name='answers', daemon=True)
        thread.start()
        notify('READY=1')
        run(task, lambda: bool(stopped))
        thread.join()
    return 0


if __name__ == '__main__':
    raise SystemExit(main())
