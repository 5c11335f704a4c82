# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The watcher's process: ``python -m ringfleet.watcher.main --config FILE [--check]``.

systemd starts it with Type=notify and a watchdog, which restarts the watcher if its loop hangs. A restart never touches a workload.
"""
from __future__ import annotations

import argparse
import fcntl
import grp
import logging
import os
import shutil
import signal
import sys
import threading
from dataclasses import replace

from .. import settings as settings_module
from ..cluster.detector.probes import probe
from ..cluster.hints.udp import Datagrams
from ..cluster.load.cgroup import Cgroups, read_text
from ..cluster.ring.node import SystemdNode
from ..data.history.access import offsite_of
from ..data.blocks.block_sender import BlockSender
from ..data.blocks.tracker import Tracker
from ..data.transfer.data_server import DataServer
from ..data.transfer.ssh import SshTransfer
from ..engine.docker import DockerEngine
from ..engine.events import Events
from ..errors import ConfigError, EngineError, RingfleetError
from ..failover.power.agent import options_of
from ..guard.freezer import Freezer
from ..guard.main import notify
from ..guard.orders import Post
from ..guard.processes import Processes
from ..lib.clock import SystemClock
from ..lib.commands import execute
from ..lib.files.write_watch import WriteWatch
from ..lib.observability.hooks import run_command
from ..lib.problems import kinds
from ..lib.problems.problem import Problem
from ..lib.ssh import USER
from ..lib.workers import Repeater, Workers, leave, report_bug
from ..model import HostRow
from ..network.kernel.filter_cache import FilterCache
from ..network.mesh.netfilter import Netfilter
from ..network.shared.namespaces import Namespaces
from ..network.surroundings.host import Host
from ..network.tunnel.device import Device
from ..network.tunnel.encryption import Encryption
from ..rpc.client import deploy_socket
from ..rpc.server import DEPLOYING, Server
from ..store.cassandra import CassandraStore
from ..store.connection import cluster_of
from ..workloads.host_files import HostFiles
from . import trial
from .notify.receivers import Courier, receivers_of
from .outside import Outside
from .status.server import serve as serve_page
from .wiring import Watcher
from .witness import AbsentEngine

_EXIT_CONFIG = 2
_EXIT_LOCKED = 3


def _public_key(path):
    """Type and key from an OpenSSH public key file, without the comment; '' if the file does not exist."""
    try:
        with open(path, encoding='utf-8') as stream:
            return ' '.join(stream.read().split()[:2])
    except FileNotFoundError:
        return ''


def _lock(state_dir):
    """Lock the state folder for this process. Returns the open file, or None if another watcher holds the lock."""
    stream = open(os.path.join(state_dir, 'watcher.lock'), 'w', encoding='ascii')
    try:
        fcntl.flock(stream, fcntl.LOCK_EX | fcntl.LOCK_NB)
    except BlockingIOError:
        stream.close()
        return None
    return stream


def _build(settings, secrets, log, wake, make_store):
    clock = SystemClock()
    engine = DockerEngine(settings.docker_url, settings.transfer_s) if settings.docker_url else AbsentEngine()
    me = HostRow(host=settings.host, address=settings.address, more_addresses=settings.more_addresses, ssh_port=settings.ssh_port,
                 boot_id=(read_text('/proc/sys/kernel/random/boot_id') or '').strip(),
                 ssh_host_key=_public_key(settings.ssh_host_key_file),
                 ssh_user_key=_public_key(settings.ssh_key_file + '.pub'))
    disks = []

    def free_disk():
        if not disks:
            about = engine.about()
            disks.extend(each for each in (about['root'], about['images']) if os.path.exists(each))
        return min((shutil.disk_usage(each).free for each in disks), default=0)

    def on_bug(exc):
        report_bug(log, exc)

    store = make_store(settings, secrets)
    files = HostFiles(settings.state_dir, WriteWatch())
    transfer = SshTransfer(settings, BlockSender(Tracker('ringfleet-%s' % settings.host), files, log))
    events = Events(engine, clock, wake, log, os.path.join(settings.state_dir, 'events'))
    post = Post(settings.guard_orders_file, settings.guard_receipt_file)
    cache = FilterCache()
    watcher = Watcher(Outside(settings, secrets.seal_key, clock, store, engine, Cgroups(), transfer,
                              lambda name, size: Workers(name, size, on_bug, wake),
                              events, me, free_disk, probe, post, files, Netfilter(cache), log, run_command,
                              Processes(), Namespaces(), Device(Encryption(generation=secrets.generation), cache),
                              Datagrams(settings.address, settings.guard_port), execute, secrets.fence,
                              SystemdNode(settings.repaired_file),
                              Host(cache), Freezer(settings.guard_orders_file, me.boot_id, USER), offsite=offsite_of(secrets.offsite),
                              lineage=secrets.lineage, receivers=receivers_of(secrets.notify, secrets.ping_url)), wake)
    return watcher, on_bug


def _ring_store(settings, secrets):
    return CassandraStore(lambda: cluster_of(settings, secrets), settings.address)


def reader_group(settings, log, setting='reader_group'):
    """The id of the group whose members may read, or of that in another setting; or None."""
    name = getattr(settings, setting)
    try:
        return grp.getgrnam(name).gr_gid if name else None
    except KeyError:
        log.warning('only root can run the command ringfleet: this host has no group %s (setting %s)', name, setting)
        return None


def _servers(watcher, settings, log, on_bug):
    """The watcher's socket, and that of the group that may deploy."""
    yield Server(settings.socket, watcher.api, on_bug, reader_group(settings, log))
    deployers = reader_group(settings, log, 'deploy_group')
    if deployers is not None:
        yield Server(deploy_socket(settings.socket), watcher.api, on_bug, deployers, DEPLOYING)
    elif settings.deploy_group:
        watcher.own_problems.watch(lambda: [Problem(kinds.TASK_FAILING, 'it has no group %s (setting deploy_group)' % settings.deploy_group,
                                                    'Create it, and restart ringfleet-watcher', subject='deploy_group')])


