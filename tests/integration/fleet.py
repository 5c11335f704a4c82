# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Real hosts with a real ring, controlled and checked from outside."""
from __future__ import annotations

import json
import os
import subprocess
import time
import uuid
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing, contextmanager

import docker
import requests
from lab import hosts as lab_hosts, inventory, preloaded
from lab.shell import PAUSED, completed

from integration.relay import Relay

IMAGE = 'rflab-web:1'
# The version of the API that all engines of the lab speak (Docker 20.10).
API = '1.41'


def sh(*argv, check=True, text=None):
    """Run a command on this machine and return its standard output."""
    done = completed(argv, input=text)
    if check and done.returncode:
        raise AssertionError('%s ended with %d: %s%s' % (' '.join(argv), done.returncode, done.stdout[-2000:], done.stderr[-2000:]))
    return done.stdout


def summary(output):
    """The failed and changed tasks of a playbook run in one line, failures first. Test reports show only the first line of an output."""
    task, found = '', []
    for line in output.splitlines():
        if line.startswith(('TASK [', 'RUNNING HANDLER [')):
            task = line.split('[', 1)[1].split(']')[0]
        elif line.startswith(('fatal:', 'failed:', 'changed:', '[ERROR]')):
            found.append('%s: %s' % (task, line[:200]))
        elif line.lstrip().startswith(('"FAILED ', '"skipped ')):
            found.append('drill: %s' % line.strip())
    return '; '.join(sorted(found, key=lambda each: ': changed:' in each))


class Host:
    """One host of the lab."""

    def __init__(self, name):
        self.name = name
        self.relay = Relay(name)

    def sh(self, *argv, check=True, text=None):
        """Run a command on the host and return its standard output."""
        return sh('docker', 'exec', '-i', self.name, *argv, check=check, text=text)

    def docker(self, *argv, check=True):
        """Run ``docker`` on the host."""
        return self.sh('docker', *argv, check=check).strip()

    def run(self, name, *options, image=IMAGE, command=()):
        """Start a managed container and return its ID."""
        return self.docker('run', '-d', '--name', name, '--label', 'ringfleet.managed=true', '--label', 'rflab=it',
                           *options, image, *command)

    def engine(self, method, /, *arguments, **options):
        """Call a method of docker.APIClient for the engine of this host. Much faster than ``docker``, which needs several processes.

        :raises AssertionError: the engine refused or did not answer.
        """
        try:
            with closing(docker.APIClient(version=API)) as outer:
                pid = outer.inspect_container(self.name)['State']['Pid']
            with closing(docker.APIClient('unix:///proc/%d/root/run/docker.sock' % pid, version=API)) as inner:
                return getattr(inner, method)(*arguments, **options)
        except (docker.errors.DockerException, requests.RequestException) as exc:
            raise AssertionError('%s on %s: %s' % (method, self.name, exc)) from exc

    def run_in(self, container, command):
        """Run a shell command in a container, and return its standard output, also if it fails. Waits for the pause of a copy."""
        try:
            output = self.engine('exec_start', self.engine('exec_create', container, ['sh', '-c', command], stderr=False)['Id']).decode()
        except AssertionError as exc:
            output = str(exc)
            if not PAUSED.search(output):
                raise
        return self.sh('docker', 'exec', container, 'sh', '-c', command, check=False) if PAUSED.search(output) else output

    def inspect(self, name):
        """The output of ``docker inspect`` for a container. None if it is missing or the host is down."""
        try:
            return self.engine('inspect_container', name)
        except AssertionError:
            return None

    def call(self, method, /, **params):
        """Send a request to the watcher's socket with the installed client."""
        return self.relay.ask(method, params)

    def module(self, name, check_mode=False, /, **arguments):
        """Run a module of this collection on the host and return its result, with ``failed`` and ``output``."""
        return self.ansible('ringfleet.core.%s' % name, check_mode, **arguments)

    def ansible(self, name, check_mode=False, /, **arguments):
        """Run any module on the host and return its result, with ``failed`` and ``output``."""
        _code, output, errors = preloaded.run('ansible', '-i', str(inventory.FILE), self.name, '-m', name,
                                              *(['-a', json.dumps(arguments)] if arguments else []), *(['--check', '--diff'] if check_mode else []))
        for line in output.splitlines():
            if '=> {' in line:
                result = json.loads(output[output.index('=> {') + 3:])
                return dict(result, failed='FAILED!' in line, output=output + errors)
        raise AssertionError('no result: %s%s' % (output, errors))


