# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Each module runs in check mode, for real, and a second time without a change. Its result matches its RETURN documentation."""
from __future__ import annotations

import ast
import pathlib
from concurrent.futures import ThreadPoolExecutor

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.cluster.scheduler.score import NEARLY
import yaml
from ansible_collections.ringfleet.core.plugins.module_utils.cluster.scheduler.score import NEARLY
from lab import hosts

from integration.fleet import unique_name

MODULES = pathlib.Path(__file__).resolve().parents[3] / 'plugins' / 'modules'
ALWAYS = {'changed', 'failed', 'output', 'diff', 'invocation', 'ansible_facts', 'warnings'}
INFO_MODULES = ['host_info', 'load_info', 'workload_info', 'move_info', 'event_info', 'decision_info', 'fleet_info', 'problem_info']


def documented(module):
    """The RETURN documentation of a module."""
    tree = ast.parse((MODULES / ('%s.py' % module)).read_text())
    text = next(node.value.value for node in tree.body if isinstance(node, ast.Assign) and node.targets[0].id == 'RETURN')
    return yaml.safe_load(text)


def assert_documented(module, result):
    """Assert that the result has exactly the documented keys, with the documented types."""
    expected = documented(module)
    given = {key: value for key, value in result.items() if key not in ALWAYS}
    assert set(given) == {key for key, each in expected.items() if key in given or not each['returned'].startswith('if there are')}
    kinds = {'str': str, 'int': int, 'bool': bool, 'list': (list, type(None)), 'dict': (dict, type(None)), 'float': (int, float)}
    for key, value in given.items():
        assert isinstance(value, kinds[expected[key]['type']]), key
        if expected[key].get('contains') and isinstance(value, list):
            for item in value:
                assert set(item) == set(expected[key]['contains']), key
                for field, documentation in expected[key]['contains'].items():
                    assert isinstance(item[field], kinds[documentation['type']]), (key, field)


def run_web(fleet, name):
    """Run a container that can move without downtime, and wait until the fleet manages it."""
    fleet[1].run(name, '--label', 'ringfleet.mode=start-first', '--health-interval', '1s', '--health-cmd', 'true',
                 '-e', 'TOKEN=planted-in-module-test')
    fleet.wait_for_adoption(name)
    return name


@pytest.fixture
def web(fleet, name):
    """A container for one test."""
    return run_web(fleet, name)


@pytest.fixture(scope='module')
def unchanged(fleet):
    """A container for all tests that change nothing."""
    for name in unique_name(fleet):
        yield run_web(fleet, name)


@pytest.fixture(scope='module')
def info_results(fleet, unchanged):
    """{module: its results in check mode and without}. Two run at the same time, because each waits half of its time."""
    fleet.until(lambda: fleet[1].call('load.info', name=unchanged)['hosts'][0]['workloads'], 'the load of %s' % unchanged)
    with ThreadPoolExecutor(2) as pool:
        runs = {module: [pool.submit(fleet[1].module, module, check_mode) for check_mode in (True, False)] for module in INFO_MODULES}
    return {module: [run.result() for run in pair] for module, pair in runs.items()}


@pytest.mark.parametrize('module', INFO_MODULES)
def test_info_modules_change_nothing_and_match_their_documentation(info_results, module):
    for result in info_results[module]:
        assert not result['failed'], result['output']
        assert result['changed'] is False
        assert_documented(module, result)
        assert 'planted-in-module-test' not in result['output']


def test_migrate_is_idempotent_and_has_a_check_mode(fleet, web):
    arguments = {'name': web, 'host': fleet[2].name}
    planned = fleet[3].module('migrate', True, **arguments)
    assert (planned['failed'], planned['changed'], planned['move']) == (False, True, None)
    for line in ('--- before', '-    "owner": "%s"' % fleet[1].name, '+    "owner": "%s"' % fleet[2].name):
        assert line in planned['output']
    assert fleet.row(web)['owner'] == fleet[1].name
    moved = fleet[3].module('migrate', **arguments)
    assert (moved['failed'], moved['changed'], moved['move']['outcome']) == (False, True, 'done')
    assert_documented('migrate', moved)
    fleet.assert_runs_once(web)
    assert fleet.row(web)['owner'] == fleet[2].name
    again = fleet[3].module('migrate', **arguments)
    assert (again['failed'], again['changed'], again['move']) == (False, False, None)
    move = fleet[1].module('move_info', name=web)['moves'][0]
    assert (move['outcome'], move['by'].endswith('by Ansible')) == ('done', True)
    kinds = [each['kind'] for each in fleet[1].module('event_info')['events'] if each['name'] == web]
    assert kinds == ['adopted', 'moved', 'effective']


