# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The script in each restore point that starts its application without ringfleet. Pure.

It sends the stored creation requests to Docker. Compose would use the files and variables of today,
which may describe other containers than those that have written the data.
"""

from __future__ import annotations

import base64
import json
import shlex
from collections.abc import Collection, Iterator, Sequence
from typing import Any
from urllib.parse import quote

from ...cluster.spec_store import Spec
from ...engine.create_request import with_endpoints, with_ids
from ...engine.failover_label import has_lease
from ...engine.images import alias_of
from ...engine.restart_policy import for_docker
from ...engine.tar_files import dated
from ...names import LABEL_IMAGE_NAME, LABEL_SERVICE
from ...workloads import networks
from ...workloads.data import LAYER, VOLUME, Data, data_in, project_in
from ...workloads.file_versions import is_below
from ...workloads.host_names import with_host_name
from ...workloads.restarts import in_force_for
from ...workloads.start_order import conditions
from ..standby.folders import name_of
from ..version import mounted_by
from .points import FRESH, Point, image_key

# The words of commands.
Commands = Iterator[Sequence[str]]
_WAITS = {'service_healthy': 'await_health', 'service_completed_successfully': 'await_end'}
# By this second since the epoch, a later fleet knows the files as copied in (engine/layer.py).
_AFTER_ANY_CREATION = 2**31 - 1
_BEGIN = r"""#!/bin/sh
# Starts this application on a host with Docker and restic. Run it as root, with the variables
# RESTIC_REPOSITORY and RESTIC_PASSWORD. It replaces nothing.
set -eu
cd "$(dirname "$0")/.."
option=${1:-} answer=$(mktemp) left='Nothing was changed.'
trap '[ $? = 0 ] || echo "The application is not back. $left" >&2; rm -f "$answer"' EXIT
fail() { printf '%s\n' "$*" >&2; exit 1; }
has() { [ -e "$1" ] || [ -L "$1" ]; }
knows() { docker "$1" inspect "$2" > /dev/null 2>&1; }
show() { docker "$1" inspect -f "$3" "$2"; }
is_empty() { ! has "$1" || { [ -d "$1" ] && [ -z "$(ls -A "$1")" ]; }; }

