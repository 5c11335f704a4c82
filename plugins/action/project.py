# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Action plugin of the module project. It builds on the controller, and sends what is missing."""

from __future__ import annotations

import difflib
import getpass
import os
import re
import socket
import tempfile
from collections.abc import Mapping
from dataclasses import replace
from functools import partial
from typing import Any

from ansible.errors import AnsibleError
from ansible.plugins.action import ActionBase
from ansible.utils.display import Display

from ..module_utils.cli.delivery.request import (
    BUILDERS,
    CONTROLLER,
    FORMAT,
    PRESENT,
    PROGRAM,
    STATES,
    Answer,
    Request,
    answer_in,
    framed,
)
from ..module_utils.errors import ConfigError, RingfleetError, WatcherUnavailable
from ..module_utils.rpc.trial import MODES
from ..module_utils.version import VERSION
from ..plugin_utils.project_run import ProjectRun
from ..plugin_utils.project_source import Source, assignments, variables_of

_PATHS = {'type': 'list', 'elements': 'str', 'default': []}
_OFF = 'never'
_OPTIONS = {
    'name': {'type': 'str', 'required': True},
    'src': {'type': 'str'},
    'folder': {'type': 'str'},
    'state': {'type': 'str', 'choices': list(STATES), 'default': PRESENT},
    # Not checked by Ansible, whose messages would quote them.
    'env': {'type': 'raw'},
    'registries': {'type': 'raw'},
    'build': {'type': 'str', 'choices': list(BUILDERS), 'default': CONTROLLER},
    'images': _PATHS,
    'files': _PATHS,
    'include': _PATHS,
    'profiles': _PATHS,
    'refresh': {'type': 'bool', 'default': False},
    'trial': {'type': 'str', 'choices': [*MODES, _OFF], 'default': _OFF},
    'force': {'type': 'bool', 'default': False},
    'author': {'type': 'str'},
    'commit': {'type': 'str'},
}
# Who has started a pipeline of GitHub, Gitea or GitLab.
_ACTORS = ('GITHUB_ACTOR', 'GITLAB_USER_LOGIN')


def _from_awx(task_vars: Mapping[str, Any], name: str) -> str:
    return str(task_vars.get('awx_' + name) or task_vars.get('tower_' + name) or '')


def _author(task_vars: Mapping[str, Any]) -> str:
    if job := _from_awx(task_vars, 'job_id'):
        return '%s from AWX job %s' % (_from_awx(task_vars, 'user_name') or 'a schedule', job)
    user = next(filter(None, map(os.environ.get, _ACTORS)), '') or getpass.getuser()
    return '%s from %s' % (user, socket.gethostname())


def _unified(diff: Mapping[str, str]) -> str:
    return diff.get('prepared') or ''.join(line + '\n' for line in difflib.unified_diff(
        diff['before'].splitlines(), diff['after'].splitlines(), diff['before_header'],
        diff['after_header'], lineterm=''))


def _logins(given: object) -> dict[str, dict[str, str]]:
    if not isinstance(given, Mapping) or not all(
            isinstance(each, Mapping) and set(each) == {'username', 'password'}
            for each in given.values()):
        raise ConfigError('"registries" is invalid',
                          'Write {registry.example: {username: ..., password: ...}}.')
    return {str(name): variables_of(each) for name, each in given.items()}


def _request(params: Mapping[str, Any], task_vars: Mapping[str, Any], check: bool) -> Request:
    name, folder = params['name'], os.path.normpath(params['folder'] or '/srv/' + params['name'])
    if not re.fullmatch('[a-z0-9][a-z0-9_-]*', name):
        raise ConfigError('Compose allows no such name', 'Use only a to z, digits, "_" and "-".')
    if not re.fullmatch(r'(/[^/$:,]+){2,}', folder):
        raise ConfigError('The folder %s cannot be used' % folder,
                          'Give the project a folder of its own, such as /srv/%s.' % name)
    return Request(FORMAT, name, folder, params['state'], check, params['force'],
                   params['refresh'], params['build'], params['author'] or _author(task_vars),
                   # AWX copies a project without its repository.
                   params['commit'] or _from_awx(task_vars, 'project_revision')[:12],
                   trial='' if params['trial'] == _OFF else params['trial'])