def test_migrate_to_the_best_host_chooses_the_host_with_the_best_score(fleet, web):
    def best_target():
        answer = fleet[2].module('target_info', name=web)
        return answer if answer['target'] and not any('never measured' in str(each) for each in fleet.candidates(answer)) else None

    best = fleet.until(best_target, 'every route to be measured')
    assert_documented('target_info', best)
    assert best['source'] == fleet[1].name
    planned = fleet[2].module('migrate', True, name=web, host='best')
    assert set(planned['predicted']) == {fleet[1].name, planned['target']}
    moved = fleet[2].module('migrate', name=web, host='best')
    assert_documented('migrate', moved)
    assert fleet.row(web)['owner'] == moved['target'] != fleet[1].name
    decision = fleet[3].module('decision_info', name=web)['decisions'][0]
    assert decision['choice'] == moved['target']
    weights = decision['weights']
    scores = {each['host']: (each['C'] * weights['alpha'] + each['M'] * weights['beta']) / (each['T'] * weights['tau'])
              for each in decision['candidates'] if not each['excluded']}
    # Among scores that are nearly the best, the host with fewer applications wins.
    assert scores[decision['choice']] >= NEARLY * max(scores.values())


def test_fleet_is_idempotent_and_has_a_check_mode(fleet):
    assert fleet[1].module('fleet', True, beta=3)['changed']
    assert fleet[1].module('fleet_info')['weights'] == {'alpha': 1.0, 'beta': 1.0, 'tau': 1.0}
    try:
        done = fleet[1].module('fleet', beta=3)
        assert (done['changed'], done['weights']) == (True, {'alpha': 1.0, 'beta': 3.0, 'tau': 1.0})
        assert_documented('fleet', done)
        assert not fleet[2].module('fleet', beta=3)['changed']
        assert 'Weights must be greater than 0' in fleet[2].module('fleet', alpha=0)['msg']
    finally:
        fleet[1].module('fleet', alpha=1, beta=1, tau=1)


def test_container_lock_is_idempotent_has_a_check_mode_and_refuses_others(fleet, web):
    wanted = {'name': web, 'by': 'ada', 'reason': 'nightly backup', 'duration': 600}
    planned = fleet[2].module('workload_lock', True, **wanted)
    assert (planned['failed'], planned['changed'], planned['lock']['by']) == (False, True, 'ada')
    assert '+    "by": "ada"' in planned['output']
    assert fleet.row(web)['locked_by'] == ''
    done = fleet[2].module('workload_lock', **wanted)
    assert (done['changed'], done['lock']['reason']) == (True, 'nightly backup')
    assert_documented('workload_lock', done)
    assert (fleet.row(web)['locked_by'], 0 < fleet.row(web)['lock_s'] <= 600) == ('ada', True)
    again = fleet[3].module('workload_lock', **wanted)
    assert (again['failed'], again['changed']) == (False, False)
    other = fleet[3].module('workload_lock', name=web, by='bob', reason='restore')
    assert other['failed']
    assert 'is locked by ada (nightly backup) until ' in other['msg']
    for refused in (fleet[1].module('migrate', name=web, host=fleet[2].name), fleet[3].module('workload_lock', name=web, by='bob', state='absent')):
        assert refused['failed']
        assert 'is locked by ada (nightly backup) until ' in refused['msg']
    fleet.assert_runs_once(web)
    released = fleet[1].module('workload_lock', name=web, by='ada', state='absent')
    assert (released['changed'], released['lock']['by']) == (True, '')
    assert_documented('workload_lock', released)
    assert not fleet[1].module('workload_lock', name=web, by='ada', state='absent')['changed']
    assert fleet[2].module('workload_lock', name=web, reason='any')['lock']['by'] not in ('', 'ada')
    assert fleet[2].module('workload_lock', name=web, by='bob', state='absent', force=True)['changed']


