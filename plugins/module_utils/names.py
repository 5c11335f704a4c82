# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Labels of containers, and the rules for the names of containers, hosts and facts."""
from __future__ import annotations

import re

from .errors import InvalidName

LABEL_MANAGED = 'ringfleet.managed'
LABEL_MODE = 'ringfleet.mode'
LABEL_MOVE = 'ringfleet.move'
# Docker Compose: the names of its file and of an override file, in the order in which it looks for them.
COMPOSE_FILES = ('compose.yaml', 'compose.yml', 'docker-compose.yml', 'docker-compose.yaml')
OVERRIDE_FILES = ('compose.override.yml', 'compose.override.yaml', 'docker-compose.override.yml', 'docker-compose.override.yaml')
# Docker Compose: the container's project, its service, and the services on which that depends.
LABEL_PROJECT = 'com.docker.compose.project'
LABEL_SERVICE = 'com.docker.compose.service'
LABEL_NUMBER = 'com.docker.compose.container-number'
LABEL_WORKING_DIR = 'com.docker.compose.project.working_dir'
LABEL_CONFIG_FILES = 'com.docker.compose.project.config_files'
LABEL_DEPENDS_ON = 'com.docker.compose.depends_on'
# Docker Compose: the id of the image. "docker compose up" recreates a container whose image has another id.
LABEL_IMAGE = 'com.docker.compose.image'
# Docker Compose: set on a container that will replace another one and take its name.
LABEL_REPLACE = 'com.docker.compose.replace'
# Docker Compose: set by "docker compose run". Such a container also has all labels of its service.
LABEL_ONEOFF = 'com.docker.compose.oneoff'
# Docker Compose: set on the container of a hook such as pre_start, which stays if it has failed.
LABEL_HOOK = 'com.docker.compose.hook'
# Docker Compose: a hash of the service as it was deployed.
LABEL_CONFIG_HASH = 'com.docker.compose.config-hash'
LABEL_COMPOSE_VERSION = 'com.docker.compose.version'
LABEL_LOG_ERRORS = 'ringfleet.log.errors'
LABEL_REQUIRE = 'ringfleet.require'
LABEL_PREFER = 'ringfleet.prefer'
LABEL_AVOID = 'ringfleet.avoid'
LABEL_REBALANCE = 'ringfleet.rebalance'
LABEL_PRIORITY = 'ringfleet.priority'
LABEL_EXCLUSIVE = 'ringfleet.exclusive'
LABEL_RESTART = 'ringfleet.restart'
LABEL_RESTART_UNHEALTHY = 'ringfleet.restart_unhealthy'
LABEL_ON_CONFLICT = 'ringfleet.on_conflict'
# Set by ringfleet on containers of its own, which stand on shared networks (shared_networks/). No other feature sees them.
LABEL_HELPER = 'ringfleet.helper'
LABEL_VOLUMES = 'ringfleet.volumes'
LABEL_DOCKER = 'ringfleet.docker'
LABEL_MESH = 'ringfleet.mesh'
LABEL_MESH_CLIENTS = 'ringfleet.mesh.clients'
LABEL_REPLICAS = 'ringfleet.replicas'
LABEL_IGNORE = 'ringfleet.ignore'
# Set by ringfleet: the name of a container's image, if another image has that name on its host (engine/images.py).
LABEL_IMAGE_NAME = 'ringfleet.image'
# Set by ringfleet: the default host name of a former container, which this one has kept (workloads/host_names.py).
LABEL_HOST_NAME = 'ringfleet.kept_hostname'
# Set by ringfleet: changes with the delivered files that a container mounts (cli/delivery/override.py).
LABEL_FILES = 'ringfleet.files'
LABEL_STANDBY = 'ringfleet.standby'
LABEL_STANDBY_MAX_AGE = 'ringfleet.standby.max_age'
LABEL_STANDBY_FAILOVER = 'ringfleet.standby.failover'
LABEL_STANDBY_BEFORE = 'ringfleet.standby.before'
LABEL_STANDBY_AFTER = 'ringfleet.standby.after'
LABEL_WAL = 'ringfleet.standby.wal'
LABEL_WAL_KEEP = 'ringfleet.standby.wal.keep'
LABEL_HISTORY = 'ringfleet.history'
LABEL_AUTO_ROLLBACK = 'ringfleet.auto_rollback'
LABEL_SHARE_VOLUMES = 'ringfleet.share_volumes'
# All labels that users may set. Every other ringfleet.* label except those that ringfleet sets is reported as unknown.
LABEL_TRY = 'ringfleet.try.command'
LABEL_TRY_TIMEOUT = 'ringfleet.try.timeout'
USER_LABELS = (LABEL_MANAGED, LABEL_MODE, LABEL_LOG_ERRORS, LABEL_REQUIRE, LABEL_PREFER, LABEL_AVOID, LABEL_REBALANCE, LABEL_PRIORITY, LABEL_WAL,
               LABEL_WAL_KEEP, LABEL_EXCLUSIVE, LABEL_RESTART, LABEL_RESTART_UNHEALTHY, LABEL_ON_CONFLICT, LABEL_VOLUMES, LABEL_DOCKER, LABEL_MESH,
               LABEL_STANDBY, LABEL_STANDBY_FAILOVER, LABEL_STANDBY_MAX_AGE, LABEL_STANDBY_BEFORE, LABEL_STANDBY_AFTER, LABEL_REPLICAS, LABEL_IGNORE,
               LABEL_HISTORY, LABEL_AUTO_ROLLBACK, LABEL_MESH_CLIENTS, LABEL_SHARE_VOLUMES, LABEL_TRY, LABEL_TRY_TIMEOUT)

