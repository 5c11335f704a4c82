# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Completion of commands, applications and hosts in bash."""
from __future__ import annotations

from ..errors import RingfleetError

# Put "source <(ringfleet --completion)" into ~/.bashrc.
SCRIPT = '''_ringfleet() { COMPREPLY=($(compgen -W "$(ringfleet --words "${COMP_WORDS[@]:1:COMP_CWORD-1}" 2> /dev/null)" -- "${COMP_WORDS[COMP_CWORD]}")); }
complete -F _ringfleet ringfleet'''


def words(client, before, commands, aliases):
    """The words that can follow.

    :param before: the words before the one that is completed. :param commands: main.COMMANDS. :param aliases: main.ALIASES.
    """
    if not before:
        return [*commands, *aliases]
    places = [names[0] for names, _settings in commands.get(aliases.get(before[0], before[0]), (None, ()))[1] if not names[0].startswith('-')]
    place = 'hosts' if places == ['hosts'] else places[len(before) - 1] if len(before) <= len(places) else ''
    try:
        if places == ['operation']:
            # Bash splits words at the colon that some ids have.
            found = client.call('operation.info')['operations']
            return ['--all', '--wait', '--cancel', *(each['subject'] if ':' in each['id'] else each['id'] for each in found)]
        if place == 'job':
            return [each['name'] for each in client.call('job.info')['jobs']]
        if places == ['job'] and '--' not in before:
            return [names[-1] for names, _settings in commands[before[0]][1][1:]]
        if place == 'name':
            return [each['name'] for each in client.call('workload.info')['workloads'] if each['owner']]
        if place in ('host', 'hosts'):
            return [each['host'] for each in client.call('host.info')['hosts'] if each['state'] != 'left']
    except RingfleetError:
        # Without an answer there is nothing to complete.
        pass
    return []