def test_every_member_knows_how_many_hosts_may_fail(fleet, unchanged):
    def knows(host):
        failover = host.module('fleet_info')['failover']
        assert (failover['armed'], failover['tolerance']['hosts']) == (True, 1)
        assert 'some data may have no quorum (3 copies)' in failover['tolerance']['reasons'][0]
        return True

    # After a pause of its own, a host judges no other for a moment.
    fleet.each(lambda host: fleet.until(lambda: knows(host), 'its judgement', 30))
    fleet.until(lambda: 'Can tolerate the loss of 1 more host' in fleet[1].sh('ringfleet', 'status', check=False), 'the status')


def test_failover_plan_changes_nothing_and_matches_its_documentation(fleet, unchanged):
    for check_mode in (True, False):
        result = fleet[2].module('failover_plan', check_mode, fail=False)
        assert not result['failed'], result['output']
        assert (result['changed'], result['armed'], result['copies']) == (False, True, 3)
        assert_documented('failover_plan', result)
        assert {each['host'] for each in result['hosts']} == {host.name for host in fleet.hosts}
    (source,) = [each for each in result['hosts'] if each['host'] == fleet[1].name]
    assert unchanged in [each['name'] for each in source['takes']]
    # After the loss of one host, two of three copies remain: a quorum of every row.
    assert source['rows'] == {'share': 0.0, 'workloads': [], 'hosts': [], 'reason': '', 'unknown': []}


def test_status_warns_of_a_pinned_container_that_would_stay_down(fleet, name):
    fleet[2].run(name, '-v', '/tmp:/mnt')
    fleet.wait_for_adoption(name)

    def in_plan():
        (plan,) = fleet[1].call('failover.plan', hosts=[fleet[2].name])['hosts']
        return [each for each in plan['waits'] if each['name'] == name and 'bind mount /tmp' in each['reason']]

    fleet.until(in_plan, 'the failover plan to include %s' % name)
    assert 'application %s stays down: ' % name in fleet[1].sh('ringfleet', 'status', check=False)
    assert 'application %s stays down: ' % name not in fleet[1].sh('ringfleet', 'status', '--accept', name, check=False)


def test_cleanup_is_idempotent_and_has_a_check_mode(fleet, web):
    fleet[2].run(web, '--label', 'ringfleet.move=long-ago')
    fleet.until(lambda: fleet[2].call('workload.info', name=web)['workloads'][0]['local_status'] == 'copy of a move', 'the copy')
    left = fleet[2].inspect(web)['Id']
    # The copy is kept until the owner has reported that it has the container.
    fleet.until(lambda: fleet[2].call('cleanup.check', name=web)['removed'], 'the report of its owner')
    planned = fleet[2].module('cleanup', True, name=web)
    assert (planned['changed'], [each['instance'] for each in planned['removed']]) == (True, [left])
    assert fleet[2].inspect(web)
    done = fleet[2].module('cleanup', name=web)
    assert (done['changed'], [each['instance'] for each in done['removed']]) == (True, [left])
    assert_documented('cleanup', done)
    assert fleet[2].inspect(web) is None
    again = fleet[2].module('cleanup', name=web)
    assert (again['changed'], again['removed']) == (False, [])
    fleet.assert_runs_once(web)


def test_container_is_idempotent_and_has_a_check_mode(fleet, web):
    before = fleet[1].inspect(web)
    for state, owner in (('released', ''), ('managed', fleet[1].name)):
        owner_before = fleet.row(web)['owner']
        planned = fleet[2].module('workload', True, name=web, state=state)
        assert (planned['failed'], planned['changed'], planned['names']) == (False, True, [web])
        assert '+    "%s": "%s"' % (web, state) in planned['output']
        assert fleet.row(web)['owner'] == owner_before
        done = fleet[2].module('workload', name=web, state=state)
        assert (done['failed'], done['changed'], done['names']) == (False, True, [web])
        assert_documented('workload', done)
        assert fleet.row(web)['owner'] == owner
        again = fleet[3].module('workload', name=web, state=state)
        assert (again['failed'], again['changed']) == (False, False)
    after = fleet[1].inspect(web)
    assert (after['Id'], after['State']['StartedAt'], after['HostConfig']['RestartPolicy']) == (
        before['Id'], before['State']['StartedAt'], before['HostConfig']['RestartPolicy'])


