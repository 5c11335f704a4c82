# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""No error has a piece of a secret, however another program quotes or cuts it. Each piece here has a Q."""

from __future__ import annotations

import html
import json
import shlex
from urllib.parse import quote, quote_plus

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.data.history.restic import Location, Restic
from ansible_collections.ringfleet.core.plugins.module_utils.errors import FenceError, HistoryError
from ansible_collections.ringfleet.core.plugins.module_utils.failover.power.agent import Agent
from ansible_collections.ringfleet.core.plugins.module_utils.watcher.notify.send import without_secrets
from lab import restic

# Go refuses a URL with any of these, so restic opens no connection.
SECRETS = ["Q1Q2Q3Q4/Q5Q6+Q7==", "Q1/Q2", 'Q1"Q2\\Q3\'Q4', "Q1#Q2Q3", "Q1?Q2@Q3", "Q1%QQ2", "Q1 ü<Q2\tQ3😀Q", "Q1/" + "Q2" * 3000]
FORMS = [str, repr, ascii, json.dumps, quote, quote_plus, shlex.quote, html.escape, lambda text: repr(text.encode()),
         lambda text: json.dumps(repr(text)), lambda text: text[:9], lambda text: text[-9:]]


@pytest.mark.parametrize("secret", [*SECRETS, "Q1\nQ2"], ids=range(len(SECRETS) + 1))
@pytest.mark.parametrize("kind", ["rest", "s3"])
def test_the_password_in_the_location_of_a_repository(kind, secret, tmp_path):
    where = Location(f"{kind}:http://localhost:{secret}@127.0.0.1/fleet", "hunter2", str(tmp_path))
    with pytest.raises(HistoryError, match="restic snapshots failed: .*(invalid|pars)") as raised:
        Restic(str(restic.program().parent), has_scope=False).snapshots(where, {"fleet": "a"})
    assert "Q" not in str(raised.value)


@pytest.mark.parametrize("secret", SECRETS, ids=range(len(SECRETS)))
@pytest.mark.parametrize(("option", "value"), [("password", "%s"), ("api_auth", "%s"), ("proxy", "http://localhost:%s@example.com")])
def test_the_options_of_a_fence_agent(option, value, secret):
    said = f"refused: {' or '.join(form(secret) for form in FORMS)} at plug 7"
    with pytest.raises(FenceError, match="refused: .* at plug 7") as raised:
        Agent({"agent": "fence_mine", "plug": 7, option: value % secret}, lambda *_given: (1, said)).test()
    assert "Q" not in str(raised.value)


@pytest.mark.parametrize("secret", [*SECRETS, "Q1"], ids=range(len(SECRETS) + 1))
def test_the_url_of_a_notification(secret):
    for form in FORMS:
        shown = without_secrets(f"refused: {form(secret)}", f"mailtos://localhost:{quote(secret, safe='')}@example.com")
        assert shown.startswith("refused:") and "Q" not in shown
