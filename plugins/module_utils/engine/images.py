# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Recognises, pulls and loads images.

Images are compared by their layers (``RootFS.Layers``), because the id of one image differs between Docker's image stores.
A name such as ``postgres:latest`` may mean another image on each host. An image that arrives takes only a free name; ``for_creation`` decides the rest.
Only a pull gives an image a name with a digest, and its id may change when it is loaded. An image that has lost such a name gets an alias.
"""
from __future__ import annotations

import contextlib
import hashlib
import re
from dataclasses import dataclass

from ..errors import EngineError, NoSuchContainer, NoSuchImage
from ..from_dict import FromDict
from ..names import ALIAS, application_of, container_of, full_name, workload_of
from .create_request import image_name


@dataclass(frozen=True)
class ImageIdentity(FromDict):
    """Identifies an image on any host."""
    id: str
    digest: str = ''
    layers: tuple = ()
    architecture: str = ''
    size: int = 0


def identity_of(inspected):
    """ImageIdentity of an inspected image. ``digest`` is its first ``repository@sha256:...``, or ''."""
    digests = [each for each in inspected.get('RepoDigests') or () if not each.startswith(ALIAS + '@')]
    return ImageIdentity(inspected['Id'], digests[0] if digests else '',
                         tuple((inspected.get('RootFS') or {}).get('Layers') or ()),
                         inspected.get('Architecture', ''), int(inspected.get('Size') or 0))


def alias_of(name, layers):
    """The name of an image on hosts where another image has its own. The same on all hosts."""
    return '%s:%s' % (ALIAS, hashlib.sha256(' '.join((name, *layers)).encode('utf-8')).hexdigest()[:16])


def ref_of(engine, name, image_id, layers):
    """``name``, its alias or ``image_id``, whichever refers to the image with these layers in the engine; '' if none does."""
    for ref in (name, alias_of(name, layers), image_id):
        try:
            found = identity_of(engine.image(ref))
        except NoSuchImage:
            continue
        if found.layers == tuple(layers):
            return ref
    return ''


def is_free(engine, name):
    """Whether no image has this name."""
    try:
        engine.image(name)
    except NoSuchImage:
        return True
    return False


def is_here(engine, name, image_id, layers):
    """Whether the engine has the image with these layers. Tags it with ``name`` if that is free."""
    ref = ref_of(engine, name, image_id, layers)
    if ref not in ('', name) and _is_tag(name) and is_free(engine, name):
        engine.tag(ref, name)
    return bool(ref)


def for_creation(engine, name, image, application, arriving=(), keeps_tag=False, needs_tag=False):
    """The name under which to create the containers of an application: ``name``, or an alias if that must keep its meaning on this host.

    :param image: ImageIdentity. :param arriving: applications whose containers are about to be created with this name.
    :param keeps_tag: the name stays with the image that has it. :param needs_tag: an unused image gives up the name even if it is newer.
    :raises NoSuchImage: the engine does not have it.
    """
    ref = ref_of(engine, name, image.id, image.layers)
    if not ref:
        raise NoSuchImage('No such image: %s' % name)
    if ref == name:
        return name
    alias = alias_of(name, image.layers)
    chosen = name if _is_tag(name) and not keeps_tag and _may_take(engine, name, ref, application, arriving, needs_tag) else alias
    if chosen != ref:
        engine.tag(ref, chosen)
    if ref == alias != chosen:
        engine.remove_image(alias)
    return chosen


def _may_take(engine, name, ref, application, arriving, needs_tag):
    """Whether an application may give a name to the image ``ref``: no other one uses the name, and an unused image is not replaced by an older one."""
    if is_free(engine, name):
        return True
    users = set(arriving) - {application} | users_of(engine, name)
    if users:
        return users == {application_of(application)}
    return needs_tag or (engine.image(name).get('Created') or '') <= (engine.image(ref).get('Created') or '')


def users_of(engine, name):
    """The applications whose containers were created from an image of this name."""
    users = set()
    for each in engine.containers():
        # Docker lists the id if the name has been given to another image since.
        if full_name(each.image) == full_name(name) or each.image.startswith(('sha256:', ALIAS + ':')):
            with contextlib.suppress(NoSuchContainer):
                if full_name(image_name(engine.inspect(each.id))) == full_name(name):
                    users.add(workload_of(container_of(each.name, each.id), each.labels))
    return users


def names_no_version(name):
    """Whether a name may mean any version of a program, as "postgres" and "postgres:alpine" do."""
    return _is_tag(name) and not re.match(r'(v|pg)?\d', savable(name, name).rpartition(':')[2])


def missing(engine, wanted):
    """{name: ImageIdentity} of the images that an engine does not have. :param wanted: {name: ImageIdentity as a dictionary}."""
    found = {name: ImageIdentity.from_dict(each) for name, each in wanted.items()}
    return {name: image for name, image in found.items() if not is_here(engine, name, image.id, image.layers)}


def fetch(engine, name, digest, layers):
    """Pull the image by its digest and tag it with ``name`` or its alias, unless that is ''. Returns whether the engine has the image now.

    An unreachable registry is not an error: the image is then streamed from another host.
    """
    if not digest:
        return False
    try:
        engine.pull(digest)
        found = identity_of(engine.image(digest))
    except EngineError:
        return False
    if found.layers != tuple(layers):
        return False
    _keep(engine, found.id, name, layers)
    return True


def savable(name, image_id):
    """What to save: the image's name if it has one, otherwise its id. With a name the stream contains the tag. The target checks the layers."""
    if not _is_tag(name):
        return image_id
    # Without a tag, Docker would save all images with this name.
    return name if ':' in name.rpartition('/')[2] else '%s:latest' % name


