# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Stores the specification of each workload in the ring, encrypted: what another host needs to create it, and the identities of its images.

Any member can then create the workload without asking the host that ran it. The key is a hash of the creation request and the images.
"""
from __future__ import annotations

from dataclasses import dataclass, field

from ..engine.images import ImageIdentity
from ..errors import EngineError
from ..store.encryption import seal, spec_hash, unseal
from ..workloads.host_names import host_names
from ..workloads.workload import merged_labels

# The key of a request that names the services which should run and have no container.
MISSING_SERVICES = 'missing'


@dataclass(frozen=True)
class Spec:
    """``request``: as returned by workloads.workloads.Workloads.request. ``digest``: its keyed hash. ``images``: {name: ImageIdentity}.

    ``host_names``: {container: the host name that it keeps}. A standby copy has those of its own data.
    """
    request: dict
    digest: str
    images: dict
    host_names: dict = field(default_factory=dict)

    @property
    def configs(self):
        """The configurations of the containers, as the Docker API defines them, in the order of their start."""
        return [each['config'] for each in self.request['containers']]

    @property
    def labels(self):
        """The labels of the workload, as workloads.workload.Workload.labels."""
        return merged_labels({each['name']: each['config'].get('Labels') or {} for each in self.request['containers']})[0]

    def images_without(self, containers):
        """``images`` without those that only the containers with these names run."""
        others = {each['config']['Image'] for each in self.request['containers'] if each['name'] not in containers}
        unused = {each['Image'] for each in self.configs} - others
        return {name: each for name, each in self.images.items() if name not in unused}


def spec_of(workloads, key, workload, containers, is_pinned=False, missing=()):
    """The Spec of a workload on this host. Raises as workloads.workloads.Workloads does.

    :param containers: the inspected containers of the workload. :param is_pinned: whether it cannot move.
    :param missing: the services that should run and have no container.
    """
    request = {**workloads.request(workload, containers, is_pinned), **({MISSING_SERVICES: list(missing)} if missing else {})}
    return new_spec(key, request, workloads.images(containers), host_names(request, containers))


def new_spec(key, request, images, names=None):
    """A Spec with its digest. Another image under the same name must not overwrite what copies and points refer to. :param names: Spec.host_names."""
    layers = {name: list(each.layers) for name, each in images.items()}
    return Spec(request, spec_hash(key, [request, layers]), images, names or {})


def keep(store, key, name, spec):
    """Store the Spec of the workload ``name``, and return it sealed. :raises SpecTooLarge: it has more than 1 MiB."""
    images = {image: each.to_dict() for image, each in spec.images.items()}
    sealed = seal(key, name, spec.digest, {'request': spec.request, 'images': images, 'host_names': spec.host_names})
    store.put_spec(name, spec.digest, sealed)
    return sealed


def kept(store, key, name, digest):
    """Load the Spec of the workload ``name``. :raises EngineError: there is none. :raises SealError: it cannot be decrypted."""
    return opened(store.spec(name, digest), key, name, digest)


def kept_if_any(store, key, name, digest):
    """The same, or None if there is none. :raises SealError: it cannot be decrypted."""
    sealed = store.spec(name, digest) if digest else None
    return opened(sealed, key, name, digest) if sealed is not None else None


def kept_host_names(store, key, name, digest):
    """Spec.host_names of a stored Spec; {} if there is none. :raises SealError: it cannot be decrypted."""
    spec = kept_if_any(store, key, name, digest)
    return spec.host_names if spec is not None else {}


def opened(sealed, key, name, digest):
    """The same for what the store has returned."""
    if sealed is None:
        raise EngineError('The specification of %s is not in the store' % name, 'Its owner stores it when it adopts the application and at every move.')
    found = unseal(key, name, digest, sealed)
    return Spec(found['request'], digest, {name: ImageIdentity.from_dict(each) for name, each in found['images'].items()}, found.get('host_names', {}))
