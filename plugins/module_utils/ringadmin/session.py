# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Connections to single ring nodes over TLS."""

from __future__ import annotations

import concurrent.futures
import contextlib
import ssl

from ..store.connection import WRONG_PASSWORD
from .config import RingAdminError

try:
    from cassandra import AuthenticationFailed, ConsistencyLevel, OperationTimedOut, ReadFailure, Timeout, Unavailable
    from cassandra.auth import PlainTextAuthProvider
    from cassandra.cluster import EXEC_PROFILE_DEFAULT, Cluster, ExecutionProfile, NoHostAvailable
    from cassandra.policies import FallthroughRetryPolicy, WhiteListRoundRobinPolicy
    from cassandra.query import SimpleStatement, dict_factory
    DRIVER_ERROR = None
    # Errors of a busy ring or one whose nodes have just started. Try again.
    TRANSIENT = (OperationTimedOut, ReadFailure, Timeout, Unavailable)
    # No node has executed a statement.
    NOT_EXECUTED = (NoHostAvailable,)
except ImportError as error:
    DRIVER_ERROR = error
    TRANSIENT = NOT_EXECUTED = ()

ADMIN = 'ringfleet_admin'
WATCHER = 'ringfleet_watcher'
READER = 'ringfleet_reader'
DEFAULT = 'cassandra'
# The name in every ring node's certificate, see plugin_utils/certificates.py.
NODE_NAME = 'ringfleet-node'
CONNECT_TIMEOUT = 5.0
REQUEST_TIMEOUT = 30.0
# Nodes are asked in parallel, because each one that is down takes the whole timeout.
_PARALLEL = 8
# After a schema change the driver waits until all nodes have it, dead nodes included. This must be well below REQUEST_TIMEOUT: otherwise a change
# that was applied is reported as timed out.
AGREEMENT_TIMEOUT = 10.0


class Refused(RingAdminError):
    """The node answered, but did not accept the user and password."""


class UnknownUser(Refused):
    """The node does not know this user with this password. Without a majority of the copies, a node raises Refused instead."""


class Unreachable(RingAdminError):
    """The node did not answer, or its certificate is not signed by this fleet's authority."""


def conditional(text):
    """A statement for a conditional write, or for a serial read if it is a SELECT."""
    reads = text.startswith('SELECT')
    return SimpleStatement(text, consistency_level=ConsistencyLevel.SERIAL if reads else ConsistencyLevel.QUORUM,
                           serial_consistency_level=None if reads else ConsistencyLevel.SERIAL)


def certain(text):
    """A statement that reads every acknowledged write. By default, the driver asks a single copy."""
    return SimpleStatement(text, consistency_level=ConsistencyLevel.QUORUM)


def on_all(text):
    """A statement that fails if its node takes the node of any copy for dead."""
    return SimpleStatement(text, consistency_level=ConsistencyLevel.ALL, retry_policy=FallthroughRetryPolicy())


def ask_each(ask, addresses):
    """Call ``ask`` for all addresses in parallel. Returns the results in the order of the addresses."""
    with concurrent.futures.ThreadPoolExecutor(_PARALLEL) as pool:
        return list(pool.map(ask, addresses))


@contextlib.contextmanager
def connect(config, user, password, address=None):
    """A session with one node that returns rows as dictionaries. ``address``: default is this host's own node."""
    if DRIVER_ERROR is not None:
        raise RingAdminError(f'cassandra-driver is not installed here: {DRIVER_ERROR}')
    address = address or config.address
    profile = ExecutionProfile(load_balancing_policy=WhiteListRoundRobinPolicy([address]), row_factory=dict_factory, request_timeout=REQUEST_TIMEOUT)
    cluster = Cluster(
        [address], port=config.port, protocol_version=5, connect_timeout=CONNECT_TIMEOUT, control_connection_timeout=CONNECT_TIMEOUT,
        auth_provider=PlainTextAuthProvider(user, password), execution_profiles={EXEC_PROFILE_DEFAULT: profile},
        ssl_context=ssl.create_default_context(cafile=config.ca_file), ssl_options={'server_hostname': NODE_NAME},
        max_schema_agreement_wait=AGREEMENT_TIMEOUT)
    try:
        yield _session(cluster, address, user)
    finally:
        cluster.shutdown()


@contextlib.contextmanager
def agree_once(session):
    """Wait once until all nodes have the same schema, instead of after each statement."""
    cluster = session.cluster
    wait_s, cluster.max_schema_agreement_wait = cluster.max_schema_agreement_wait, 0
    try:
        yield
    finally:
        cluster.max_schema_agreement_wait = wait_s
    cluster.control_connection.wait_for_schema_agreement(wait_time=wait_s)


def mark_down(session, address):
    """Mark a node as down in the driver, so that schema changes do not wait for it.

    The driver cannot notice this itself, because it is connected to another node only."""
    for host in session.cluster.metadata.all_hosts():
        if host.address == address:
            host.set_down()


def _session(cluster, address, user):
    try:
        return cluster.connect()
    except NoHostAvailable as error:
        # ``errors`` is a list of addresses if the login succeeded but the queries after it failed.
        reasons = list(error.errors.values()) if isinstance(error.errors, dict) else []
        if any(isinstance(reason, AuthenticationFailed) for reason in reasons):
            unknown = any(WRONG_PASSWORD in str(reason) for reason in reasons)
            raise (UnknownUser if unknown else Refused)(f'the ring node {address} refuses the user {user}') from error
        if any(isinstance(reason, ssl.SSLError) for reason in reasons):
            raise Unreachable(f'the ring node {address} does not have a certificate of this fleet: {reasons[0]}') from error
        raise Unreachable(f'the ring node {address} does not answer: {reasons[0] if reasons else error}') from error
