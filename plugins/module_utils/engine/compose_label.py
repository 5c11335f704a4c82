# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The id by which Compose knows an image. With another id, it recreates the container. Pure."""

from __future__ import annotations

import re
from collections.abc import Mapping
from typing import Any

from ..names import LABEL_COMPOSE_VERSION

_BY_MANIFEST = (5, 4)


def uses_manifest(labels: Mapping[str, str]) -> bool:
    """Whether the Compose that has created a container takes ``manifest_digest`` for the id."""
    numbers = re.findall(r'\d+', labels.get(LABEL_COMPOSE_VERSION, ''))
    return tuple(map(int, numbers[:2])) >= _BY_MANIFEST


def manifest_digest(image: Mapping[str, Any], architecture: str) -> str:
    """The digest of the manifest that a host runs, or the id of an image without manifests.

    With containerd's store, the id is that of the index over all platforms and attestations.

    :param image: the engine's inspect, with its manifests.
    """
    present = [each for each in image.get('Manifests') or ()
               if each.get('Kind') == 'image' and each.get('Available')]
    own = [each for each in present if architecture == (
        (each.get('ImageData') or {}).get('Platform') or {}).get('architecture')]
    found = own or (present if len(present) == 1 else [])
    return str(found[0]['ID'] if found else image['Id'])
