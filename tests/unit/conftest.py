# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Saves CPU time in all unit tests: Ansible runs are cheaper, and Hypothesis tries most examples only in the extended tests."""

from __future__ import annotations

import os
from pathlib import Path

import pytest
from hypothesis import is_hypothesis_test, settings

_SHARE_OF_EXAMPLES = 0.2


@pytest.fixture(scope="session", autouse=True)
def cheap_ansible(tmp_path_factory):
    with pytest.MonkeyPatch.context() as patch:
        # By default Ansible looks for results 1,000 times a second.
        patch.setenv("ANSIBLE_INTERNAL_POLL_INTERVAL", "0.02")
        patch.setenv("ANSIBLE_PIPELINING", "true")
        # With pipelining, a host whose ssh is /bin/false would count as failed, not as unreachable.
        patch.setenv("ANSIBLE_SSH_PIPELINING", "false")
        patch.setenv("RINGFLEET_TEST_CACHE", str(tmp_path_factory.mktemp("cache")))
        for name in ("PATH", "PYTHONPATH"):
            patch.setenv(name, str(Path(__file__).with_name("startup")), prepend=os.pathsep)
        yield


def pytest_generate_tests(metafunc):
    if is_hypothesis_test(metafunc.function):
        shares = [pytest.param(_SHARE_OF_EXAMPLES, id="some"), pytest.param(1, id="all", marks=pytest.mark.extended)]
        metafunc.parametrize("share_of_examples", shares, indirect=True)


@pytest.fixture(autouse=True)
def share_of_examples(request):
    """Let a test of Hypothesis try this share of its ``max_examples``."""
    if not hasattr(request, "param"):
        yield
        return
    # Hypothesis has no public way to change the settings of a test that is already defined.
    own = request.function._hypothesis_internal_use_settings
    request.function._hypothesis_internal_use_settings = settings(own, max_examples=max(1, int(own.max_examples * request.param)))
    yield
    request.function._hypothesis_internal_use_settings = own
