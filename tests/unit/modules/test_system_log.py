# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Ansible writes the arguments of a module to the host's system log."""

from __future__ import annotations

import json

import pytest
from ansible.module_utils import basic
from ansible.module_utils.testing import patch_module_args
from ansible_collections.ringfleet.core.plugins.modules import host_state


@pytest.mark.parametrize("secret", ["planted\n", json.dumps({"key": "planted", "other": "it's"}, indent=4), "plan\\ted planted"])
def test_the_content_of_a_secret_file_is_not_logged(monkeypatch, tmp_path, secret):
    logged = []
    monkeypatch.setattr(basic._logging, "log_to_system", lambda *entry, **more: logged.append((entry, more)))
    with patch_module_args({"files": [{"path": f"{tmp_path}/secret.json", "secret": secret}], "_ansible_check_mode": True}):
        with pytest.raises(SystemExit, match="0"):
            host_state.main()
    assert "planted" not in str(logged)
