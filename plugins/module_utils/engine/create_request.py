# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Turns an inspected container into the request that creates it again, and compares two such requests.

Only options on a known list can move. Any other option that is not at its default pins the container to its host, so a move never changes
a container silently. Some values need care because the Engine API loses them between inspect and create: the default hostname (the short id),
an empty entrypoint, the daemon's defaults and the network settings of one instance.
"""
from __future__ import annotations

import copy
import posixpath

from .devices.shared import pinning
from ..names import ALIAS, LABEL_HOST_NAME, LABEL_IMAGE, LABEL_IMAGE_NAME, LABEL_MOVE, LABEL_STANDBY_AFTER, LABEL_STANDBY_BEFORE
from .connection import numbers_of

# Options that inspect returns in the form that create accepts.
_CONFIG = frozenset((
    'Hostname', 'Domainname', 'User', 'AttachStdin', 'AttachStdout', 'AttachStderr', 'Tty', 'OpenStdin', 'StdinOnce',
    'Env', 'Cmd', 'Entrypoint', 'Healthcheck', 'ArgsEscaped', 'Image', 'WorkingDir', 'Labels', 'ExposedPorts',
    'StopSignal', 'StopTimeout', 'Shell', 'Volumes', 'MacAddress'))
_HOST = frozenset((
    'Memory', 'MemoryReservation', 'MemorySwap', 'MemorySwappiness', 'NanoCpus', 'CpuShares', 'CpuPeriod', 'CpuQuota',
    'BlkioWeight', 'PidsLimit', 'OomKillDisable', 'OomScoreAdj', 'RestartPolicy', 'PortBindings', 'PublishAllPorts',
    'LogConfig', 'NetworkMode', 'CapAdd', 'CapDrop', 'Dns', 'DnsOptions', 'DnsSearch', 'ExtraHosts', 'GroupAdd', 'Init',
    'IpcMode', 'PidMode', 'UTSMode', 'CgroupnsMode', 'ReadonlyRootfs', 'SecurityOpt', 'ShmSize', 'Tmpfs', 'Ulimits',
    'Sysctls', 'Runtime', 'Binds', 'Mounts', 'Annotations', 'UsernsMode'))
# Left out if they are empty, as in the requests that older versions have stored.
_DEVICES = ('Devices', 'DeviceRequests')
# Options that concern only the client that created the container.
_CLIENT_ONLY = frozenset(('ContainerIDFile', 'ConsoleSize', 'OnBuild'))
# Paths that Docker hides or protects. Its list depends on its version and on the processor of the host. An empty list is the only one that a user can choose.
_PROTECTED_PATHS = ('MaskedPaths', 'ReadonlyPaths')
_NAMESPACES = ('NetworkMode', 'IpcMode', 'PidMode')
_SHARED = 'container:'
PREDEFINED_NETWORKS = ('default', 'bridge', 'none', 'host')
# Since this version, each network of a container has a MAC address of its own.
_MAC_OF_ENDPOINT = (1, 44)
# Since this version, one network of a container can be chosen for its default route.
_PRIORITY = (1, 48)
# Options that only tune a container, and that Docker drops if the kernel or its own version lacks them. cgroup v2 never has the first two.
# Docker also fills in OomKillDisable and MemorySwap, so nobody may have chosen them. Limits that protect the host are not on this list.
_TUNING = frozenset(('OomKillDisable', 'MemorySwappiness', 'MemorySwap', 'MemoryReservation', 'CpuShares', 'BlkioWeight',
                     'StartInterval', 'CreateMountpoint'))
# Lists to which Docker adds the entries of the image or the defaults of its host.
_EXTENDED = frozenset(('Env', 'Ulimits', 'SecurityOpt'))
# Words in the warnings of "docker create" after which a container would run without its limits, without a network, or on the wrong processor.
_SERIOUS = ('support memory limit', 'support PIDs limit', 'support CPU CFS', 'IPv4 forwarding is disabled', "image's platform")


def _is_default(key, value):
    if key in _PROTECTED_PATHS:
        return value != []
    return value in (None, '', 0, False, [], {}, -1)


def _other_options(options, known):
    """The options that are not known and not at their defaults."""
    return {key: copy.deepcopy(value) for key, value in sorted(options.items()) if key not in known and key not in _CLIENT_ONLY and not _is_default(key, value)}


def name_of(inspected):
    """The name of an inspected container."""
    return inspected['Name'].lstrip('/')


def labels_of(inspected):
    """The labels of an inspected container."""
    return inspected['Config'].get('Labels') or {}


def default_host_name(inspected):
    """The host name of an inspected container unless its user chose one: its short id, or the one that it has kept from a former container."""
    kept = labels_of(inspected).get(LABEL_HOST_NAME)
    return kept if kept and kept == inspected['Config'].get('Hostname') else inspected['Id'][:12]


def chosen_aliases(inspected, endpoint):
    """The sorted aliases of a container's endpoint, without the short id and the default host name, which the engine adds."""
    return sorted(each for each in endpoint.get('Aliases') or () if each not in (inspected['Id'][:12], default_host_name(inspected)))


