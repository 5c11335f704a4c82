# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What people read after a deployment has gone wrong. Pure."""

from __future__ import annotations

from collections.abc import Sequence

from ...engine.create_request import image_name, name_of
from ...engine.interface import Inspected
from ...lib.texts import listed
from ...names import LABEL_AUTO_ROLLBACK
from .baseline import Baseline, service_of
from .failure import ComposeEnd, Failure

NEEDS_LABEL = 'it has data, and lacks the label %s=true' % LABEL_AUTO_ROLLBACK
UNRECORDED = ('The new version of %s runs, but a failover would start the former one: the fleet '
              'has not recorded it. "ringfleet status" shows why.')
NO_FORMER_VERSION = 'no healthy former version is known'
HAS_PASSED = 'that would also undo another deployment, of %s'
UNREADABLE = 'its update_config cannot be read: %s'
SAME_VERSION = 'the former version has the same containers and files'
TAG_KEPT = ('It no longer follows its tag, so that Watchtower does not bring the bad image again. '
            'When that is mended: ringfleet compose up -d --pull always')
TWIN_HAS_RUN = 'The new version may have changed the data. For earlier data: ringfleet history %s'
_STATES = {'created': 'was not started', 'exited': 'has ended', 'restarting': 'keeps crashing'}


def cause(end: ComposeEnd, failure: Failure | None) -> str:
    """The first line."""
    if failure:
        return '%s.' % failure
    return 'Compose has given up.' if end is ComposeEnd.FAILED else 'Compose was interrupted.'


def what_runs(containers: Sequence[Inspected], before: Baseline) -> str:
    """The version and the state of each service."""
    parts = []
    for each in containers:
        version = '%s, %s' % (image_name(each), 'as before' if before.has(each) else 'new')
        parts.append('%s (%s) %s' % (service_of(each), version,
                                     _STATES.get(each['State']['Status'], 'runs')))
    missing = set(before.running).difference(map(name_of, containers))
    parts += ['%s is missing' % each for each in sorted(missing)]
    return 'Now %s.' % ('; '.join(dict.fromkeys(parts)) or 'it has no container')


def remedy(name: str, can_go_back: bool) -> str:
    """For a version that stays."""
    return 'Deploy again, or go back: ringfleet rollback %s' % name if can_go_back else (
        'Deploy again.')


def given_up(services: Sequence[str]) -> str:
    """After plain Compose."""
    return 'Compose has not started %s.\nDeploy again.' % listed(services)


def still_pinned(services: Sequence[str]) -> str:
    """When the report of that failure has ended."""
    return 'The fleet has taken %s back.\n%s' % (listed(services), TAG_KEPT)


def runs_again(name: str, recreated: Sequence[Inspected], has_data: bool, has_copies: bool) -> str:
    """After the fleet has gone back."""
    idle = [each for each in recreated if each['State']['Status'] == 'created']
    images = sorted({image_name(each) for each in recreated if each not in idle})
    text = 'The former version is back'
    if images:
        text = '%s %s again' % (listed(images), 'run' if len(images) > 1 else 'runs')
    if idle:
        text += ' (%s stopped as before)' % listed(sorted(set(map(service_of, idle))))
    if not has_data:
        return text + '.'
    text += ', with the present data.'
    if has_copies:
        text += ' To take the data back too: ringfleet rollback %s --with-data' % name
    return text