class ActionModule(ActionBase):
    """See the module's documentation."""

    def run(self, tmp: None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        """Called by Ansible."""
        super().run(tmp, task_vars)
        params, task_vars = self.validate_argument_spec(_OPTIONS)[1], task_vars or {}
        name = params['name']
        try:
            answer = self._deploy(params, task_vars)
        except (RingfleetError, OSError) as exc:
            return {'failed': True, 'name': name, 'msg': '%s: %s' % (name, exc)}
        finally:
            self._remove_tmp_path(self._connection._shell.tmpdir)
        for each in answer.warnings:
            Display().warning('%s: %s' % (name, each))
        line = '%s%s: %s.' % (name, answer.host and ' on %s' % answer.host, answer.summary)
        if answer.objection and self._task.diff:
            # Ansible shows no diff of a task that fails.
            Display().display(''.join(map(_unified, answer.diffs)))
        return {'changed': answer.changed, 'failed': bool(answer.objection), 'name': name,
                'host': answer.host, 'services': list(answer.services),
                'msg': ' '.join(filter(None, (line, answer.objection))),
                **({'diff': [{'prepared': line + '\n'}, *answer.diffs]} if self._task.diff else {})}

    def _deploy(self, params: Mapping[str, Any], task_vars: dict[str, Any]) -> Answer:
        request = _request(params, task_vars, bool(self._task.check_mode))
        ask, env = partial(self._ask, task_vars), params['env'] or {}
        if request.state != PRESENT:
            # The project may move meanwhile.
            answer = ask(request, '')
            return answer if answer.is_final else self._deploy(params, task_vars)
        if not params['src']:
            raise ConfigError('"src" is missing', 'Name the folder with its Compose file.')
        if not isinstance(env, str | Mapping):
            raise ConfigError('"env" is invalid', 'Give names and values, or the text of a file.')
        variables = {} if isinstance(env, str) else variables_of(env)
        folder = os.path.abspath(self._loader.path_dwim(params['src']))
        source = Source(folder, compose_files=params['files'], decrypt=self._decrypt,
                        env=env if isinstance(env, str) else assignments(variables),
                        include=params['include'], profiles=params['profiles'])
        request = replace(request, variables=variables, logins=_logins(params['registries'] or {}))
        archives = [os.path.join(folder, os.path.expanduser(each)) for each in params['images']]
        with tempfile.TemporaryDirectory(prefix='ringfleet-project-') as scratch:
            return ProjectRun(
                request, source, archives, ask=ask, scratch=scratch,
                say=lambda text: Display().display('%s: %s' % (request.name, text))).run()

    def _decrypt(self, path: str) -> bytes:
        try:
            plain = self._loader.get_real_file(path)
        except AnsibleError as exc:
            raise ConfigError('%s cannot be decrypted' % path, 'Give its vault password.') from exc
        try:
            with open(plain, 'rb') as stream:
                return stream.read()
        finally:
            self._loader.cleanup_tmp_file(plain)

    def _ask(self, task_vars: dict[str, Any], request: Request, upload: str) -> Answer:
        if upload:
            folder = self._connection._shell.tmpdir or self._make_tmp_path()
            request = replace(request, upload=self._transfer_file(
                upload, self._connection._shell.join_path(folder, 'upload')))
        task, context = self._task, self._play_context
        before = task.check_mode, task.no_log, context.no_log
        # The request says whether to check. Both it and its answer have secrets.
        task.check_mode, task.no_log, context.no_log = False, True, True
        try:
            done = self._execute_module('ansible.legacy.command', {
                'argv': [PROGRAM, '--deliver'], 'stdin': framed(request),
                'expand_argument_vars': False}, task_vars=task_vars)
        finally:
            task.check_mode, task.no_log, context.no_log = before
        if done.get('rc') or not done.get('stdout'):
            cause = str(done.get('stderr') or done.get('msg')).strip().rpartition('\n')[2]
            raise WatcherUnavailable(
                'The command ringfleet has failed on this host: %s' % cause,
                'The task needs "become", and a member of the fleet with version %s.' % VERSION)
        return answer_in(done['stdout'])
