# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs the module prune on the controller, so that its credentials reach no host and no file."""

from __future__ import annotations

import base64
import os
import re
import sys
import tempfile
import time
from typing import Any

from ansible.plugins.action import ActionBase
from ansible.utils.display import Display

from ..module_utils.data.history import access, arrivals, lineage, pruning
from ..module_utils.data.history.points import new_id
from ..module_utils.data.history.restic import Location, Restic
from ..module_utils.errors import ConfigError, HistoryError, RingfleetError, WrongPassword
from ..module_utils.lib.texts import listed
from ..module_utils.notation import duration_s

_OPTIONS = {
    'repository': {'type': 'str', 'required': True, 'no_log': True},
    'environment': {'type': 'dict', 'default': {}, 'no_log': True},
    'password': {'type': 'str', 'no_log': True},
    'fleet': {'type': 'str'},
    'seal_key': {'type': 'str', 'no_log': True},
    'lineage_key': {'type': 'str', 'no_log': True},
    'ring': {'type': 'str', 'default': 'ringfleet'},
    'min_age': {'type': 'str', 'default': '30d'},
    'read_data': {'type': 'bool', 'default': True},
    'records': {'type': 'path', 'default': '~/.local/state/ringfleet'},
}
_DAY_S = 86400
_REMEDY = ('Use the present ringfleet_secret, ringfleet_key_generation and ringfleet_ring of the '
           'fleet, or the output of "ringfleet password --offsite" and "--fleet".')


def _min_age_ms(text: str) -> int:
    seconds = duration_s(text) or 0
    if not _DAY_S <= seconds <= 3650 * _DAY_S:
        raise ConfigError('The minimum age %r is invalid' % text, 'Write from 1d to 3650d.')
    return seconds * 1000


def _key(params: dict[str, Any], name: str) -> bytes:
    if not params[name]:
        raise ConfigError('Neither the secret nor both password and tag are given', _REMEDY)
    if not re.fullmatch('[A-Za-z0-9+/]{43}=', params[name]):
        raise ConfigError('%s is invalid' % name, 'Use the filter ringfleet.core.derived_key.')
    return base64.b64decode(params[name])


def _location(params: dict[str, Any], scratch: str) -> Location:
    try:
        given = access.offsite_of({key: params[key] for key in ('repository', 'environment')})
    except ConfigError:
        given = None
    if given is None:
        raise ConfigError('The repository or its environment is missing or invalid',
                          'Set ringfleet_prune_repository to a repository of restic or an absolute '
                          'path, and ringfleet_prune_environment to names and values.')
    config = os.path.join(given.repository.removeprefix('local:'), 'config')
    if os.path.exists(config) and (owner := os.stat(config).st_uid) != os.geteuid():
        raise ConfigError('The repository belongs to the user %d, who could not read the files '
                          'that this run writes' % owner, 'Run the playbook as that user.')
    password = params['password'] or access.password_of(_key(params, 'seal_key'))
    return Location(given.repository, password, scratch, given.environment)


def _fleet(params: dict[str, Any], restic: Restic, where: Location) -> str:
    ring = params['ring']
    if given := (params['fleet'] or '').strip():
        if not re.fullmatch('[0-9a-f]{12}', given):
            raise ConfigError('The tag of the fleet is not 12 hexadecimal digits', _REMEDY)
        return given
    if not params['lineage_key']:
        return access.tag_of(_key(params, 'seal_key'), ring)
    key = _key(params, 'lineage_key')
    if text := lineage.find(restic, where, key, ring):
        return access.tag_of(lineage.opened(key, ring, text)[0], ring)
    raise HistoryError('The repository has no snapshot of this fleet and generation', _REMEDY)


def _prune(params: dict[str, Any], scratch: str, is_check: bool) -> dict[str, Any]:
    restic = Restic(has_scope=False)
    min_age_ms, where = _min_age_ms(params['min_age']), _location(params, scratch)
    if problem := restic.problem() if sys.platform == 'linux' else 'it does not run Linux':
        raise ConfigError('This machine cannot prune: %s' % problem,
                          'Use Linux, with restic in the PATH.')
    try:
        identity = restic.identity(where)
    except WrongPassword as exc:
        raise WrongPassword('The password does not open the repository', _REMEDY) from exc
    fleet = _fleet(params, restic, where)
    snapshots = restic.snapshots(where, {'fleet': fleet})
    if not snapshots:
        raise HistoryError('The repository has no snapshot of this fleet (%s)' % fleet, _REMEDY)
    path = os.path.join(params['records'] or '.', '%s-%s.json' % (fleet, new_id(identity)))
    before, now = arrivals.load(path), int(time.time() * 1000)
    # A rotation follows a theft, and copies forged points too.
    believes = not any(lineage.TAG in each.tags for each in snapshots)
    seen = before.after((each.id for each in snapshots), now, believes)
    plan = pruning.plan_of(snapshots, seen, now, min_age_ms)
    if not before.listed_at:
        Display().warning('This run %s, because %s is missing. Keep that file between runs.' % (
            'believes the times of all snapshots' if believes else 'removes nothing', path))
    if plan.suspicious:
        Display().warning('Snapshots are from the future or arrived late: %s. Unless a clock or an '
                          'outage explains that, see "Forged points" in docs/backup.md.'
                          % listed([each.id[:8] for each in plan.suspicious]))
    if not is_check:
        arrivals.save(path, seen)
        plan = pruning.carry_out(restic, where, fleet, plan, params['read_data'])
    removed = [pruning.line_of(each) for each in (*plan.points, *plan.images)]
    return {'changed': bool(removed), 'removed': removed, 'kept': len(snapshots) - len(removed),
            'suspicious': [each.id for each in plan.suspicious],
            'diff': {'before': ''.join(line + '\n' for line in removed), 'after': ''}}


class ActionModule(ActionBase):
    """See the module's documentation."""

    _requires_connection = False

    def run(self, tmp: None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        """Called by Ansible."""
        super().run(tmp, task_vars)
        params = self.validate_argument_spec(_OPTIONS)[1]
        try:
            with tempfile.TemporaryDirectory(prefix='ringfleet-prune-') as scratch:
                return _prune(params, scratch, self._task.check_mode)
        except (RingfleetError, OSError) as exc:
            return {'failed': True, 'msg': str(exc)}
