# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What data/wal/replay/script.py does in its container, for the files of a FakePostgres."""

from __future__ import annotations

from ansible_collections.ringfleet.core.plugins.module_utils.data.wal.layout import PAGE, origin
from ansible_collections.ringfleet.core.plugins.module_utils.data.wal.replay import script

from simulator.fake_postgres import commits_in


def run(host, box):
    """Let a container that has just started do its work, if it is that of a replay."""
    if box['Config']['Cmd'] == [script.SCRIPT]:
        finish(box, replay(host.host_files, box))


def finish(box, lines):
    """End the container with this output."""
    box['log'] += [(1, each) for each in lines]
    box['State'].update(Status='exited', Pid=0)


def replay(files, box):
    """Returns the output. As PostgreSQL does, it takes a page with a wrong address for the end."""
    variables = dict(each.split('=', 1) for each in box['Config']['Env'])
    mounts = {each['Target']: each['Source'] for each in box['HostConfig']['Mounts']}
    log, wal, first = mounts[variables['LOG']], mounts[variables['PGDATA']] + '/pg_wal', int(variables['FIRST'])
    text, size = ''.join(map(files.read_text, files.children(log))), int(variables['SEGMENT'])
    end = next((at for at in range(0, len(text), PAGE) if origin(text[at:at + PAGE].encode('latin-1'))[1] != first + at), len(text))
    own = set(commits_in(files, wal))
    later = [text.index('<row %d ' % at) - 4 for at, row in commits_in(files, log) if (at, row) not in own and '' < variables['UNTIL'] < script.log_time(at)]
    reached = min([end, *later])
    for at, path in zip(range(0, reached, size), files.children(log), strict=False):
        files.edit(wal + path[len(log):], text[at:min(reached, at + size)].ljust(size, '\0'))
    if files.children(mounts[variables['PGDATA']] + '/pg_vectors'):
        files.write('%s/%s' % (mounts[variables['PGDATA']], variables['REPAIRS']),
                    'The log does not cover an index. Run REINDEX INDEX public.v in the database db.\n')
    return ['cut %d' % (first + reached)] * (reached < end) + ['reached %d' % (first + reached)]
