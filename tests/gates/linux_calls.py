# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Gives the tests' Python the system calls that the hosts' has. bootstrap.sh installs this file.

Portable builds, such as those of conda-forge, lack them because they are built for an old C library.
"""

import _signal
import os


def _call(number, *arguments):
    import ctypes
    library = ctypes.CDLL(None, use_errno=True)
    result = library.syscall(number, *arguments) if isinstance(number, int) else getattr(library, number)(*arguments)
    if result < 0:
        raise OSError(ctypes.get_errno(), os.strerror(ctypes.get_errno()))
    return result


# The numbers are the same on all architectures. 1 is MFD_CLOEXEC.
vars(os).setdefault("memfd_create", lambda name, flags=1: _call("memfd_create", os.fsencode(name), flags))
vars(os).setdefault("pidfd_open", lambda pid, flags=0: _call(434, pid, flags))
vars(_signal).setdefault("pidfd_send_signal", lambda descriptor, number: _call(424, descriptor, int(number), None, 0) or None)