# Part of the names of data that was put aside (workloads/aside.py).
ASIDE = '.ringfleet-'
# What a folder can contain besides its data: data that was put aside, and the folder in which ext4 repairs a disk. As patterns of rsync.
NOT_DATA = ('.*%s*' % ASIDE, 'lost+found')

# The name of the application of a drill (drill/), and of its volume and network. No Compose project can have it.
DRILL = 'ringfleet.drill'
# The repository of images whose own name belongs to another image on their host.
ALIAS = 'ringfleet-image'
# The value of LABEL_HELPER on the container that a rehearsal creates for a moment.
REHEARSAL = 'rehearsal'
# Its value on the container that serves in place of a service during a start-first deployment.
TWIN = 'twin'
# Its value on the container that replays the log of a database.
REPLAY = 'replay'
# On a twin: the application that it serves. Its Compose project has another name.
LABEL_TWIN_FOR = 'ringfleet.twin_for'

# States in which a container has processes.
UP = ('running', 'restarting', 'paused')

# Built-in names in placement labels. A fact of a user cannot have one of them.
# The fact of a host without Docker, which only takes part in votes. Users give no such name to theirs.
WITNESS = '_witness'
RESERVED_FACTS = ('host', 'workload', 'architecture', 'rack', 'datacenter')

# Docker's own rule for container names (moby daemon/names). A replica also has the name of its host.
_WORKLOAD_NAME = re.compile(r'^[a-zA-Z0-9][a-zA-Z0-9_.-]{0,127}(@[a-zA-Z0-9][a-zA-Z0-9_.-]{0,252})?$')
_HOST_NAME = re.compile(r'^[a-zA-Z0-9][a-zA-Z0-9_.-]{0,252}$')
_FACT_NAME = re.compile(r'[a-z0-9_]+')
_LEFTOVER_NAME = '%s.leftover-%s'
_TEMPORARY_NAME = re.compile(r'[0-9a-f]{12}_.')


def check_workload_name(name):
    """Returns the name if it is valid. :raises InvalidName: otherwise, with the rule."""
    if not isinstance(name, str) or not _WORKLOAD_NAME.match(name):
        raise InvalidName('%r is not a container name' % (name,),
                          'Start it with a letter or digit and use only letters, digits, "_", "." and "-".')
    return name


def replica_name(application, host):
    """The name of the workload that is the replica of an application on a host. Docker allows no such name."""
    return '%s@%s' % (application, host)


def is_replica(name):
    """Whether the workload of this name is one of several replicas."""
    return '@' in name


def application_of(name):
    """The name of a workload without the host of a replica."""
    return name.partition('@')[0]


def same_application(name, other):
    """Whether two workload names belong to the same application."""
    return application_of(name) == application_of(other)


def selects(wanted, name):
    """Whether a filter matches a workload. The filter is its name, the name of its application, or '' for all workloads of users."""
    return wanted in (name, application_of(name)) if wanted else name != DRILL


def leftover_name(name, ident):
    """The name that a leftover copy of the container ``name`` gets when a new copy needs that name. ``ident``: the engine's id of the copy."""
    return _LEFTOVER_NAME % (name, ident[:12])


def has_leftover_name(name, ident):
    """Whether a copy has such a name."""
    return name.endswith(leftover_name('', ident))


def container_of(name, ident):
    """The name of the container to which a copy belongs, also if the copy was renamed."""
    return name[:-len(leftover_name('', ident))] if has_leftover_name(name, ident) else name


def is_compose_successor(name, labels, state):
    """Whether Compose v2 created this container to replace another one. It has a temporary name until the old container is removed."""
    return state == 'created' and LABEL_REPLACE in labels and _TEMPORARY_NAME.match(name) is not None


def is_compose_predecessor(name, ident, state):
    """Whether Compose v1 stopped and renamed this container to create another one under its name. ``ident``: the engine's id of it."""
    return state not in UP and name.startswith(ident[:12] + '_')


def check_host_name(name):
    """Returns the name if it is valid. :raises InvalidName: otherwise, with the rule."""
    if not isinstance(name, str) or not _HOST_NAME.match(name):
        raise InvalidName('%r is not a host name' % (name,),
                          'Use its inventory_hostname, with only letters, digits, "_", "." and "-".')
    return name


def is_fact_name(name):
    """Whether a text is a valid name for a fact of a host."""
    return _FACT_NAME.fullmatch(name) is not None


def workload_of(name, labels):
    """The name of the workload to which a container belongs: its Compose project, otherwise its own name."""
    return name if is_one_off(labels) else labels.get(LABEL_PROJECT) or name


def full_name(image):
    """The name of an image with its tag and without the default registry."""
    is_whole = not image or '@' in image or ':' in image.rpartition('/')[2]
    return re.sub(r'^(docker\.io/)?(library/)?', '', image if is_whole else '%s:latest' % image)


def is_one_off(labels):
    """Whether ``docker compose run`` or a hook created the container with these labels."""
    return labels.get(LABEL_ONEOFF, '').lower() == 'true' or LABEL_HOOK in labels