def image_name(inspected):
    """The name of the image of an inspected container as its user wrote it, also if the container was created with an alias."""
    name = inspected['Config']['Image']
    return labels_of(inspected).get(LABEL_IMAGE_NAME, name) if name.startswith(ALIAS + ':') else name


def with_image(request, ref):
    """The creation request with an alias in place of the name of its image, if ``ref`` is one."""
    config = request['config']
    if ref == config['Image']:
        return request
    return dict(request, config=dict(config, Image=ref, Labels=dict(config['Labels'], **{LABEL_IMAGE_NAME: config['Image']})))


def request_of(inspected, image, names=None):
    """The creation request of a container: ``{name, config, networks}``, with ``config`` in the format of the Engine API's create call.

    ``networks``: {name of a user-defined network: what the user chose for the container's endpoint}.

    :param inspected: the engine's inspect of the container. :param image: the engine's inspect of its image.
    :param names: {id: name} of the networks of its host, and of the containers whose namespaces it may use. The request has names, because ids differ
      on each host.
    """
    source, host = inspected['Config'], inspected['HostConfig']
    config = {key: copy.deepcopy(source[key]) for key in _CONFIG if source.get(key) is not None}
    if config.get('Hostname') == default_host_name(inspected) or host.get('NetworkMode') == 'host' \
            or host.get('UTSMode') == 'host':
        config.pop('Hostname', None)
        config.pop('Domainname', None)
    if str(host.get('NetworkMode')).startswith(_SHARED):
        # The engine refuses these options together with the network of another container.
        for key in ('Hostname', 'Domainname', 'ExposedPorts'):
            config.pop(key, None)
    if not source.get('Entrypoint') and (image.get('Config') or {}).get('Entrypoint'):
        # With null, the new container would inherit the image's entrypoint. The daemon treats [""] as no entrypoint.
        config['Entrypoint'] = ['']
    config['Labels'] = {key: value for key, value in labels_of(inspected).items() if key not in (LABEL_MOVE, LABEL_IMAGE_NAME, LABEL_HOST_NAME)}
    config.update({'Image': image_name(inspected)} if 'Image' in config else {})
    config['HostConfig'] = {key: copy.deepcopy(host[key]) for key in _HOST if host.get(key) is not None}
    # With cgroup v2, Docker drops this default at the start. Without it, each move between v1 and v2 would store a new specification.
    config['HostConfig'].setdefault('OomKillDisable', False)
    config['HostConfig'].update((key, copy.deepcopy(host[key])) for key in _DEVICES if host.get(key))
    # These pin the container. A restore on its own host must not drop them.
    config.update(_other_options(source, _CONFIG))
    config['HostConfig'].update(_other_options(host, _HOST.union(_DEVICES)))
    if isinstance(host.get('Links'), list) and host['Links']:
        # Docker lists them in any order.
        config['HostConfig']['Links'] = sorted(host['Links'])
    if host.get('VolumesFrom'):
        parts = [each.partition(':') for each in host['VolumesFrom']]
        config['HostConfig']['VolumesFrom'] = [(names or {}).get(other, other) + colon + mode for other, colon, mode in parts]
    for key in _NAMESPACES:
        if str(host.get(key)).startswith(_SHARED):
            other = host[key][len(_SHARED):]
            config['HostConfig'][key] = _SHARED + (names or {}).get(other, other)
    endpoints = _endpoints(inspected, names or {})
    config['HostConfig'].update(_network_mode(config['HostConfig'], endpoints, _network_ids(inspected, names)))
    return {'name': name_of(inspected), 'config': config, 'networks': endpoints}