def serve_http(watcher, settings, log):
    """Serve the page and the metrics. If the port is in use, log that and go on without them."""
    try:
        serve_page(watcher.page, watcher.metrics, settings.metrics_address, settings.metrics_port)
    except ConfigError as exc:
        log.error('%s', exc)


def serve(settings, secrets, make_store=_ring_store):
    """Run until SIGTERM or SIGINT. Returns the exit status.

    :param make_store: returns a Store for (settings, secrets).
    """
    log = logging.getLogger('ringfleet')
    lock = _lock(settings.state_dir)
    if lock is None:
        log.error('another watcher runs on this host: %s/watcher.lock is locked', settings.state_dir)
        return _EXIT_LOCKED
    wake, ending = threading.Event(), threading.Event()
    watcher, on_bug = _build(settings, secrets, log, wake.set, make_store)

    def end(_signal, _frame):
        ending.set()
        wake.set()

    signal.signal(signal.SIGTERM, end)
    signal.signal(signal.SIGINT, end)
    servers = list(_servers(watcher, settings, log, on_bug))
    for each in servers:
        each.start()
    data_server = DataServer(os.path.join(settings.state_dir, 'transfer'), watcher.protocol.checked(watcher.migrations.path_of_data),
                             lambda text: watcher.peer_api.answer(text, on_bug), watcher.compose.connect, watcher.migrations.note_arrival,
                             watcher.protocol.checked(watcher.stored_logs.answer), watcher.transfer.patched, watcher.homes.deliver)
    data_server.start()
    watcher.engine_events.start()
    repeaters = [Repeater(*each, on_bug) for each in watcher.loop.threads.items()]
    for each in repeaters:
        each.start()
    if settings.metrics_port:
        # On a worker thread: the HTTP server looks up the host name of its address, which blocks for long if DNS does not answer.
        watcher.new_pool('page', 1).start('page', lambda: serve_http(watcher, settings, log))
    watcher.loop.alive = lambda: notify('WATCHDOG=1')
    notify('READY=1')
    status = None
    while not ending.is_set():
        pause = watcher.loop.cycle()
        # Each message wakes systemd. The loop resets the watchdog itself.
        if status != watcher.loop.message:
            status = watcher.loop.message
            notify('STATUS=%s' % status[:200])
        wake.wait(min(pause, 1.0))
        wake.clear()
    notify('STOPPING=1')
    watcher.streamer.end()
    for each in (*repeaters, *servers):
        each.stop()
    data_server.stop()
    watcher.standby.end()
    watcher.engine_events.stop()
    watcher.store.close()
    lock.close()
    return 0