class Fleet:
    """Joined hosts; ``fleet[1]`` is the first."""

    def __init__(self, names):
        self.hosts = [Host(name) for name in names]

    def __getitem__(self, number):
        return self.hosts[number - 1]

    @staticmethod
    def playbook(name, *options, collections=None, drill=False):
        """Run a playbook of the collection on the lab and return (exit status, output after a summary line).

        :param collections: ANSIBLE_COLLECTIONS_PATH, to run another version of the collection.
        :param drill: whether join and upgrade end with a drill, which takes a minute.
        """
        options += () if drill or collections else ('-e', 'ringfleet_drill=false')
        argv = ['ansible-playbook', '-i', str(inventory.FILE), 'ringfleet.core.%s' % name, *options]
        if collections:
            done = subprocess.run(argv, capture_output=True, text=True, check=False, env=dict(os.environ, ANSIBLE_COLLECTIONS_PATH=collections))
            code, output, errors = done.returncode, done.stdout, done.stderr
        else:
            code, output, errors = preloaded.run(*argv)
        return code, '%s\n%s' % (summary(output), output + errors)

    @staticmethod
    def changes(output):
        """{host: number of changed tasks} of a playbook run."""
        lines = [line.split() for line in output[output.index('PLAY RECAP'):].splitlines() if 'changed=' in line]
        return {words[0]: int(next(word for word in words if word.startswith('changed=')).split('=')[1]) for words in lines}

    def until(self, condition, what, limit_s=120):
        """Wait until the condition returns something true, and return it. A request that fails is repeated; after ``limit_s`` its error is raised."""
        began = time.monotonic()
        deadline = began + limit_s
        while True:
            try:
                answer = condition()
            except AssertionError as exc:
                answer, failed = None, exc
            else:
                failed = None
            if answer:
                return answer
            if failed and time.monotonic() >= deadline:
                raise failed
            assert time.monotonic() < deadline, 'waited %d s for %s; last: %r' % (limit_s, what, answer)
            # A request starts several processes: ask less often the longer it takes.
            time.sleep(min(1.5, 0.2 + (time.monotonic() - began) / 20))

    def each(self, call):
        """The results of a function of a host for all hosts, which run it at the same time."""
        with ThreadPoolExecutor(len(self.hosts)) as pool:
            return list(pool.map(call, self.hosts))

    def candidates(self, answer):
        """The candidates of a decision without the hosts that have left, whose routes are never measured again."""
        return [each for each in answer['candidates'] if each['host'] in [host.name for host in self.hosts]]

    def row(self, name):
        """The container as workload.info shows it, or None."""
        found = self[1].call('workload.info')['workloads']
        return next((each for each in found if each['name'] == name), None)

    def wait_for_adoption(self, *names):
        """Wait until the fleet has adopted these containers."""
        self.until(lambda: {each['name'] for each in self[1].call('workload.info')['workloads'] if each['owner']}
                   >= set(names), 'adoption of %s' % ', '.join(names))

    def wait_for_move(self, ident, limit_s=180):
        """Wait until source and target have finished a move, and return it."""
        def finished_move():
            move = self[3].call('move.info', id=ident)['moves'][0]
            finished = move['source_step'] in ('cleaned', 'aborted') and (
                move['target_step'] in ('done', 'withdrawn', '') or move['outcome'] == 'done')
            return move if finished else None
        return self.until(finished_move, 'the end of move %s' % ident, limit_s)

    def move(self, name, target):
        """Move a workload to a Host, unless it runs there."""
        self.until(lambda: not self.row(name)['move'], 'the end of the last move')
        if self.row(name)['owner'] != target.name:
            move = self.wait_for_move(self[3].call('move.ask', name=name, target=target.name)['id'])
            assert move['outcome'] == 'done', move

    def wait_until_alive(self):
        """Wait until every host sees all others alive."""
        def sees_all(host):
            found = {each['host']: (each['state'], each['liveness']['status']) for each in host.call('host.info')['hosts']}
            return {found.get(each.name) for each in self.hosts} == {('normal', 'alive')}

        self.until(lambda: all(map(sees_all, self.hosts)), 'all hosts to be back', 300)

    @contextmanager
    def without(self, lost):
        """Cut the power of a Host. At the end, start it and wait until it is back."""
        lab_hosts.kill(lost.name)
        try:
            yield
        finally:
            sh('docker', 'start', lost.name)
            self.wait_until_alive()

    def copies(self, name):
        """[(host, state, container ID)] of every copy."""
        found = zip(self.hosts, self.each(lambda host: host.inspect(name)), strict=True)
        return [(host.name, inspected['State']['Status'], inspected['Id']) for host, inspected in found if inspected]

    def assert_runs_once(self, name):
        """Assert that there is exactly one copy, that it runs, and that it is the one in the container's row."""
        copies, row = self.copies(name), self.row(name)
        assert copies == [(row['owner'], 'running', row['instance'])]
        assert row['move'] == ''

    def remove(self, *names):
        """Remove containers from all hosts. Their rows are released a little later."""
        self.each(lambda host: host.docker('rm', '-f', *names, check=False))


def join(names):
    """Yields the Fleet of these hosts. Joins them unless they are members, and removes the remaining test containers at the end."""
    inventory.write(names)
    made = Fleet(names)
    if not all(host.sh('systemctl', 'is-active', 'ringfleet-watcher', check=False).strip() == 'active' for host in made.hosts):
        code, output = made.playbook('join')
        assert code == 0, output
    for host in made.hosts:
        made.until(lambda host=host: host.call('watcher.status')['registered'], '%s to be registered' % host.name)
    for host in made.hosts:
        made.until(lambda host=host: {each['liveness']['status'] for each in host.call('host.info')['hosts'] if each['host'] in names} == {'alive'},
                   '%s to see all hosts alive' % host.name)
    yield made
    for host in made.hosts:
        left = host.docker('ps', '-aq', '--filter', 'label=rflab=it', check=False).split()
        if left:
            host.docker('rm', '-f', *left, check=False)
        host.relay.close()


def unique_name(fleet):
    """Yields a container name for one test, and removes the container at the end."""
    made = 'it-%s' % uuid.uuid4().hex[:8]
    yield made
    fleet.remove(made)
