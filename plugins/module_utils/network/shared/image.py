# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The image of gateways and ambassadors. Its only program waits until it is killed. Pure.

The kernel forwards the packets. The container is only needed for its place on the network, so the
image is made here instead of pulled.
"""

from __future__ import annotations

import struct

from ...engine.image_archive import image_archive, member

NAME = 'ringfleet-place:1'
_BASE, _HEADERS = 0x400000, 64 + 56
# {architecture: (number of the machine in ELF, its code)}.
_CODE = {
    # again: mov eax, 34 (pause); syscall; jmp again
    'amd64': (62, bytes((0xb8, 34, 0, 0, 0, 0x0f, 0x05, 0xeb, 0xf7))),
    # again: x0 to x3 = 0; x8 = 73 (ppoll); svc 0; b again
    'arm64': (183, struct.pack('<7I', 0xd2800000, 0xd2800001, 0xd2800002, 0xd2800003, 0xd2800928,
                               0xd4000001, 0x17fffffa)),
}


def program(architecture: str) -> bytes:
    """An ELF executable. :raises KeyError: for an unknown architecture."""
    machine, code = _CODE[architecture]
    size = _HEADERS + len(code)
    return b''.join((
        b'\x7fELF\x02\x01\x01' + bytes(9),
        struct.pack('<HHIQQQIHHHHHH', 2, machine, 1, _BASE + _HEADERS, 64, 0, 0, 64, 56, 1, 0,
                    0, 0),
        struct.pack('<IIQQQQQQ', 1, 5, 0, _BASE, _BASE, size, size, 0x1000), code))


def archive(architecture: str) -> bytes:
    """The image, as ``docker load`` reads it."""
    return image_archive(NAME, architecture, {'Entrypoint': ['/place']},
                         [member('place', program(architecture))])