def check_secrets(path):
    """The Secrets in a file. :raises ConfigError: it or a variable in it is invalid."""
    secrets = settings_module.load_secrets(path)
    if secrets.fence:
        options_of(secrets.fence)
    offsite_of(secrets.offsite)
    receivers_of(secrets.notify, secrets.ping_url)
    return secrets


def check(settings):
    """Check everything that can be checked before the start.

    :return: the Secrets. :raises ConfigError: a file is missing or invalid.
    """
    secrets = check_secrets(settings.secret_file)
    missing = [path for path in (settings.ca_file, settings.ssh_key_file, settings.state_dir) if not os.path.exists(path)]
    if missing:
        raise ConfigError('Missing files: %s' % ', '.join(missing), 'Run the playbook ringfleet.core.join, which creates them.')
    if settings.hook_command:
        path = settings.hook_command[0]
        if not os.path.isfile(path) or not os.access(path, os.X_OK):
            raise ConfigError('hook_command: %s is not an executable file' % path, 'Create the file and make it executable.')
    return secrets


def main(argv=None):
    """Entry point. Returns the exit status: 0 success, 1 Docker failed, 2 invalid configuration, 3 another watcher is running."""
    parser = argparse.ArgumentParser(prog='ringfleet-watcher', description=__doc__.split('\n', 1)[0])
    parser.add_argument('--config', default='/etc/ringfleet/watcher.json')
    parser.add_argument('--check', action='store_true', help='check the configuration and exit')
    parser.add_argument('--trial', action='store_true', help='also read what is stored, beside the running watcher, and exit')
    parser.add_argument('--check-secrets', metavar='FILE', help='check a new file of secrets, also its URLs with Apprise, and exit')
    arguments = parser.parse_args(argv)
    try:
        if arguments.check_secrets:
            secrets = check_secrets(arguments.check_secrets)
            Courier().check(receivers_of(secrets.notify, secrets.ping_url))
            return 0
        settings = settings_module.load(arguments.config)
        secrets = check(settings)
        if arguments.trial:
            with trial.copies(settings.state_dir) as copies:
                watcher = _build(replace(settings, **copies), secrets, logging.getLogger('ringfleet'), lambda: None, _ring_store)[0]
                trial.read_all(watcher.store, watcher.workloads, watcher.host, watcher.key)
    except RingfleetError as exc:
        sys.stderr.write('%s\n' % exc)
        return _EXIT_CONFIG
    if arguments.check or arguments.trial:
        return 0
    logging.basicConfig(level=settings.log_level, format='%(levelname)s %(message)s', stream=sys.stderr)
    # The driver logs a traceback for every lost connection. The loop's status message already reports an unreachable ring.
    logging.getLogger('cassandra').setLevel(logging.CRITICAL)
    try:
        return serve(settings, secrets)
    except EngineError as exc:
        sys.stderr.write('%s\n' % exc)
        return 1


if __name__ == '__main__':
    # The next watcher resumes each job, and must renew the lease in time.
    leave(main(), limit_s=4.0)