def _endpoints(inspected, names):
    networks = (inspected.get('NetworkSettings') or {}).get('Networks') or {}
    return {names.get(name, name): _endpoint(each or {}, inspected) for name, each in networks.items() if name not in PREDEFINED_NETWORKS}


def _network_ids(inspected, names):
    """{id: name} of the networks of a container. Docker tells their ids only after the first start."""
    networks = (inspected.get('NetworkSettings') or {}).get('Networks') or {}
    return {**{each['NetworkID']: name for name, each in networks.items() if each and each.get('NetworkID')}, **(names or {})}


def _network_mode(host_config, endpoints, names):
    """``{'NetworkMode': name}`` if the network mode names none of the container's networks; otherwise {}.

    Compose 2.21 and newer write the id of an external network there, which is valid on one host only. Requests that an older version of ringfleet stored
    have the id too. Any of the networks will do for them: the container is attached to all of them before it starts.
    :param endpoints: {name of a network: endpoint} of the container. :param names: {id: name} of networks.
    """
    mode = host_config.get('NetworkMode') or 'default'
    if not endpoints or mode in endpoints or mode in PREDEFINED_NETWORKS or mode.startswith(_SHARED):
        return {}
    return {'NetworkMode': next((name for ident, name in names.items() if name in endpoints and ident.startswith(mode)), min(endpoints))}


def _endpoint(endpoint, inspected):
    """What the user chose for an endpoint."""
    found = {'Aliases': chosen_aliases(inspected, endpoint), 'Links': endpoint.get('Links'),
             'IPAMConfig': endpoint.get('IPAMConfig'), 'DriverOpts': endpoint.get('DriverOpts'), 'GwPriority': endpoint.get('GwPriority')}
    return {key: value for key, value in found.items() if value}


def shared_with(inspected):
    """The ids or names of the containers whose namespaces a container uses."""
    modes = [str(inspected['HostConfig'].get(key) or '') for key in _NAMESPACES]
    return {mode[len(_SHARED):] for mode in modes if mode.startswith(_SHARED)}


def with_ids(request, idents):
    """The request with the new ids of the containers whose namespaces it uses. :param idents: {name: id}."""
    host = dict(request['config']['HostConfig'])
    host.update(_network_mode(host, request.get('networks') or {}, {}))
    for key in _NAMESPACES:
        if str(host.get(key)).startswith(_SHARED):
            name = host[key][len(_SHARED):]
            host[key] = _SHARED + idents.get(name, name)
    return dict(request, config=dict(request['config'], HostConfig=host))


def with_endpoints(config, endpoints, api_version):
    """The creation request with those networks that must be there from the beginning.

    The container is attached to the others after its creation, because Docker 24 and older accept only
    one network here, that of the network mode.

    :param endpoints: {name of a network: what the user chose for the container's endpoint}.
    """
    version = numbers_of(api_version)
    mode = config['HostConfig'].get('NetworkMode') or 'default'
    first = {name: each for name, each in endpoints.items()
             if name == mode or version >= _PRIORITY and each.get('GwPriority')}
    found = dict(config, NetworkingConfig={'EndpointsConfig': first})
    if found.get('MacAddress') and version >= _MAC_OF_ENDPOINT:
        first[mode] = dict(first.get(mode, {}), MacAddress=found.pop('MacAddress'))
    return found


def unsupported_options(inspected):
    """Why a copy of the container would differ from it, as a list of reasons; empty if all of its options are supported."""
    host, found = inspected['HostConfig'], ['unsupported option %s' % key for key in _other_options(inspected['Config'], _CONFIG)]
    for key in _other_options(host, _HOST.union(_DEVICES)):
        if key == 'Privileged':
            found.append('it is privileged, which gives it access to its host')
        else:
            found.append('unsupported option HostConfig.%s' % key)
    return found + pinning(host)


def serious_warnings(warnings):
    """Those warnings of Docker about a new container with which it must not run. Whatever else Docker has dropped shows in ``differences``."""
    return [each for each in warnings or () if any(words in each for words in _SERIOUS)]


