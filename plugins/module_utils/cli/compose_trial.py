# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The option --try of "ringfleet compose up"."""

from __future__ import annotations

import json
import os
import sys
from collections import Counter
from collections.abc import Callable, Mapping, Sequence
from dataclasses import replace

from ..errors import ConfigError
from ..lib.job_processes import JOB_VARIABLE
from ..rpc.client import Client
from ..rpc.deployment import scale_of
from ..rpc.trial import MODES, NOT_TRIED, ONLY, PASSED
from .compose_project import Project, project_of
from .compose_words import Words
from .deploy import changes
from .deploy.arguments import COPY_OPTIONS, Arguments, parse
from .deploy.command import is_deployment
from .deploy.docker import ComposeEnded, Config, Docker
from .deploy.trial import Result, Trial
from .progress import ProgressDisplay

_ORPHANS = 'COMPOSE_REMOVE_ORPHANS'
Sent = Mapping[str, Sequence[str]]


class TriedUp:
    """:param host: that of the project. :param would_send: returns the answer of compose.send."""

    def __init__(self, words: Words, project: Project, *, client: Client, docker: Docker, host: str,
                 progress: ProgressDisplay, would_send: Callable[[], Sent]) -> None:
        self._words = words
        self._arguments = parse(words.arguments)
        self._project = project
        self._client = client
        self._docker = docker
        self._host = host
        self._progress = progress
        self._would_send = would_send

    def run(self, is_json: bool) -> list[str]:
        """Returns the arguments of the "up" that deploys exactly what was tried.

        :param is_json: print for the module "compose". :raises SystemExit: nothing follows.
        """
        arguments, mode = self._arguments, self._arguments.trial
        if mode not in MODES:
            raise ConfigError('--try=%s is unknown' % mode, 'Write --try, or --try= and one of %s.'
                              % ', '.join(MODES))
        if self._words.is_dry_run or arguments.has('--help'):
            return [*arguments.without(), *arguments.services]
        if arguments.has('--yes', '--no-recreate'):
            # The first lets Compose delete a volume whose options have changed.
            raise ConfigError('A trial cannot show what --yes or --no-recreate would do',
                              'Leave that option out.')
        selected = is_deployment('up', arguments) and self._project.config and changes.selected(
            self._docker, 'up', arguments, self._project.config)
        if not selected:
            raise ConfigError('--try needs "up -d", Compose 2.22, and valid options and services',
                              'With --dry-run, Compose shows what it refuses.')
        try:
            with Trial(self._client, self._docker, self._host,
                       _scaled(selected, arguments)).open() as trial:
                found = self._try(trial, selected, mode)
                if found.deploys:
                    trial.images.release()
        except ComposeEnded as exc:
            raise SystemExit(exc.status) from exc
        self._docker.rewind()
        is_good = found.deploys or found.verdict == PASSED
        self._progress.say('\n'.join([*found.lines(), *_consequence(found, mode)]))
        if found.deploys:
            # Only the images of hooks and mounts can still be missing.
            pull = 'never' if arguments.value('--pull') == 'never' else 'missing'
            return [*arguments.without('--build', '--no-build', '--pull'), '--no-build',
                    '--pull=%s' % pull, *arguments.only(*COPY_OPTIONS), *arguments.services]
        if is_json:
            self._progress.say(json.dumps(
                {'name': self._project.name, 'host': self._host, 'files': []} if is_good else
                {'failure': ' '.join([*found.text.splitlines(), *_consequence(found, mode)]),
                 'by_compose': False}))
        raise SystemExit(0 if is_good else 1)

    def _try(self, trial: Trial, selected: Config, mode: str) -> Result:
        arguments, project, sent = self._arguments, self._project, self._would_send()
        with self._progress.waiting('the images'):
            trial.images.provide(arguments)
            trial.images.pin_others()
        changed = changes.changing(self._docker, selected, arguments) | trial.with_new_images()
        counts = Counter(changes.existing(self._docker, project.name).values())
        changed |= {name for name, each in _scaled(selected, arguments)['services'].items()
                    if name in trial.images.names and counts[name] != scale_of(each)}
        orphans = counts.keys() - project.config['services'].keys()
        removed = orphans if orphans and self._removes_orphans() else ()
        written, gone = ([path for path in sent.get(key, ()) if any(
            (path + '/').startswith(each + '/') for each in project.mounted)]
            for key in ('write', 'remove'))
        times = _times(written)
        proposal = replace(trial.proposal(project.folder, changed), removed=sorted(removed),
                           gone=gone, renews_volumes=arguments.has('--renew-anon-volumes'))
        # A person sees a failure, and a job reports it.
        is_unwatched = not (sys.stdin.isatty() or os.environ.get(JOB_VARIABLE))
        with self._progress.waiting():
            found = trial.run(proposal, mode, is_unwatched, written, self._progress.show)
        self._docker.rewind()
        if found.deploys and (project_of(self._words).config, self._would_send(), _times(
                written)) != (project.config, sent, times):
            return Result('', 'The files of %s have changed during the trial. Run it again.'
                          % project.name)
        return found

    def _removes_orphans(self) -> bool:
        if self._arguments.only('--remove-orphans'):
            return self._arguments.has('--remove-orphans')
        value = self._docker.values_of([_ORPHANS]).get(_ORPHANS, '')
        return value.lower() in ('1', 't', 'true', 'y')


def _scaled(config: Config, arguments: Arguments) -> Config:
    return {**config, 'services': {
        name: {**each, 'scale': int(arguments.scales[name])} if name in arguments.scales else each
        for name, each in config['services'].items()}}


def _times(paths: Sequence[str]) -> list[int]:
    return [os.lstat(each).st_ctime_ns for each in paths if os.path.lexists(each)]


def _consequence(found: Result, mode: str) -> list[str]:
    if found.verdict == NOT_TRIED and mode != ONLY:
        return ['It is deployed untried.' if found.deploys else
                'Nothing was deployed. --try=if-possible deploys it untried.']
    return [] if found.deploys else ['Nothing was deployed.']
