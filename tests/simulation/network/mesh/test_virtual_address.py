# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Who claims the virtual address, and when. tests/integration/proxies has the real keepalived."""

from unittest.mock import Mock

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils import settings
from ansible_collections.ringfleet.core.plugins.module_utils.errors import ConfigError, NetworkError
from simulator.fake_images import image_of
from simulator.fixtures.surroundings import run
from simulator.fleet import Fleet

CLOUD = {"virtual_ip": "203.0.113.7/32", "virtual_ip_unicast": True, "virtual_ip_command": ["/bin/claim"]}


@pytest.fixture
def fleet():
    made = Fleet()
    made.claims = []
    for host in made.hosts.values():
        host.settings.update(CLOUD)
        host.keepalived.claims = made.claims
        host.boot()
    made.run(15)
    made["h1"].keepalived.has_address = True
    made.run(3)
    return made


def problems(host):
    return {each.kind.code: str(each) for each in host.watcher.virtual_address.problems()}


def test_only_the_master_claims_and_it_repeats_that(fleet):
    assert fleet["h1"].keepalived.peers == [fleet["h2"].address, fleet["h3"].address]
    assert fleet.claims == ["h1"]
    fleet.run(70)
    assert fleet.claims == ["h1", "h1"]
    fleet["h1"].keepalived.has_address = False
    fleet.run(70)
    assert (fleet.claims, problems(fleet["h1"])) == (["h1", "h1"], {})


def test_a_master_that_is_cut_off_does_not_claim(fleet):
    fleet["h1"].alone = fleet["h2"].keepalived.has_address = True
    fleet.run(80)
    assert fleet.claims == ["h1", "h2", "h2"]
    assert "no majority" in problems(fleet["h1"])["address-unclaimed"]


def test_a_master_claims_again_after_a_short_split_that_it_has_not_noticed(fleet):
    fleet["h2"].keepalived.has_address = True
    fleet.run(2)
    fleet["h2"].keepalived.has_address = False
    fleet.run(25)
    assert fleet.claims == ["h1", "h2", "h1"]


def test_two_masters_are_reported_and_do_not_answer_each_other(fleet):
    fleet["h2"].keepalived.has_address = True
    fleet.run(40)
    assert fleet.claims == ["h1", "h2"]
    assert "so has h2" in problems(fleet["h1"])["address-conflict"]


def test_a_failure_is_a_problem_without_the_output_until_a_claim_succeeds(fleet):
    fleet["h1"].keepalived.failure = "exited with status 1: bad token hunter2"
    fleet.run(70)
    assert "hunter2" not in problems(fleet["h1"])["address-unclaimed"]
    fleet["h1"].keepalived.failure = ""
    fleet.run(8)
    assert not problems(fleet["h1"])


@pytest.mark.parametrize(("wrong", "text"), [({"virtual_ip": ""}, "needs virtual_ip"), ({"virtual_ip": "2001:db8::7"}, "both IPv6"),
                                             ({"virtual_ip_command": ["claim"]}, "absolute path")])
def test_settings_that_cannot_work_are_refused(wrong, text):
    with pytest.raises(ConfigError, match=text):
        settings.from_dict({"host": "h1", "address": "10.0.0.1", "contact_points": ["10.0.0.1"], **CLOUD, **wrong})


def eligible(fleet):
    return [name for name, host in fleet.hosts.items() if host.keepalived.is_eligible]


def publish(fleet, *names):
    """Each of these hosts runs an application with a port of its own."""
    fleet.pace.may_rest = False
    for name in names:
        fleet[name].engine.add_image(image_of("web:1"))
        run(fleet[name], f"web-{name}", f"808{name[1]}")
    fleet.run(15)


def test_one_failed_command_is_tried_again_before_it_would_move_the_address(fleet):
    publish(fleet, "h2")
    fleet["h1"].tunnel.answered = Mock(side_effect=NetworkError("timed out"))
    first, second = (fleet["h1"].watcher.tunnel.run() for _try in range(2))
    assert first < 5 < second


def test_a_host_that_cannot_forward_gives_up_the_address_until_it_can(fleet):
    # The row of a removed application keeps its ports, but nobody answers them.
    fleet["h3"].engine.add_image(image_of("web:1"))
    run(fleet["h3"], "former", "8082")
    fleet.run(15)
    fleet["h3"].engine.remove_running("former")
    fleet.run_until(lambda: not fleet.row("former").owner, 900)
    publish(fleet, "h2")
    fleet["h1"].tunnel.blocked.add("h2")
    fleet.run(10)
    assert eligible(fleet) == ["h1", "h2", "h3"]
    fleet.run(15)
    assert (eligible(fleet), fleet["h1"].keepalived.has_address) == (["h2", "h3"], False)
    fleet["h1"].tunnel.blocked.clear()
    fleet.run(10)
    assert eligible(fleet) == ["h1", "h2", "h3"]


def test_the_best_hosts_keep_the_address_if_none_reaches_all_ports(fleet):
    publish(fleet, "h1", "h2", "h3")
    fleet["h1"].tunnel.lacks = "the kernel has no WireGuard"
    fleet["h1"].boot()
    fleet.run(60)
    assert eligible(fleet) == ["h2", "h3"]
