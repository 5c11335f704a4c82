# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The quick start of README.md, as written, on bare hosts with cgroup v2: from the clone to a host that loses power.

Only the addresses, the image and the source of Cassandra differ, because the lab has no internet access."""
from __future__ import annotations

import json
import os
import re
import subprocess
import urllib.error
import urllib.request

import pytest
from gates.part import ROOT
from integration.fleet import IMAGE, Fleet, sh
from lab import hosts, inventory, jars, restic

BLOCK = re.compile(r'^   ```(sh|yaml)\n(.*?)^   ```$', re.MULTILINE | re.DOTALL)


def blocks():
    """The (language, text) of the code blocks of the quick start."""
    text = (ROOT / 'README.md').read_text(encoding='utf-8').partition('## Quick start')[2].partition('\n## ')[0]
    return [(kind, re.sub('^   ', '', body, flags=re.MULTILINE)) for kind, body in BLOCK.findall(text)]


@pytest.fixture
def run(tmp_path):
    """Runs a command as a user of a machine on which only Ansible is installed, in a folder of its own."""
    environment = dict(os.environ, ANSIBLE_COLLECTIONS_PATH=str(tmp_path / 'collections'), ANSIBLE_PRIVATE_KEY_FILE=str(tmp_path / 'key'),
                       ANSIBLE_HOST_KEY_CHECKING='False', ANSIBLE_NOCOLOR='1')

    def command(text):
        done = subprocess.run(text, shell=True, cwd=tmp_path, env=environment, capture_output=True, text=True, check=False)
        assert done.returncode == 0, done.stdout[-4000:] + done.stderr[-4000:]
        return done.stdout

    return command


@pytest.fixture
def bare(tmp_path):
    """New hosts without ringfleet. Their user admin has sudo and the key of the test."""
    hosts.down()
    made = Fleet(hosts.up(3, mixed=False))
    sh('ssh-keygen', '-q', '-t', 'ed25519', '-N', '', '-f', str(tmp_path / 'key'))
    for host in made.hosts:
        host.sh('sh', '-c', 'useradd -m -p "*" admin && echo "admin ALL=NOPASSWD: ALL" > /etc/sudoers.d/admin')
        host.sh('runuser', '-u', 'admin', '--', 'sh', '-c', 'mkdir -m 700 ~admin/.ssh && cat > ~admin/.ssh/authorized_keys',
                text=(tmp_path / 'key.pub').read_text(encoding='utf-8'))
    yield made
    # No other test can use this fleet, because it knows its hosts by other names than the lab.
    hosts.down()


def answers(port):
    """The hosts at which a port answers."""
    found = []
    for number in (1, 2, 3):
        try:
            urllib.request.urlopen('http://%s:%d/' % (hosts.address(number), port), timeout=3).close()
        except (OSError, urllib.error.URLError):
            continue
        found.append(number)
    return found


def test_the_quick_start_works_as_written(bare, run, tmp_path):
    (_sh, install), (_yaml, listed), (_sh, join), (_yaml, project) = blocks()
    assert [host.engine('info')['CgroupVersion'] for host in bare.hosts] == ['2', '2', '2']
    assert len(install.splitlines()) == 1
    run('cd %s && %s' % (ROOT, install))
    archive = jars.archive()
    (tmp_path / 'hosts.yml').write_text(re.sub(r'10\.0\.0\.1(\d)', lambda found: hosts.address(int(found.group(1))), listed), encoding='utf-8')
    (tmp_path / 'group_vars').mkdir()
    (tmp_path / 'group_vars' / 'ringfleet.yml').write_text(json.dumps({
        'ringfleet_cassandra_archive': str(archive), 'ringfleet_cassandra_checksum': 'sha256:%s' % jars.sha256(archive),
        'ringfleet_restic_archive': str(restic.archive()), 'ringfleet_cache': str(inventory.LAB_CACHE / 'controller')}), encoding='utf-8')
    output = run(join)
    assert re.search(r'All is well: \d+ applications? on 3 hosts\.', output), output[-3000:]
    assert (tmp_path / 'ringfleet-secret').stat().st_mode & 0o777 == 0o600
    assert re.findall(r'changed=(\d+)', run(join).partition('PLAY RECAP')[2]) == ['0', '0', '0']

    bare[1].sh('sh', '-c', 'mkdir -p /srv/shop && cat > /srv/shop/compose.yaml', text=project.replace('nginx', IMAGE))
    bare[1].sh('docker', 'compose', '--project-directory', '/srv/shop', 'up', '-d')
    bare.until(lambda: answers(8080) == [1, 2, 3], 'port 8080 on all hosts')
    bare[3].sh('ringfleet', 'move', 'shop', 'h2')
    assert [bool(host.inspect('shop-web-1')) for host in bare.hosts] == [False, True, False]
    bare.until(lambda: answers(8080) == [1, 2, 3], 'port 8080 on all hosts after the move')
    sh('docker', 'kill', bare[2].name)
    bare.until(lambda: answers(8080) == [1, 3], 'port 8080 on the other hosts')
    assert 'is down' in bare[3].sh('ringfleet', 'status', check=False)