no_container() { ! knows container "$1" || fail "Container $1 exists already."; }
no_files() { is_empty "$1" || fail "$1 exists already."; }
no_other_files() {
    is_empty "$2" || ! has "$1" || diff -rq "$1" "$2" >&2 ||
        fail "$2 has other content. Rename it, or rename $PWD/$1 to keep it."
}
no_volume() {
    knows volume "$1" || return 0
    [ "$(show volume "$1" '{{.Driver}}{{range .Options}} {{.}}{{end}}')" = local ] &&
        is_empty "$(show volume "$1" '{{.Mountpoint}}')" || fail "Volume $1 exists already."
}
# The "latest" of restic goes by the clock. Ids of branches sort by their beginning.
no_former_data() {
    [ "$option" != --accept-data ] || return 0
    restic snapshots --no-lock --json --tag "name=$1,with=data${FLEET:+,fleet=$FLEET}" >"$answer" ||
        fail 'The other points cannot be listed. To start without that check, add --accept-data.'
    former=$(LC_ALL=C awk -v RS='"tags":' -v own="$2" '
        function value(key) {
            if (!match($0, "\"" key "=[^\"]*")) return ""
            return substr($0, RSTART + length(key) + 2, RLENGTH - length(key) - 2)
        }
        NR > 1 && value("branch") < own "" && value("taken_at") + 0 >= at {
            at = value("taken_at") + 0; id = value("id")
        }
        END { print id }' "$answer")
    [ -z "$former" ] || fail "$1 had begun with new data before this point, which may be empty." \
        "For its former data, delete $PWD and restore again with ,id=$former added to the tags." \
        'To start with the new data, run this script with --accept-data.'
}
needs_part() { has "$1" || fail "This point lacks $2. Choose one with the tag with=data."; }
needs_path() { has "$1" || fail "This host lacks $1."; }
needs_mount() { has "$1" && [ "$(stat -c %m "$1")" != / ] || fail "Mount $1 ($2) first."; }
needs_network() { knows network "$1" || fail "Create the network $1 first."; }

# Docker cancels a request whose input ends, so that stays open until the answer.
post() {
    : > "$answer"
    {
        printf 'POST %s HTTP/1.0\r\nHost: docker\r\nContent-Type: application/json\r\n' "$1"
        printf 'Content-Length: %s\r\n\r\n%s' "${#2}" "$2"
        until [ -s "$answer" ] || [ ! -e "$answer" ]; do sleep 0.1; done
    } | { docker system dial-stdio || true; echo; } >> "$answer"
    grep -q '^HTTP/1\.. 20' "$answer" || fail "Docker has refused $1: $(tail -n 2 "$answer")"
}
# An image gets its alias if its name has a digest, or means another image here.
load() {
    case $2 in *@*) if knows image "$2" || docker pull -q "$2"; then return; fi ;; esac
    loaded=$(restic dump --no-lock --tag "image=$1${FLEET:+,fleet=$FLEET}" latest /image.tar |
        docker load -q) && knows image "${loaded##* }" || fail "Image $2 cannot be read."
    loaded=$(show image "${loaded##* }" '{{.Id}}')
    case $2 in *@* | sha256:*) ;; *) knows image "$2" || docker tag "$loaded" "$2" ;; esac
    [ "$(show image "$2" '{{.Id}}' 2> /dev/null)" = "$loaded" ] || docker tag "$loaded" "$3"
}
begin() { left='Remove its new containers, volumes and folders before you try again.'; }
parent() { has "$1" || { mkdir -p "$1"; chown "$2:$3" "$1"; chmod "$4" "$1"; }; }
place() {
    has "$1" && is_empty "$2" || return 0
    mkdir -p "$(dirname "$2")"
    if [ -d "$2" ]; then cp -a "$1/." "$2"; else cp -a "$1" "$2"; fi
}
ensure() { knows "$1" "$2" || post "/$1s/create" "$3"; }
create() {
    if knows image "$3"; then image=$3; else image=$2; fi
    post "/containers/create?name=$1" "{\"Image\": \"$image\", ${4#?}"
}
fill_volume() {
    folder=$(show container "$2" "{{range .Mounts}}{{if eq .Destination $3}}{{.Source}}{{end}}\
{{end}}")
    fill "$1" "The volume at $3 in container $2"
}
fill_unmounted() { folder=$(show volume "$2" '{{.Mountpoint}}'); fill "$1" "The volume $2"; }
fill() {
    [ -d "$folder" ] || fail "$2 is no folder of this host."
    # Docker has copied the files of the image into it.
    find "$folder" -mindepth 1 -delete
    cp -a "$1/." "$folder"
}
fill_layer() {
    ! is_empty "$1" || return 0
    folder=$(show container "$2" '{{.GraphDriver.Data.UpperDir}}' 2> /dev/null) || true
    # With containerd's image store, only containerd knows the folder.
    for socket in /run/containerd/containerd.sock /run/docker/containerd/containerd.sock; do
        [ -d "$folder" ] || [ ! -S $socket ] || folder=$(ctr -a $socket -n moby snapshots \
            --snapshotter overlayfs mounts /mnt "$(show container "$2" '{{.Id}}')" |
            sed -n 's/.*upperdir=\([^, ]*\).*/\1/p')
    done
    [ -d "$folder" ] || fail "The files inside container $2 need a Docker with overlayfs." \
        "To start without them, rename $PWD/$1."
    cp -a "$1/." "$folder"
}
copy_in() { printf %s "$2" | base64 -d | docker cp - "$1:/"; }

await_end() { [ "$(docker wait "$1")" = 0 ] || fail "Container $1 has failed."; }
await_health() {
    while :; do
        state=$(show container "$1" \
            '{{.State.Status}} {{.State.ExitCode}}{{with .State.Health}} {{.Status}}{{end}}')
        case $state in
            running*starting) sleep 1 ;;
            'running 0' | 'running 0 healthy' | 'exited 0'*) return ;;
            *) fail "Container $1 is not healthy ($state). See: docker logs $1" ;;
        esac
    done
}
created() { left='Its containers and its data are in place.'; }

