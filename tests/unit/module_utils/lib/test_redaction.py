# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Secrets are masked whatever characters they have."""

from __future__ import annotations

import json
import string
from urllib.parse import quote

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.lib.redaction import redacted, without_options


@pytest.mark.parametrize("written", [str, repr, json.dumps, quote])
def test_a_short_secret_may_begin_or_end_with_any_character(written):
    secrets = [secret for each in string.punctuation for secret in (f"Zq7xk{each}", f"{each}Zq7xk")]
    assert [each for each in secrets if "Zq7" in redacted(f"login with {written(each)} failed", [each])] == []


@pytest.mark.parametrize("login", ["shop:Q1/Q2@Q3", "Q1token"])
def test_the_login_in_the_address_of_a_log_driver_is_masked(login):
    said = 'failed to initialize logging driver: parse "https://%s@logs.example.com/push": invalid port'
    assert without_options(said % login) == said % "***"
