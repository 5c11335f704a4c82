# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The images of the fake engine."""
from __future__ import annotations

import io
import json
import tarfile

from ansible_collections.ringfleet.core.plugins.module_utils.errors import NoSuchImage

from simulator.fake_resources import id_of


def image_of(name, **config):
    """The inspection of an image with one layer."""
    digest = 'sha256:' + id_of('image ' + name)
    return {'Id': digest, 'RepoTags': [name], 'RepoDigests': [], 'Architecture': 'amd64', 'Size': 1 << 20,
            'RootFS': {'Type': 'layers', 'Layers': ['sha256:' + id_of('layer ' + name)]}, 'Config': config}


class FakeImages:
    """``images``: {name: the engine's inspect}."""

    def __init__(self):
        super().__init__()
        self.images = {}

    def add_image(self, image):
        for name in image['RepoTags'] or [image['Id']]:
            self.images[name] = image

    def image(self, ref):
        for name, image in self.images.items():
            if ref in (name, image['Id']):
                return image
        raise NoSuchImage('No such image: %s' % ref)

    def pull(self, reference):
        raise NoSuchImage('Image %s cannot be pulled: no registry' % reference)

    def save(self, *refs):
        # Docker does the same: an image that is saved by its id has no name.
        images = [(ref, self.image(ref)) for ref in refs]
        yield json.dumps([dict(image, RepoTags=[] if ref == image['Id'] else [ref]) for ref, image in images]).encode()

    def load(self, stream):
        data = stream.read()
        if data.startswith(b'['):
            found = json.loads(data)
        else:
            with tarfile.open(fileobj=io.BytesIO(data)) as archive:
                found = [dict(image_of(*each['RepoTags']), Architecture=json.load(archive.extractfile(each['Config']))['architecture'])
                         for each in json.load(archive.extractfile('manifest.json'))]
        for image in found:
            self.add_image(image)
        return [name for image in found for name in image['RepoTags'] or [image['Id']]]

    def remove_image(self, name):
        ident = self.images.get(name, {}).get('Id')
        has_other_name = sum(each['Id'] == ident for each in self.images.values()) > 1
        if ident and (has_other_name or all(box['Image'] != ident for box in self.boxes.values())):
            del self.images[name]

    def tag(self, ref, name):
        self.images[name] = self.image(ref)
