# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The commands for jobs."""

from __future__ import annotations

from argparse import Namespace
from typing import Any, NoReturn

from ..errors import JobRefused
from ..notation import age
from ..rpc.client import Client, deploying
from .tables import Table, clock

# The watcher asks other hosts, which may be dead.
_CLEAR_S = 60.0


def once(client: Client, arguments: Namespace) -> NoReturn:
    """Run a job on only one of the hosts that ask for it: ringfleet once JOB -- COMMAND"""
    # Other commands start faster without its imports.
    from . import once as command
    raise SystemExit(command.once(deploying(client), arguments))


def jobs(client: Client, arguments: Namespace) -> tuple[dict[str, Any], Table | str, bool]:
    """Show the last run of each job, clear a job that is blocked, or forget one."""
    if arguments.clear or arguments.forget:
        if not arguments.job:
            raise JobRefused('The name of the job is missing', '"ringfleet jobs" lists all.')
        answer = deploying(client, _CLEAR_S).call(
            'job.clear', name=arguments.job, forget=arguments.forget, force=arguments.force)
        text = 'Job %s is forgotten.' if arguments.forget else 'Job %s can run again.'
        return answer, text % arguments.job, True
    answer = deploying(client).call('job.info', name=arguments.job)
    rows = [(each['name'], each['state'], each['host'], clock(each['began_at']),
             clock(each['ended_at']), each['exit_status'],
             age(each['every_s']) if each['every_s'] else '') for each in answer['jobs']]
    problems = ['PROBLEM: %(text)s. %(remedy)s [%(code)s]' % each
                for each in answer['problem_details']]
    head = ('JOB', 'STATE', 'HOST', 'BEGAN (UTC)', 'ENDED (UTC)', 'STATUS', 'EVERY')
    return answer, Table(head, rows, after='\n'.join(problems)), not problems
