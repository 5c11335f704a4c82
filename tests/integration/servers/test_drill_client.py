# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The command with which a drill asks its application by name, with a real BusyBox."""

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.failover.drill.application import ASK_BY_NAME
from ansible_collections.ringfleet.core.plugins.module_utils.names import DRILL
from lab import web

from integration.fleet import sh


@pytest.mark.parametrize(("server", "said", "status"), [
    ("httpd -f -p 8080 -h /www", "rflab-web", "0"), ("true", "Connection refused", "1"), ("nc -l -p 8080 -e sleep 30", "it gets no answer", "1")])
def test_it_ends_with_the_answer_or_the_cause(server, said, status):
    lines = sh("docker", "run", "--rm", "--network=none", f"--add-host={DRILL}:127.0.0.1", web.ensure(), "sh", "-c",
               f'{server} & sleep 1; sh -c "$0" 2>&1; echo $?', ASK_BY_NAME).splitlines()
    assert said in lines[-2] and lines[-1] == status