def saved_as(engine, name, image, with_name=True):
    """What to save of an engine: as ``savable``, but the id if another image has the name, here or on the receiving host.

    :param image: ImageIdentity as a dictionary. :param with_name: False if the receiving host must keep the name.
    :raises NoSuchImage: containerd's image store has removed the image after a new build, although containers use it.
    """
    ref = ref_of(engine, name, image['id'], image['layers'])
    if not ref:
        raise NoSuchImage('The image %s was built again, and the old one cannot be sent' % name, 'Run "docker compose up -d" to use the new one.')
    return savable(name, image['id']) if ref == name and with_name else engine.image(ref)['Id']


def take(engine, stream, wanted):
    """Load a stream of images and tag them. :param wanted: {name: ImageIdentity}.

    :raises EngineError: if the stream does not contain these images with their layers.
    """
    before = {name: identity_of(engine.image(name)) for name in wanted if _is_tag(name) and not is_free(engine, name)}
    # The other image store gives them other ids.
    loaded = {each.layers: each.id for each in (identity_of(engine.image(ref)) for ref in engine.load(stream))}
    for name, image in wanted.items():
        if name in before and before[name].layers != identity_of(engine.image(name)).layers:
            # The name was still free when the stream was requested, or an older version has sent it.
            engine.tag(name, alias_of(name, image.layers))
            with contextlib.suppress(NoSuchImage):
                engine.tag(before[name].id, name)
        if tuple(image.layers) in loaded:
            _keep(engine, loaded[tuple(image.layers)], name, image.layers, image.id)
        if not is_here(engine, name, image.id, image.layers):
            raise EngineError('A different image arrived in place of %s: its layers differ' % name,
                              'The tag may have changed on the source during the transfer. Start the move again.')


def _keep(engine, ref, name, layers, image_id=''):
    """Make sure that ``ref_of`` finds an image that has arrived."""
    if _is_tag(name) and not ref_of(engine, name, image_id or name, layers):
        engine.tag(ref, name if is_free(engine, name) else alias_of(name, layers))
    elif name and not _is_tag(name) and not ref_of(engine, name, name, layers):
        engine.tag(ref, alias_of(name, layers))


def _is_tag(name):
    return name != '' and '@' not in name and not name.startswith('sha256:')
