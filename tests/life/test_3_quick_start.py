# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The quick start of README.md, as written, on bare hosts with cgroup v2: from the clone to a host that loses power.

Only the addresses, the image and the source of Cassandra differ, because the lab has no internet access."""
from __future__ import annotations

import re
import subprocess
import urllib.error
import urllib.request

import pytest
from gates.part import ROOT
from integration.fleet import IMAGE, sh
from lab import hosts

from life import newcomer

BLOCK = re.compile(r'^   ```(sh|yaml)\n(.*?)^   ```$', re.MULTILINE | re.DOTALL)


def blocks():
    """The (language, text) of the code blocks of the quick start."""
    text = (ROOT / 'README.md').read_text(encoding='utf-8').partition('## Quick start')[2].partition('\n## ')[0]
    return [(kind, re.sub('^   ', '', body, flags=re.MULTILINE)) for kind, body in BLOCK.findall(text)]


@pytest.fixture
def run(tmp_path):
    """Runs a command as a user of a machine on which only Ansible is installed, in a folder of its own."""
    environment = newcomer.environment(tmp_path)

    def command(text):
        done = subprocess.run(text, shell=True, cwd=tmp_path, env=environment, capture_output=True, text=True, check=False)
        assert done.returncode == 0, done.stdout[-4000:] + done.stderr[-4000:]
        return done.stdout

    return command


@pytest.fixture
def bare(tmp_path):
    """New hosts without ringfleet. Their user admin has sudo and the key of the test."""
    with newcomer.servers(tmp_path) as made:
        yield made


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
    newcomer.write_inventory(tmp_path / 'hosts.yml', listed)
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
