# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A Compose project of this folder on the hosts of the lab."""
from __future__ import annotations

import re
from pathlib import Path

import yaml

from integration.fleet import sh

FOLDER = Path(__file__).parent
LABEL = 'com.docker.compose.'
# The id of an image depends on the host's image store. ringfleet.move names the move that created the container.
SHORT_ID = re.compile('[0-9a-f]{12}')
OTHER_LABELS = ('ringfleet.kept_hostname', LABEL + 'image', 'ringfleet.move')
# Options with which a container can use the namespaces of another one.
SHARED = ('NetworkMode', 'IpcMode', 'PidMode')
# Docker gives an anonymous volume another name on each host.
ANONYMOUS = re.compile('[0-9a-f]{64}')


def names():
    """The folders of all projects."""
    return sorted(path.parent.name for path in FOLDER.glob('*/test.yml'))


class Project:
    """A project, its folder on the hosts, and what its test.yml declares.

    :param folder: path, or the name of a folder beside this file.
    """

    def __init__(self, folder):
        self.source = FOLDER / folder
        self.path = '/srv/%s' % self.source.name
        self.name = yaml.safe_load((self.source / 'compose.yaml').read_text(encoding='utf-8')).get('name', self.source.name)
        self.test = yaml.safe_load((self.source / 'test.yml').read_text(encoding='utf-8'))
        # The name of the project in neighbours.yaml, or '', and the host on which it stays.
        self.neighbours = '%s-neighbours' % self.source.name if (self.source / 'neighbours.yaml').exists() else ''
        self.home = None

    def copy_to(self, host):
        """Copy the folder to a host."""
        sh('docker', 'cp', str(self.source), '%s:%s' % (host.name, self.path))

    def sh(self, host, command):
        """Run a shell command in the project's folder on a host."""
        return host.sh('sh', '-c', 'cd %s && %s' % (self.path, command))

    def up(self, host):
        """Run ``docker compose up -d``."""
        self.sh(host, 'docker compose up -d')

    def up_neighbours(self, host):
        """Start the project of neighbours.yaml, if there is one."""
        self.home = host
        if self.neighbours:
            host.sh('sh', '-c', 'mkdir -p {0} && cd {0} && cat > compose.yaml && docker compose up -d'.format(self._path_of(self.neighbours)),
                    text=(self.source / 'neighbours.yaml').read_text(encoding='utf-8'))

    def _path_of(self, project):
        return self.path if project == self.name else '/srv/%s' % project

    def remove(self, host):
        """Remove the containers, networks, volumes and files of the project and its neighbours. Much faster than ``docker compose down``."""
        for project in filter(None, (self.name, self.neighbours)):
            # The watcher of a former host may put a placeholder into the folder while that is being removed.
            host.sh('sh', '-c', ('docker ps -aq {0} | xargs -r docker rm -fv; docker network ls -q {0} | xargs -r docker network rm; '
                                 'docker volume ls -q {0} | xargs -r docker volume rm; rm -rf {1} || rm -rf {1}').format(
                                     '--filter label=%s' % _label(project), self._path_of(project)))

    def containers(self, host, project=''):
        """The output of ``docker inspect`` for every container, without those that ringfleet has for it on shared networks.

        :param project: another name than that of this project.
        """
        listed = host.engine('containers', all=True, filters={'label': _label(project or self.name)})
        return [host.engine('inspect_container', each['Id']) for each in listed if 'ringfleet.helper' not in each['Labels']]

    def networks(self, host):
        """The output of ``docker network inspect`` for every network that belongs to the project."""
        return host.engine('networks', filters={'label': _label(self.name)})

    def is_healthy(self, host):
        """Whether no health check of the project fails or has yet to succeed."""
        return not host.engine('containers', filters={'label': _label(self.name), 'health': ['starting', 'unhealthy']})

    def ids(self, host):
        """{container name: id}, without the containers that share a namespace of another one.

        ``docker compose up`` recreates those after every move, because it compares the id of the other container.
        """
        return {each['Name'][1:]: each['Id'] for each in self.containers(host)
                if not any(each['HostConfig'][key].startswith('container:') for key in SHARED)}

    def state(self, host):
        """Everything that a move must keep, as a flat dictionary: settings of the containers and networks, and the files."""
        containers = self.containers(host)
        by_id = {each['Id']: each['Name'][1:] for each in containers}
        found = {'container %s: %s' % (each['Name'][1:], key): value for each in containers for key, value in _settings(each, by_id).items()}
        found.update(('network %s: %s' % (each['Name'], key), each[key]) for each in self.networks(host)
                     for key in ('Driver', 'Options', 'Labels', 'Internal', 'Attachable', 'EnableIPv6'))
        # Compose's hashes of the services tell which one "docker compose up" would recreate, for example because .env is missing.
        changing = ' '.join('-path ./%s -prune -o' % each for each in self.test.get('changes', '').split())
        lines = self.sh(host, "skip='-name *.ringfleet-* -prune -o " + changing + """'; set -f
                                 find . $skip -type f -exec sha256sum {} +
                                 find . $skip -printf '%m:%U:%G  mode of %p\\n'
                                 docker compose config --hash '*' | awk '{print $2 "  hash of service " $1}'""").splitlines()
        found.update((name, value) for value, name in (line.split('  ', 1) for line in lines))
        return found

    def _service(self, host, name, project=''):
        """The id of the container of a service."""
        return next(each['Id'] for each in self.containers(host, project) if each['Config']['Labels'][LABEL + 'service'] == name)

    def rows(self, host, service):
        """The numbers in the database of a service, in order."""
        return [int(each) for each in host.sh('docker', 'exec', self._service(host, service), 'database', self.test['rows'][service], 'read').split()]

    def write_rows(self, host, service):
        """Write up to ten rows per second until the database stops, or for five minutes. Returns the rows that it has acknowledged."""
        number, command = max(self.rows(host, service), default=0), 'database %s write $n' % self.test['rows'][service]
        return [int(each) for each in host.sh('docker', 'exec', self._service(host, service), 'sh', '-c',
                                              'n=%d; while n=$((n + 1)); [ $n -le %d ] && %s; do echo $n; sleep 0.1; done' % (
                                                  number, number + 3000, command), check=False).split()]

    def check(self, fleet, host):
        """Run the checks of test.yml until each has the expected output."""
        for check in self.test.get('checks', ()):
            def passes(check=check):
                if 'service' in check:
                    output = host.run_in(self._service(host, check['service']), check['run'])
                elif 'neighbour' in check:
                    output = self.home.run_in(self._service(self.home, check['neighbour'], self.neighbours), check['run'])
                else:
                    output = host.sh('sh', '-c', check['run'], check=False)
                assert output.strip() == check['output'].strip(), check
                return True

            fleet.until(passes, check, 60)


