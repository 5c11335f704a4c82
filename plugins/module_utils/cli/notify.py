# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The command about notifications."""

from __future__ import annotations

from argparse import Namespace

from ..errors import ConfigError, EngineError
from ..rpc.client import Client
from .data import Answer

# A message, a ping, and the way to another host.
_TEST_S = 300.0
_REMEDY = 'Set ringfleet_notify, and run the playbook join.'


def notify(client: Client, arguments: Namespace) -> Answer:
    """Show who sends notifications and what was told, or send a test from every host."""
    answer = client.call('notify.info')
    if arguments.test:
        return _test(client, answer['hosts'])
    if not answer['urls']:
        return answer, '%s sends no notifications. %s' % (answer['observer'], _REMEDY), True
    return answer, '\n'.join([
        '%s sends the notifications.' % answer['sender'] if answer['sender']
        else 'The watcher has just started, and does not know the sender yet.',
        *('TOLD: %s' % each for each in answer['open']),
        *('WAITING: %s' % each for each in answer['waiting']),
        *('PROBLEM: %s' % each for each in answer['failures'])]), not answer['failures']


def _test(client: Client, hosts: list[str]) -> Answer:
    client.timeout_s = _TEST_S
    results: dict[str, dict[str, str]] = {}
    for host in hosts:
        try:
            results[host] = client.call('notify.test', host=host)
        except EngineError as exc:
            results[host] = {'its watcher': exc.message}
    if not any(results.values()):
        raise ConfigError('No host has a URL for notifications', _REMEDY)
    lines = [line for host, found in results.items() for line in [
        '%s: %s: %s' % (host, name, 'FAILED: ' + failure if failure else 'sent')
        for name, failure in found.items()] or ['%s: has no URL' % host]]
    return {'hosts': results}, '\n'.join(lines), not any(
        failure for found in results.values() for failure in found.values())
