# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A watcher that restarts must be back before its lease ends."""

import subprocess
import sys

from ansible_collections.ringfleet.core.plugins.module_utils.lib import workers


def test_a_job_that_hangs_does_not_keep_the_process_from_ending():
    script = (f"import runpy, time; found = runpy.run_path({workers.__file__!r}); "
              "found['Workers']('job', 1, None, None).start('job', lambda: time.sleep(600)); found['leave'](7, 0.1)")
    assert subprocess.run([sys.executable, "-c", script], check=False, timeout=120).returncode == 7