def differences(request, other, ignore=()):
    """Names of the options of a creation request that its container lacks or has with another value. Values are left out because they may be secret.

    Only Docker can have added what the request does not have, so that is no difference. Neither is a dropped option that only tunes the container.

    :param request: what was wanted. :param other: what a container has. :param ignore: options that may differ, such as ``HostConfig.RestartPolicy``.
    """
    found = _flat(other)
    return tuple(sorted(key for key, wanted in _flat(request).items()
                        if key not in ignore and not _is_default(key, wanted) and not _is_kept(key.rpartition('.')[2], wanted, found.get(key))))


def _is_kept(key, wanted, found):
    """Whether a container has what was wanted for an option or a field of an option."""
    if key in _TUNING and found in (None, 0, -1):
        return True
    if key in _EXTENDED and isinstance(wanted, list):
        return all(each in (found or ()) for each in wanted)
    if isinstance(wanted, dict) and isinstance(found, dict):
        return all(value in (None, False, []) or _is_kept(name, value, found.get(name)) for name, value in wanted.items())
    if isinstance(wanted, list) and isinstance(found, list) and len(wanted) == len(found):
        return all(_is_kept('', *pair) for pair in zip(wanted, found))
    # Docker stores an empty entrypoint as none.
    return wanted == found or wanted == [''] and not found


def _flat(request):
    config = request['config']
    flat = {key: value for key, value in config.items() if key != 'HostConfig'}
    flat.update(('HostConfig.%s' % key, value) for key, value in config['HostConfig'].items())
    flat['networks'] = request.get('networks')
    flat.update(('HostConfig.%s' % key, name) for key, name in _network_mode(config['HostConfig'], request.get('networks') or {}, {}).items())
    # The id of an image depends on the image store of the host.
    flat['Labels'] = {key: value for key, value in (config.get('Labels') or {}).items() if key != LABEL_IMAGE}
    if flat.get('HostConfig.NetworkMode') == 'default':
        # Docker 26 and newer show the default network by its name.
        flat['HostConfig.NetworkMode'] = 'bridge'
    if flat.get('WorkingDir'):
        # Docker 26 and newer keep the "/app/" of an image, but store that of a request as "/app".
        flat['WorkingDir'] = posixpath.normpath(flat['WorkingDir'])
    return flat


def masked(request):
    """The request for display. Hides values that may be secret: environment variables, commands and their arguments, health checks, labels of other tools,
    and options of log and volume drivers.
    """
    config = copy.deepcopy(request['config'])
    config['Env'] = ['%s=********' % each.split('=', 1)[0] for each in config.get('Env') or []]
    config['Labels'] = {key: value if key.startswith('ringfleet.') and key not in (LABEL_STANDBY_BEFORE, LABEL_STANDBY_AFTER) else '********'
                        for key, value in (config.get('Labels') or {}).items()}
    # The first word of an entrypoint is a program, that of a health check is CMD or CMD-SHELL. The first word of a command may be an option.
    for holder, key, shown in ((config, 'Cmd', 0), (config, 'Entrypoint', 1), (config.get('Healthcheck') or {}, 'Test', 1)):
        if holder.get(key):
            holder[key] = holder[key][:shown] + ['********'] * len(holder[key][shown:])
    mounts = [(each.get('VolumeOptions') or {}).get('DriverConfig') or {} for each in config['HostConfig'].get('Mounts') or ()]
    for options in [(config['HostConfig'].get('LogConfig') or {}).get('Config') or {}, config['HostConfig'].get('Annotations') or {},
                    *(each.get('Options') or {} for each in mounts)]:
        options.update(dict.fromkeys(options, '********'))
    return {'name': request['name'], 'config': config}


def ports_of(request):
    """Published ports as ``address:port/protocol``, without those for which the engine picks the host port.

    On the network of the host, Docker ignores them.
    """
    found, host = [], request['config']['HostConfig']
    for port, bindings in (host.get('PortBindings') or {}).items() if host.get('NetworkMode') != 'host' else ():
        protocol = port.partition('/')[2] or 'tcp'
        for binding in bindings or []:
            if binding.get('HostPort') not in (None, '', '0'):
                found.append('%s:%s/%s' % (binding.get('HostIp') or '0.0.0.0', binding['HostPort'], protocol))
    return tuple(sorted(found))