def test_a_released_container_stays_released_after_a_restart_of_the_watcher(fleet, web):
    fleet[3].module('workload', pattern=web, state='released')
    fleet[1].sh('systemctl', 'restart', 'ringfleet-watcher')
    fleet.until(lambda: fleet[1].call('workload.info', name=web)['workloads'][0]['local_status'] == 'released', 'the watcher to be back')
    assert fleet.row(web)['owner'] == ''


def test_a_move_copies_an_image_that_only_the_source_has(fleet, name):
    image = '%s:1' % name
    fleet[1].docker('run', '--name', '%s-made' % name, '--label', 'rflab=it', 'rflab-web:1', 'touch', '/made')
    fleet[1].docker('commit', '%s-made' % name, image)
    fleet[1].docker('rm', '%s-made' % name)
    try:
        fleet[1].run(name, '--health-interval', '1s', '--health-cmd', 'test -e /made', image=image, command=('/bin/web',))
        fleet.wait_for_adoption(name)
        result = fleet[1].module('migrate', name=name, host=fleet[3].name)
        assert not result['failed'], result['output']
        assert {'target image wanted', 'source image sent'} <= {each['step'] for each in result['move']['steps']}
        fleet.assert_runs_once(name)
        assert fleet[3].sh('ls', '/var/lib/ringfleet/transfer/incoming') == ''
    finally:
        fleet.remove(name)
        for host in fleet.hosts:
            host.docker('rmi', '-f', image, check=False)


@pytest.mark.parametrize('arguments, message', [
    ({'name': 'nobody-at-all', 'host': hosts.name(2)}, 'No application nobody-at-all is managed'),
    ({'name': 'not a name', 'host': hosts.name(2)}, 'is not a container name'),
    ({'name': 'WEB', 'host': hosts.name(77)}, 'No host %s in the fleet. Hosts: %s' % (hosts.name(77), hosts.name(1))),
    ({'name': 'WEB', 'host': '-'}, 'is not a host name')])
def test_errors_name_the_wrong_container_or_host(fleet, unchanged, arguments, message):
    result = fleet[1].module('migrate', **dict(arguments, name=arguments['name'].replace('WEB', unchanged)))
    assert result['failed']
    assert message in result['msg']
    fleet.assert_runs_once(unchanged)


def test_a_pinned_container_is_not_moved(fleet, name):
    fleet[1].run(name, '-v', '/tmp:/mnt')
    fleet.wait_for_adoption(name)
    result = fleet[1].module('migrate', name=name, host=fleet[2].name)
    assert result['failed']
    assert 'cannot move: bind mount /tmp holds more than this project' in result['msg']
    fleet.assert_runs_once(name)


def test_a_target_declines_if_a_port_is_taken(fleet, name):
    fleet[2].docker('run', '-d', '--name', 'it-port', '--label', 'rflab=it', '-p', '8097:80', 'rflab-web:1')
    fleet[1].run(name, '-p', '8097:80')
    fleet.wait_for_adoption(name)
    result = fleet[1].module('migrate', name=name, host=fleet[2].name)
    assert result['failed']
    assert 'port 8097/tcp is taken on %s by container it-port' % fleet[2].name in result['msg']
    fleet.assert_runs_once(name)


def test_members_of_the_group_docker_may_read_and_others_may_not(fleet):
    def run_as(group, *command):
        return fleet[1].sh('setpriv', '--reuid', 'nobody', '--regid', group, '--clear-groups', 'sh', '-c', 'ringfleet %s 2>&1' % ' '.join(command), check=False)

    assert fleet[2].name in run_as('docker', 'hosts')
    assert 'Only root may do this' in run_as('docker', 'pause', 'test')
    assert 'No permission for the socket' in run_as('nogroup', 'hosts')
