# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What an upgrade may do, by the answers of the hosts."""

import pytest

from ansible_collections.ringfleet.core.plugins.module_utils.migrations.plan import plan
from ansible_collections.ringfleet.core.plugins.module_utils.version import PROTOCOL, VERSION

HOSTS = ("h1", "h2", "h3")
WORKLOADS = [{"name": "shop", "owner": "h3"}, {"name": "crm", "owner": "h1"}]


def answers(protocol=PROTOCOL, version=VERSION, **changes):
    """:param changes: by host, its fields that differ."""
    hosts = [{"host": host, "state": "normal", "maintenance_s": 0, "heartbeat": {"version": version}, "liveness": {"status": "alive"},
              "gossip": {"status": "NORMAL", "age_s": 1.0}, "load": {"unreached_ports": 0}, **changes.get(host, {})} for host in HOSTS]
    return {host: {"observer": host, "hosts": hosts, **({"protocol": protocol} if protocol else {})} for host in HOSTS}


def refusal(given, *targets):
    return " ".join(plan(given, "h1", targets, WORKLOADS).refusals)


def test_one_host_goes_first_only_within_a_protocol():
    assert (refusal(answers(), "h2"), refusal(answers(None, "1.16.5")), refusal(answers(None, "1.16.5"), *HOSTS)) == ("", "", "")
    assert "leaves out h1, h3" in refusal(answers(None, "1.16.5"), "h2")
    limited = answers(None, "1.16.5")
    del limited["h3"]
    assert "leaves out h3" in refusal(limited)


@pytest.mark.parametrize("given", [
    {**answers(), "h3": {"unreachable": True}}, {**answers(), "h3": {"msg": "The watcher is not running"}}, answers(h3={"state": "down"}),
    answers(h3={"gossip": {"status": "NORMAL", "age_s": 9.0}}), {"h1": answers(h3={"liveness": {"status": "watcher down"}})["h1"]}])
def test_a_member_that_is_down_is_named_with_its_data(given):
    assert plan(given, "h1", ["h1"], WORKLOADS).down == ["h3"]
    assert "abandons the data of shop." in refusal(given, "h1")


@pytest.mark.parametrize(("fields", "text"), [
    ({"state": "drained"}, "ringfleet undrain h2"), ({"maintenance_s": 600}, "ringfleet back h2"),
    ({"heartbeat": {"version": "10.0.0"}}, "h2 already runs 10.0.0")])
def test_other_refusals_have_their_remedy(fields, text):
    assert text in refusal(answers(h2=fields))


def test_a_host_that_has_left_does_not_count():
    assert refusal({**answers(None, "1.16.5", h3={"state": "left"}), "h3": {"unreachable": True}}) == ""


def test_an_open_upgrade_is_recognised_until_any_watcher_has_seen_the_number_rise():
    mixed = {**answers(None, "1.16.5"), "h2": answers(10)["h2"]}
    found = plan(mixed, "h1", [], [])
    assert (found.migrates, found.standing_by, found.refusals) == (True, ["h2"], [])
    assert not plan({**answers(10), "h3": answers()["h3"]}, "h1", [], []).migrates


def test_watchers_of_the_first_format_are_understood():
    given = answers(None, "1.0.0")
    for each in given["h1"]["hosts"]:
        each.update(beat=each.pop("heartbeat"), away_s=each.pop("maintenance_s"), liveness={"word": "alive"})
    found = plan(given, "h1", [], [])
    assert (found.migrates, found.refusals, found.has_applications, found.may_cut_clients) == (True, [], False, False)
