# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Python imports this file at its start in the processes of the unit tests (see ../conftest.py).

Ansible sends each module as a zip file of sources, and compiling them takes most of the time of a
task. The code is cached by its source, so a module still runs only what its zip file contains.
"""

from __future__ import annotations

import marshal
import os
import zipimport
from importlib.util import source_hash

_compile = zipimport._compile_source


def _compile_once(path, source):
    key = source_hash(os.fsencode(path.partition(".zip")[2]) + source).hex()
    cached = os.path.join(os.environ["RINGFLEET_TEST_CACHE"], key)
    if os.path.exists(cached):
        with open(cached, "rb") as file:
            return marshal.loads(file.read())
    code = _compile(path, source)
    # Several hosts run the same module at once, and none may read half a file.
    with open(f"{cached}.{os.getpid()}", "wb") as file:
        marshal.dump(code, file)
    os.replace(file.name, cached)
    return code


zipimport._compile_source = _compile_once
