# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The path by which units run network/mesh/netfilter.py.

It must not change, because they outlive an upgrade of the program.
"""

from __future__ import annotations

import runpy

if __name__ == '__main__':
    runpy.run_module('ringfleet.network.mesh.netfilter', run_name='__main__')
