# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The script in each restore point that starts its application without ringfleet. Pure."""

from __future__ import annotations

import json
import posixpath
from collections.abc import Sequence
from shlex import join, quote

from ...cluster.spec_store import Spec
from ...names import LABEL_PROJECT
from ...workloads.data import VOLUME, data_in, project_in
from ...workloads.mounts import compose_files, working_dir
from ..standby.received import name_of
from .points import image_key

_BEGIN = r'''#!/bin/sh
# Starts this application on a host with Docker and restic. Run it as root, with the variables
# RESTIC_REPOSITORY and RESTIC_PASSWORD. It replaces nothing.
set -eu
cd "$(dirname "$0")/.."
taken() { echo "$1 exists already. Nothing was changed." >&2; exit 1; }
load() {
    loaded=$(restic dump --no-lock --tag "image=$1" latest /image.tar | docker load)
    case $2 in *@*) ;; *) docker tag "${loaded##* }" "$2" ;; esac
}
has() { [ -e "$1" ] || [ -L "$1" ]; }
place() { has "$2" || ! has "$1" || { mkdir -p "$(dirname "$2")"; cp -a "$1" "$2"; }; }
fill() { find "${2:?}" -mindepth 1 -delete; cp -a "$1/." "$2"; }
'''


def start_script(spec: Spec, paths: Sequence[str]) -> str:
    """The text of the script. :param paths: those of the configuration."""
    request, containers = spec.request, [{'Config': each} for each in spec.configs]
    volumes = [each for each in data_in(request) if each.kind == VOLUME]
    folders = [each for each in data_in(request) if each.kind != VOLUME]
    existing = [*(('container', each['name']) for each in request['containers']),
                *(('volume', each.volume) for each in volumes if each.volume)]
    lines = ['! docker %s inspect %s > /dev/null 2>&1 || taken %s' % (kind, *[quote(name)] * 2)
             for kind, name in existing]
    lines += ['[ ! -e {0} ] || taken {0}'.format(quote(each.path))
              for each in folders if not each.read_only]
    lines += ['[ -e %s ] || { echo "This point has no data." >&2; exit 1; }' % quote(name_of(each))
              for each in data_in(request)[:1]]
    lines += [join(['load', image_key(name, each.layers), name])
              for name, each in spec.images.items()]
    lines += [join(['place', name_of(each), each.path]) for each in project_in(request)]
    lines += [join(['place', 'application/files' + path, path]) for path in paths]
    lines += [join(['place', name_of(each), each.path]) for each in folders]
    lines += ['docker network inspect {0} > /dev/null 2>&1 || docker network create {0}'.format(
        quote(name)) for name in request['external_networks']]
    if not compose_files(containers):
        lines += ['fill %s "$(docker volume inspect -f {{.Mountpoint}} "$(docker volume create %s)'
                  '")"' % (quote(name_of(each)), quote(each.volume))
                  for each in volumes if each.volume]
        lines.append('echo "The data is back. application/point.json describes the container."')
        return _BEGIN + '\n'.join(lines) + '\n'
    compose = ['docker', 'compose', '--project-name', spec.labels[LABEL_PROJECT],
               '--project-directory', posixpath.normpath(working_dir(containers))]
    for option, key in (('--file', 'config_files'), ('--env-file', 'environment_file')):
        compose += [word for path in compose_files(containers, key) for word in (option, path)]
    lines.append(join([*compose, 'create', '--no-build']))
    for each in volumes:
        source = '{{range .Mounts}}{{if eq .Destination %s}}{{.Source}}{{end}}{{end}}' % json.dumps(
            each.path)
        lines.append('fill %s "$(%s)"' % (
            quote(name_of(each)), join(['docker', 'inspect', '-f', source, each.container])))
    lines.append(join([*compose, 'up', '--detach', '--no-build']))
    return _BEGIN + '\n'.join(lines) + '\n'
