# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Anomalies of real containers: four that cause their problem themselves, one with too many errors in its log, and an overloaded host.

The first four are never severe and never move."""
from __future__ import annotations

import uuid

import pytest

SHELL = ('--entrypoint', '/bin/sh')
# An own fault must not become severe for this long, well over the three rounds that a verdict takes.
OBSERVED_S = 60
LOG_LIMIT = '5/m ERROR'
FAULTS = {
    'oom': (('--memory', '24m', '--memory-swap', '24m', '--restart', 'always', *SHELL), ('-c', 'x=0123456789abcdef; while :; do x=$x$x; done')),
    'throttled': (('--cpus', '0.05', *SHELL), ('-c', 'while :; do :; done')),
    'crash': (('--restart', 'always', *SHELL), ('-c', 'exit 1')),
    'sick': (('--health-cmd', 'false', '--health-interval', '2s', '--health-retries', '1'), ())}
REASONS = {
    'oom': 'at its own memory limit of 24 MiB', 'throttled': 'throttled at its own CPU limit of 0.05 cores', 'crash': 'in a crash loop',
    'sick': 'its health check fails and nothing on its host explains it'}
NOISY = (('--label', 'ringfleet.log.errors=%s' % LOG_LIMIT, *SHELL), ('-c', 'while :; do echo an ERROR; sleep 1; done'))


class Containers:
    """The containers of these tests by what they do ("oom", "noisy" ...), and all load reports seen so far."""

    def __init__(self, fleet):
        self.fleet = fleet
        self.suffix = uuid.uuid4().hex[:6]
        self.seen = []

    def name(self, what):
        return 'it-%s-%s' % (what, self.suffix)

    def run(self, number, what, options=(), command=()):
        self.fleet[number].run(self.name(what), *options, command=command)

    def reports(self):
        """{what: current load report}."""
        hosts = self.fleet[1].call('load.info')['hosts']
        found = {each['name'].split('-')[1]: each for host in hosts for each in host['workloads']
                 if each['name'].endswith('-' + self.suffix)}
        self.seen.extend(found.items())
        return found

    def until(self, what, level, *words):
        """Wait for an anomaly of this level whose reasons contain all ``words``, and return the load report."""
        def matching_report():
            report = self.reports().get(what)
            reasons = '; '.join(report['reasons']) if report else ''
            return report if report and report['anomaly'] == level and all(word in reasons for word in words) else None
        return self.fleet.until(matching_report, 'anomaly %s of %s: %s' % (level, self.name(what), ', '.join(words)), 240)

    @staticmethod
    def host(what):
        """The number of the host on which it runs. The unhealthy container is apart from the busy ones, which could explain its state.

        Only the first host has limits on every machine.
        """
        return 2 if what == 'sick' else 1

    def assert_idle(self, number):
        """Assert that the load of a host cannot be the cause of an anomaly. Returns True."""
        load = self.load(number)
        assert not load['unjudged'] and not load['overloaded'] and load['cpu_used'] < load['cpu_capacity'] / 2, load
        return True

    def load(self, number):
        return self.fleet[number].call('host.info', name=self.fleet[number].name)['hosts'][0]['load']


@pytest.fixture(scope='module')
def containers(fleet):
    made = Containers(fleet)
    # Load from an earlier test, or from the parts of "make test" that run in the background, would count as a cause of the anomalies.
    for number in (1, 2, 3):
        fleet.until(lambda number=number: made.assert_idle(number), '%s to be idle' % fleet[number].name, 900)
    for what, (options, command) in FAULTS.items():
        made.run(made.host(what), what, options, command)
    made.run(3, 'noisy', *NOISY)
    made.run(3, 'plain')
    fleet.wait_for_adoption(*(made.name(what) for what in (*FAULTS, 'noisy', 'plain')))
    made.rows = {what: fleet.row(made.name(what)) for what in FAULTS}
    yield made
    fleet.remove(*(made.name(what) for what in (*FAULTS, 'noisy', 'plain', 'loud', 'quiet', 'burner')))


@pytest.mark.parametrize('what', FAULTS)
def test_a_problem_that_a_container_causes_itself_is_its_own_fault(containers, what):
    report = containers.until(what, 'mild', REASONS[what])
    assert report['own_fault']
    assert report['host'] == containers.fleet[containers.host(what)].name


def test_log_errors_alone_are_a_mild_anomaly(containers):
    report = containers.until('noisy', 'mild', LOG_LIMIT)
    assert (report['reasons'], report['own_fault']) == (['its log has more errors than "%s" allows' % LOG_LIMIT], False)


def test_an_exit_is_an_anomaly_unless_the_user_stopped_the_container(containers, name):
    containers.fleet[1].docker('stop', '-t', '0', containers.name('throttled'))
    containers.fleet.until(lambda: containers.fleet.row(containers.name('throttled'))['desired_state'] == 'stopped', 'the desired state to change')
    containers.fleet[2].run(name, *SHELL, command=('-c', 'sleep 10; exit 3'))

    def exit_report():
        found = containers.fleet[2].call('load.info', name=name)['hosts'][1]['workloads']
        return found[0] if found and found[0]['reasons'] else None

    # An earlier test may have moved a container to this host. There are no verdicts for a minute after that.
    containers.fleet.until(lambda: not containers.load(2)['unjudged'], '%s to be judged' % containers.fleet[2].name, 240)
    report = containers.fleet.until(exit_report, 'the anomaly of %s' % name)
    assert (report['anomaly'], report['own_fault'], report['reasons']) == ('mild', True, ['it exited by itself with code 3'])
    assert containers.until('throttled', 'none')['reasons'] == []


def test_a_container_never_moves_because_of_its_own_fault(containers):
    def observed_long_enough():
        containers.reports()
        times = {what: [report['sampled_at'] for other, report in containers.seen if other == what] for what in FAULTS}
        return all(max(each) - min(each) > OBSERVED_S * 1000 for each in times.values())

    containers.fleet.until(observed_long_enough, 'a minute of reports')
    for what, report in containers.seen:
        assert what not in FAULTS or report['anomaly'] != 'severe', (what, report)
    for what, before in containers.rows.items():
        row = containers.fleet.row(containers.name(what))
        assert (row['owner'], row['epoch'], row['instance']) == (before['owner'], before['epoch'], before['instance'])


def test_no_container_is_judged_during_and_shortly_after_a_move(containers):
    ident = containers.fleet[1].call('move.ask', name=containers.name('plain'), target=containers.fleet[1].name, by='test')['id']
    containers.fleet.until(lambda: 'a move' in containers.load(3)['unjudged'], 'the host to suspend its verdicts')
    assert containers.fleet.wait_for_move(ident)['outcome'] == 'done'
    containers.fleet.until(lambda: containers.load(3)['unjudged'] == 'no verdict until 60 s after a move', 'the minute after')
    assert 'no verdict' in containers.fleet[3].sh('ringfleet', 'hosts')
    assert all(each['anomaly'] == 'none' for host in containers.fleet[1].call('load.info', host=containers.fleet[3].name)['hosts']
               for each in host['workloads'])


def test_an_overloaded_host_is_a_mild_anomaly_and_severe_with_log_errors(containers):
    """Only the first host knows its CPU limit on every machine. This test comes last, because the overload would explain the faults there."""
    containers.fleet.remove(*map(containers.name, FAULTS))
    containers.run(1, 'loud', *NOISY)
    containers.run(1, 'quiet')
    # The low CPU share overloads the host but leaves enough CPU to its ring node.
    containers.fleet[1].docker('run', '-d', '--name', containers.name('burner'), '--label', 'rflab=it', '--cpu-shares', '64', *SHELL, 'rflab-web:1',
                               '-c', 'while :; do :; done & while :; do :; done')
    try:
        (reason,) = containers.fleet.until(lambda: containers.load(1)['overloaded'], 'the overload of %s' % containers.fleet[1].name, 240)
        assert 'processes wait for it' in reason
        metrics = containers.until('quiet', 'mild', 'its host is overloaded')
        assert (metrics['reasons'], metrics['own_fault']) == (['its host is overloaded'], False)
        both = containers.until('loud', 'severe', LOG_LIMIT, 'its host is overloaded')
        assert (len(both['reasons']), both['own_fault']) == (2, False)
    finally:
        containers.fleet[1].docker('rm', '-f', containers.name('burner'))
