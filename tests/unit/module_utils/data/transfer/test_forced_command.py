# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The command that other hosts may run with their SSH key. test_copying_data.py copies data with it."""
from __future__ import annotations

import os
import subprocess
import sys

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.data.transfer.forced_command import main


@pytest.mark.parametrize('command', ['', 'image', 'image ../../etc/passwd', 'image 0123456789ab; id', 'shell 0123456789ab'])
def test_everything_but_copies_is_rejected(tmp_path, command, capsys):
    assert main(str(tmp_path), 'h1', command, None) == 2
    assert list(tmp_path.iterdir()) == []
    assert 'only copy images and data' in capsys.readouterr().err


def test_a_watcher_that_does_not_run_is_named_as_the_cause(tmp_path, capsys):
    assert main(str(tmp_path), 'h1', 'call', None) == 1
    assert capsys.readouterr().err == 'ringfleet: the watcher of this host does not run\n'


def test_an_image_is_written_into_one_file(tmp_path):
    (tmp_path / 'incoming').mkdir()
    with open(__file__, 'rb') as stream:
        assert main(str(tmp_path), 'h1', 'image 0123456789ab-cdef', stream) == 0
    with open(__file__, 'rb') as stream:
        assert (tmp_path / 'incoming' / '0123456789ab-cdef.tar').read_bytes() == stream.read()


def test_sshd_passes_the_folder_first_and_the_command_in_a_variable(tmp_path):
    (tmp_path / 'incoming').mkdir()
    subprocess.run([sys.executable, sys.modules[main.__module__].__file__, str(tmp_path), 'h1'], input=b'layers', check=True,
                   env={**os.environ, 'SSH_ORIGINAL_COMMAND': 'image 0123456789ab-cdef'})
    assert (tmp_path / 'incoming' / '0123456789ab-cdef.tar').read_bytes() == b'layers'
