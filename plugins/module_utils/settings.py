# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The watcher's configuration: one table of settings with type, default and description.

The configuration is validated completely before anything starts. The error lists all problems at once, each with the setting, its value and what is
allowed.
"""
from __future__ import annotations

import base64
import binascii
import ipaddress
import json
import os
from dataclasses import dataclass, make_dataclass
from typing import TYPE_CHECKING, Any

from . import tunnel_range
from .errors import ConfigError
from .keyring import Keyring
from .names import RESERVED_FACTS, check_host_name, is_fact_name
from .notation import ambiguity, duration_s, number


@dataclass(frozen=True)
class Key:
    """One setting. ``least``: the smallest number allowed. ``about``: its description."""
    kind: type
    default: object
    least: float = None
    about: str = ''


REQUIRED = object()
# In the last third of a lease, the guard must notice, wait 2 s after SIGTERM and then kill, even on a busy machine.
LEAST_KILL_S = 5.0
# Number of renewals that may fail in a row before the guard acts.
LEAST_RENEWALS = 4
# Maximum length of a fact in characters.
FACT_LENGTH = 64

KEYS = {
    'host': Key(str, REQUIRED, about='name of the host in the fleet: its inventory_hostname when it joined'),
    'address': Key(str, REQUIRED, about='address at which the other hosts reach this one'),
    'more_addresses': Key(list, [], about='further addresses at which this host answers published ports, such as one of IPv6'),
    'virtual_ip': Key(str, '', about='address that one of the hosts has at any time, empty for none'),
    'virtual_ip_unicast': Key(bool, False, about='whether keepalived sends to each member instead of a multicast group'),
    'virtual_ip_command': Key(list, [], about='command that claims the virtual address from a provider, empty for none'),
    'contact_points': Key(list, REQUIRED, about='addresses of ring nodes, starting with the one on this host'),
    'datacenter': Key(str, 'dc1', about='datacenter of the ring'),
    'rack': Key(str, 'rack1', about='rack of this host'),
    'facts': Key(dict, {}, about='facts of this host for placement labels, from name to text'),
    'native_port': Key(int, 9042, 1, 'port of Cassandra for clients'),
    'storage_port': Key(int, 7000, 1, 'port of Cassandra for the other ring nodes'),
    'mesh_sources': Key(list, ['0.0.0.0/0', '::/0'], about='networks whose connections to published ports every host passes on, empty for none'),
    'tunnel_port': Key(int, 9045, 0, 'UDP port of the tunnel between the hosts, 0 for none'),
    'tunnel_range': Key(str, tunnel_range.DEFAULT, about='addresses that containers on shared networks have in the tunnel'),
    'tunnel_encryption_port': Key(int, 9046, 0, 'UDP port of WireGuard, which encrypts the tunnel, 0 for no encryption'),
    'guard_port': Key(int, 9043, 1, 'TCP port of the guard and UDP port of the watcher, the same on every host'),
    'metrics_address': Key(str, '127.0.0.1', about='address at which metrics are served'),
    'metrics_port': Key(int, 9044, 0, 'port for metrics, 0 to switch them off'),
    'ssh_port': Key(int, 22, 1, 'port of the SSH server that receives images'),
    'ca_file': Key(str, '/etc/ringfleet/tls/ca.pem', about='certificate of the authority of the ring'),
    'secret_file': Key(str, '/etc/ringfleet/secret.json', about='file with the password of the store and the sealing key, mode 0600'),
    'socket': Key(str, '/run/ringfleet/watcher.sock', about='socket of the watcher'),
    'reader_group': Key(str, 'docker', about='group whose members may run the commands that only read; empty for root only'),
    'deploy_group': Key(str, '', about='group whose members may use "ringfleet compose", and so are root on all hosts; empty for root only'),
    'state_dir': Key(str, '/var/lib/ringfleet', about='directory for the files of the watcher'),
    'ssh_key_file': Key(str, '/etc/ringfleet/ssh/id_ed25519', about='private SSH key for sending images'),
    'ssh_host_key_file': Key(str, '/etc/ssh/ssh_host_ed25519_key.pub', about='public key of the SSH server'),
    'program_python': Key(str, '/opt/ringfleet/venv/bin/python', about='Python interpreter for the command that receives images'),
    'docker_url': Key(str, 'unix:///var/run/docker.sock', about='address of the Docker engine, empty for a witness, which has none'),
    'compose_from': Key(list, ['*'], about='hosts that may use Docker here with "ringfleet compose", as patterns; empty for none'),
    'hook_command': Key(list, [], about='command to run when hosts or applications fail or recover, empty for none'),
    'heartbeat_s': Key(float, 1.0, 0.2, 'shortest time between reads of the heartbeats, in seconds; a host writes its own half as often'),
    'suspect_after_s': Key(float, 5.0, 2.0, 'seconds after which a host is suspected if heartbeats, gossip and probes are all silent'),
    'maintenance_s': Key(float, 600.0, 30.0, 'seconds that a planned reboot may take before the failure detector counts the silence of the host'),
    'standby_delay_s': Key(float, 120.0, 0.0, 'seconds to wait for a lost host before a copy of its data is used elsewhere'),
    'docker_wait_s': Key(float, 300.0, 60.0, 'seconds for which Docker on a host may be silent before its applications start elsewhere'),
    'standby_pause_s': Key(float, 30.0, 1.0, 'seconds for which an application may be paused to copy its data; a copy that needs longer fails'),
    'lease_ttl_s': Key(float, 30.0, 3.0, 'seconds that a lease lasts; after two thirds without a renewal, the guard stops exclusive applications'),
    'lease_renew_s': Key(float, 2.0, 0.2, 'seconds between renewals of the lease'),
    'lease_margin_s': Key(float, 3.0, 1.0, 'safety margin in seconds before the lease of another host counts as expired'),
    'guard_orders_file': Key(str, '/var/lib/ringfleet/guard/orders.json', about='file with the orders of the watcher to the guard'),
    'guard_receipt_file': Key(str, '/run/ringfleet-guard/receipt.json', about='file with the answers of the guard'),
    'repaired_file': Key(str, '/var/lib/ringfleet/repaired', about='file with the time of the last repair of the ring node'),
    'probe_s': Key(float, 10.0, 1.0, 'seconds between probes of the other hosts'),
    'sample_s': Key(float, 5.0, 1.0, 'seconds between samples of the load'),
    'poll_s': Key(float, 1.0, 0.1, 'seconds between checks for changed applications'),
    'poll_busy_s': Key(float, 0.2, 0.05, 'seconds between checks for moves while one is open on this host'),
    'reread_s': Key(float, 60.0, 5.0, 'seconds between complete reads of all application rows'),
    'recreate_s': Key(float, 30.0, 1.0, 'seconds within which a removed application may be created again without being released'),
    'settle_s': Key(float, 5.0, 1.0, 'seconds after which a running application without a health check counts as healthy'),
    'health_wait_s': Key(float, 60.0, 5.0, 'seconds that a moved application may take to become healthy'),
    'drain_parallel': Key(int, 10, 1, 'number of applications that leave this host at the same time in a drain'),
    'transfer_s': Key(float, 600.0, 10.0, 'seconds that the transfer of an image may show no progress'),
    'disk_reserve': Key(int, 1 << 30, 0, 'bytes to keep free on the disk with the images'),
    'prefetch_s': Key(float, 60.0, 0.0, 'seconds between checks that images are on the backups, 0 to copy none ahead'),
    'leftover_grace_s': Key(float, 3600.0, 60.0, 'seconds for which a stopped leftover copy is kept before it is removed'),
    'data_grace_s': Key(float, 604800.0, 60.0, 'seconds for which the data of an application that has moved away is kept'),
    'history_percent': Key(float, 20.0, 0.0,
                           "share of the disk with Docker's volumes that restore points may take, 0 for no history; from 20 on, it grows with free room"),
    'ring': Key(str, 'ringfleet', about='name of the ring, by which fleets that share a repository of restore points tell theirs apart'),
    'copy_kib_s': Key(int, 0, 0, 'bandwidth limit in KiB/s for copying data to another host, 0 for none'),
    'event_ttl_s': Key(int, 7200, 60, 'seconds for which events are kept'),
    'log_level': Key(str, 'INFO', about='DEBUG, INFO, WARNING or ERROR'),
}


if TYPE_CHECKING:
    class Settings:
        """A type checker cannot follow make_dataclass."""

        def __getattr__(self, name: str) -> Any:
            """One field for each of KEYS."""
else:
    Settings = make_dataclass('Settings', [(name, tuple if key.kind is list else key.kind) for name, key in KEYS.items()], frozen=True)
    Settings.__doc__ = """The validated configuration: one field for each of KEYS, lists as tuples."""


@dataclass(frozen=True)
class Secrets:
    """The password of the store, the sealing key (32 bytes), the fence agent of this host, and the variables ringfleet_offsite, ringfleet_notify and
    ringfleet_ping_url. ``generation``, ``lineage``: see data/history/lineage.py. Must never be logged.
    """
    store_user: str
    store_password: str
    seal_key: bytes
    fence: dict = None
    offsite: dict = None
    notify: list = None
    ping_url: str = None
    generation: int = 1
    lineage: str = ''

    def __repr__(self):
        return 'Secrets(store_user=%r, ...)' % self.store_user


def _understood(name, key, value):
    """The value of a setting, also if it is a number in quotes, or a duration such as ``2 min`` instead of seconds."""
    if not isinstance(value, str):
        return value
    if name == 'log_level':
        return value.strip().upper()
    if key.kind not in (int, float):
        return value
    found = duration_s(value) if 'seconds' in key.about else None
    found = number(value) if found is None else found
    return value if found is None or key.kind is int and isinstance(found, float) else found


def _problem(name, key, value):
    """Why ``value`` is invalid for the setting ``name``, or None."""
    if 'seconds' in key.about and isinstance(value, str) and ambiguity(value):
        return '%s: is %s, but %s' % (name, value, ambiguity(value))
    # Cassandra keeps nothing for longer than 20 years.
    most = 65535 if name.endswith('_port') else 20 * 365 * 86400 if name.endswith('_s') else 1 << 60
    if isinstance(value, (int, float)) and not abs(value) <= most:
        return '%s: must be a number up to %d (%s)' % (name, most, key.about)
    if key.kind is float and isinstance(value, int) and not isinstance(value, bool):
        value = float(value)
    if not isinstance(value, key.kind) or isinstance(value, bool) and key.kind is not bool:
        return '%s: is %s, must be %s (%s)' % (name, type(value).__name__, key.kind.__name__, key.about)
    if key.least is not None and value < key.least:
        return '%s: is %s, must be at least %s (%s)' % (name, value, key.least, key.about)
    if key.kind is list and not all(isinstance(each, str) and each for each in value):
        return '%s: must be a list of non-empty strings (%s)' % (name, key.about)
    if key.kind is list and not value and key.default is REQUIRED:
        return '%s: must be a list with at least one string (%s)' % (name, key.about)
    return None


def _is_network(text):
    try:
        ipaddress.ip_network(text, strict=False)
    except ValueError:
        return False
    return True


def _fact_problems(facts):
    """A message for each fact that placement labels could not use."""
    found = []
    for name, text in facts.items():
        if not isinstance(name, str) or not is_fact_name(name):
            found.append('facts: %r is not a valid name, use only a-z, 0-9 and "_"' % (name,))
        elif name in RESERVED_FACTS:
            found.append('facts: %s is a built-in name, use another one than %s' % (name, ', '.join(RESERVED_FACTS)))
        elif not isinstance(text, str):
            found.append('facts: %s is %s, must be a string (put it in quotes)' % (name, type(text).__name__))
        elif not 0 < len(text) <= FACT_LENGTH or ',' in text or text != text.strip():
            found.append('facts: %s is %r, must have 1 to %d characters, no commas and no spaces at its ends' % (name, text, FACT_LENGTH))
    return found


def _lease_problems(ttl_s, renew_s):
    """Why the lease leaves the guard too little time to kill, or tolerates too few failed renewals."""
    found = []
    if ttl_s / 3.0 < LEAST_KILL_S:
        found.append('lease_ttl_s: is %g, must be at least %g: the guard stops applications in the last third of the lease and needs %g s' % (
            ttl_s, 3 * LEAST_KILL_S, LEAST_KILL_S))
    if ttl_s * 2.0 / 3.0 < LEAST_RENEWALS * renew_s:
        found.append('lease_renew_s: is %g, must be at most %g: %d renewals must fit into two thirds of lease_ttl_s' % (
            renew_s, ttl_s * 2.0 / 3.0 / LEAST_RENEWALS, LEAST_RENEWALS))
    return found


def from_dict(data, where='configuration'):
    """Validate a dictionary and convert it to Settings.

    :raises ConfigError: with every setting that is unknown, missing or invalid.
    """
    if not isinstance(data, dict):
        raise ConfigError('%s: is not a JSON object' % where, 'Write the settings as one JSON object.')
    problems = ['%s: unknown setting' % name for name in sorted(set(data) - set(KEYS))]
    values = {}
    for name, key in KEYS.items():
        value = _understood(name, key, data.get(name, key.default))
        if value is REQUIRED:
            problems.append('%s: is missing (%s)' % (name, key.about))
            continue
        problem = _problem(name, key, value)
        if problem:
            problems.append(problem)
        elif name == 'facts':
            problems.extend(_fact_problems(value))
        elif name == 'tunnel_range' and tunnel_range.problem(value):
            problems.append('%s: %s' % (name, tunnel_range.problem(value)))
        elif name in ('mesh_sources', 'more_addresses'):
            problems.extend('%s: %s is not an IP address or a network such as 10.0.0.0/8' % (name, each) for each in value if not _is_network(each))
        values[name] = tuple(value) if isinstance(value, list) else value
    for name in ('hook_command', 'virtual_ip_command'):
        if values.get(name) and not problems and not os.path.isabs(values[name][0]):
            problems.append('%s: is %s, must begin with an absolute path' % (name, values[name][0]))
    if not problems and values['virtual_ip_command'] and not values['virtual_ip']:
        problems.append('virtual_ip_command: needs virtual_ip, the address that it claims')
    if not problems and values['virtual_ip_unicast'] and values['virtual_ip'] and (':' in values['virtual_ip']) != (':' in values['address']):
        problems.append('virtual_ip_unicast: virtual_ip and address must both be IPv4, or both IPv6')
    if 'host' in values and not problems:
        check_host_name(values['host'])
    if values.get('log_level') not in ('DEBUG', 'INFO', 'WARNING', 'ERROR'):
        problems.append('log_level: is %r, must be DEBUG, INFO, WARNING or ERROR' % (values.get('log_level'),))
    if not problems and values['history_percent'] > 100:
        problems.append('history_percent: is %g, must be at most 100' % values['history_percent'])
    if not problems and values['suspect_after_s'] < 4 * values['heartbeat_s']:
        problems.append('suspect_after_s: is %g, must be at least four times heartbeat_s, which is %g' % (values['suspect_after_s'], values['heartbeat_s']))
    if not problems:
        problems.extend(_lease_problems(values['lease_ttl_s'], values['lease_renew_s']))
    if problems:
        raise ConfigError('%s: %s' % (where, '; '.join(problems)),
                          'Known settings: %s.' % ', '.join(sorted(KEYS)))
    return Settings(**values)


def _read(path):
    try:
        with open(path, encoding='utf-8') as stream:
            return json.load(stream)
    except OSError as exc:
        raise ConfigError('%s: cannot be read: %s' % (path, exc.strerror),
                          'Run the playbook ringfleet.core.join to create it.') from exc
    except (ValueError, RecursionError) as exc:
        raise ConfigError('%s: is not valid JSON: %s' % (path, exc), 'Correct it or run the playbook ringfleet.core.join again.') from exc


def load(path):
    """Read Settings from the JSON file at ``path``. :raises ConfigError: as ``from_dict``, and if the file cannot be read."""
    return from_dict(_read(path), path)


def load_secrets(path):
    """Read Secrets from the JSON file at ``path``, which only its owner may read.

    :raises ConfigError: if the file or a value is invalid. The message never contains a secret.
    """
    data = _read(path)
    if os.stat(path).st_mode & 0o077:
        raise ConfigError('%s: can be read by users other than its owner' % path, 'Run chmod 0600 %s.' % path)
    missing = [name for name in ('store_user', 'store_password', 'seal_key')
               if not isinstance(data.get(name), str) or not data[name]]
    if missing:
        raise ConfigError('%s: does not contain %s' % (path, ', '.join(missing)), 'Run the playbook ringfleet.core.join again.')
    keys = [_key_in(data, name, path) if data.get(name) else b'' for name in ('seal_key', 'first_key', 'former_key')]
    return Secrets(data['store_user'], data['store_password'], Keyring(*keys, bool(data.get('writes_former'))), data.get('fence'), data.get('offsite'),
                   data.get('notify'), data.get('ping_url'), data.get('generation', 1), data.get('lineage', ''))


def _key_in(data, name, path):
    try:
        key = base64.b64decode(data[name], validate=True)
    except binascii.Error as exc:
        raise ConfigError('%s: %s is not valid base64' % (path, name), 'Run ringfleet.core.join again.') from exc
    if len(key) != 32:
        raise ConfigError('%s: %s has %d bytes, must have 32' % (path, name, len(key)), 'Run ringfleet.core.join again.')
    return key