case $#$option in 0 | 1--accept-data) ;; *) fail 'The only option is --accept-data.' ;; esac
[ "$(id -u)" = 0 ] || fail 'Run this as root.'
docker version > /dev/null
"""


def start_script(spec: Spec, paths: Sequence[str], idle: Collection[str] = (),
                 point: Point | None = None) -> str:
    """The text of the script.

    :param paths: those of the configuration. :param idle: the containers that were stopped.
    :param point: that which will have the script.
    """
    mounted = (('no_other_files', 'application/files' + path, path)
               for path in paths if is_below(path, mounted_by(spec)))
    commands = (*_doubts(point), *_checks(spec.request), *mounted, *_creation(spec, paths),
                *_start(spec.request, idle))
    return _BEGIN + ''.join(shlex.join(each) + '\n' for each in commands)


def _doubts(point: Point | None) -> Commands:
    """As branches.branch_of, but by the repository at the time of the recovery."""
    if point is not None and point.has_data and point.origin == FRESH:
        yield 'no_former_data', point.name, quote(point.branch, safe='+')


def _checks(request: dict[str, Any]) -> Commands:
    for container in request['containers']:
        yield 'no_container', container['name']
        for device in container['config']['HostConfig'].get('Devices') or ():
            if device['PathOnHost'].startswith('/'):
                yield 'needs_path', device['PathOnHost']
    for each in data_in(request):
        yield 'needs_part', name_of(each), str(each)
        if each.volume:
            yield 'no_volume', each.volume
        elif each.kind != VOLUME and not each.read_only:
            yield 'no_files', each.path
    for path, storage in sorted(request['host_paths'].items()):
        yield ('needs_mount', path, storage) if storage else ('needs_path', path)
    creatable = {each['Name'] for each in networks.missing(request, {})}
    for name in sorted(set(request['external_networks']) - creatable):
        yield 'needs_network', name


def _creation(spec: Spec, paths: Sequence[str]) -> Commands:
    request, data = spec.request, data_in(spec.request)
    aliases = {name: alias_of(name, each.layers) for name, each in spec.images.items()}
    for name, image in spec.images.items():
        yield 'load', image_key(name, image.layers), name, aliases[name]
    yield ('begin',)
    for path, (user, group, mode) in sorted(request.get('parents', {}).items()):
        yield 'parent', path, str(user), str(group), '%o' % mode
    yield from (('place', name_of(each), each.path) for each in project_in(request))
    yield from (('place', 'application/files' + path, path) for path in paths)
    yield from (('place', name_of(each), each.path) for each in data if each.kind != VOLUME)
    for kind, found in (('network', networks.missing(request, {})), ('volume', request['volumes'])):
        yield from (('ensure', kind, each['Name'], json.dumps(each)) for each in found)
    policies = in_force_for(request) if has_lease(spec.labels, None) else {}
    for each in request['containers']:
        named = with_host_name(each, spec.host_names.get(each['name'], ''))
        if policy := policies.get(each['name']):
            # Without a fleet, only Docker restarts it.
            host = dict(named['config']['HostConfig'], RestartPolicy=for_docker(policy))
            named = dict(named, config=dict(named['config'], HostConfig=host))
        yield from _container(with_ids(named, {}), aliases)
    for each in data:
        if each.is_unmounted:
            yield 'fill_unmounted', name_of(each), each.volume
        elif each.kind == VOLUME:
            path = json.dumps(each.path, ensure_ascii=False)
            yield 'fill_volume', name_of(each), each.container, path
    yield ('created',)


def _container(request: dict[str, Any], aliases: dict[str, str]) -> Commands:
    name, endpoints = request['name'], request.get('networks') or {}
    # Older and newer versions of Docker look for the MAC address in different places.
    config = {**request['config'], **with_endpoints(request['config'], endpoints, '1.44')}
    image = config.pop('Image')
    config['Labels'] = {**config['Labels'], LABEL_IMAGE_NAME: image}
    yield 'create', name, image, aliases.get(image, image), json.dumps(config)
    for network in sorted(endpoints.keys() - config['NetworkingConfig']['EndpointsConfig'].keys()):
        yield 'post', '/networks/%s/connect' % quote(network), json.dumps(
            {'Container': name, 'EndpointConfig': endpoints[network]})
    yield 'fill_layer', name_of(Data(LAYER, '', name)), name
    if request.get('copied'):
        archive = dated(base64.b64decode(request['copied']), _AFTER_ANY_CREATION)
        yield 'copy_in', name, base64.b64encode(archive).decode('ascii')


def _start(request: dict[str, Any], idle: Collection[str]) -> Commands:
    running = [each for each in request['containers'] if each['name'] not in idle]
    # {container: its service}
    started: dict[str, str] = {}
    for each in running or request['containers']:
        wanted = conditions({'Config': each['config']})
        yield from ((_WAITS[wanted[service]], name) for name, service in started.items()
                    if wanted.get(service) in _WAITS)
        yield 'docker', 'start', each['name']
        started[each['name']] = each['config']['Labels'].get(LABEL_SERVICE, '')
    # Without a health check, a container that cannot work shows that only by its end.
    yield 'sleep', '2'
    yield from (('await_health', name) for name in started)
    yield 'echo', 'The application is back.'