def _label(project):
    return '%sproject=%s' % (LABEL, project)


def _settings(inspected, by_id):
    """The settings of a container without what belongs to this copy, such as ids and addresses. Unset options are left out."""
    config, host = dict(inspected['Config']), dict(inspected['HostConfig'])
    config['Labels'] = {key: value for key, value in config['Labels'].items() if key not in OTHER_LABELS}
    if host['NetworkMode'] == 'host' or SHORT_ID.fullmatch(config['Hostname']):
        del config['Hostname']
    # Docker shows the policy "no" as Compose wrote it: with its name or without.
    host['RestartPolicy'] = dict(host['RestartPolicy'], Name=host['RestartPolicy']['Name'] or 'no')
    for key in ('MaskedPaths', 'ReadonlyPaths'):
        # The default has other files in each version of Docker. It is off with the option "systempaths=unconfined".
        host[key] = bool(host[key])
    # Compose names an external network by its id, which is another one on each host.
    networks = {each['NetworkID']: name for name, each in inspected['NetworkSettings']['Networks'].items()}
    host['NetworkMode'] = networks.get(host['NetworkMode'], host['NetworkMode'])
    for key in SHARED:
        kind, _colon, ident = host[key].partition(':')
        host[key] = '%s %s' % (kind, by_id.get(ident, ident))
    networks = {name: {'aliases': sorted({alias for alias in each['Aliases'] or () if not SHORT_ID.fullmatch(alias)}), 'links': each['Links'],
                       'addresses': each['IPAMConfig'] or None, 'options': each['DriverOpts']}
                for name, each in inspected['NetworkSettings']['Networks'].items()}
    return {'running': inspected['State']['Running'], 'networks': networks,
            'mounts': sorted((each['Type'], ANONYMOUS.sub('anonymous', each['Source']), each['Destination'], each['RW']) for each in inspected['Mounts']),
            **{key: value for table in (config, host) for key, value in table.items() if value not in (None, '', [], {}, False)}}
