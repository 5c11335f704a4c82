# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a delivery changes, and when it would undo what a person has done."""

from dataclasses import replace

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.cli.delivery.plan import Present, plan
from ansible_collections.ringfleet.core.plugins.module_utils.rpc.delivery import DONE, FAILED, Manifest, Record

CONFIG, HASHES = {"services": {"db": {"image": "db"}, "web": {"image": "web:1"}}}, {"db": "1", "web": "1"}
GOOD = Manifest("salt", {"site.conf": "1"}, {"KEY": "1"}, {"web": ["source 1", "web:1"]})
BAD = replace(GOOD, images={"web": ["source 2", "web:2"]})
DEPLOYED = Present(GOOD, Record("h1", GOOD.parts, DONE, HASHES), GOOD.files, CONFIG, HASHES)


@pytest.mark.parametrize("wanted, present, summary", [
    ({}, {}, "nothing changes"),
    ({}, {"stale": ["db"]}, "nothing changes"),
    ({}, {"down": ["web"], "stale": ["db"]}, "db gets a new image; web starts"),
    ({}, {"hashes": {"db": "1"}}, "web is new; db stays"),
    ({}, {"record": Record("h1", GOOD.parts, FAILED, HASHES)}, "db and web stay; the last deployment did not succeed, and is repeated"),
    ({"files": {"site.conf": "2"}, "variables": {"KEY": "2"}}, {}, "KEY changes; site.conf changes; db and web stay"),
    ({"files": {}}, {}, "site.conf is removed; db and web stay")])
def test_the_summary(wanted, present, summary):
    assert plan(replace(GOOD, **wanted), CONFIG, replace(DEPLOYED, **present), (), ()).summary() == summary


@pytest.mark.parametrize("wanted, outcome, is_refused", [
    (BAD, DONE, True), (BAD, FAILED, True),
    # Another build of the same source, and a change that the rollback has nothing to do with.
    (replace(BAD, images={"web": ["source 2", "web:3"]}), DONE, True), (replace(BAD, variables={"KEY": "2"}), DONE, True),
    (GOOD, DONE, False), (replace(BAD, images={"web": ["source 3", ""]}), DONE, False),
    # Its host has failed during the deployment.
    (BAD, "", False)])
def test_a_version_that_was_taken_back_needs_force(wanted, outcome, is_refused):
    found = plan(wanted, CONFIG, replace(DEPLOYED, record=Record("h1", BAD.parts, outcome, HASHES)), (), ())
    assert found.objections == ["a rollback has taken back this version of image web"] * is_refused


@pytest.mark.parametrize("on_host, in_git, is_data, is_refused", [
    ("edit", "1", False, True), ("edit", "2", False, True), ("edit", None, False, True), ("edit", "edit", False, False), ("", "1", False, False),
    ("rows", "2", True, False)])
def test_an_edit_on_the_host_needs_force(on_host, in_git, is_data, is_refused):
    wanted = replace(GOOD, files={"site.conf": in_git} if in_git else {})
    found = plan(wanted, CONFIG, replace(DEPLOYED, files={"site.conf": on_host}), ["site.conf"] * is_data, ())
    assert (bool(found.objections), found.edited) == (is_refused, ["site.conf"] * is_refused)
    assert not (is_data and found.write)


def test_other_options_on_the_host_need_force():
    assert plan(GOOD, CONFIG, replace(DEPLOYED, hashes={**HASHES, "web": "2"}), (), ()).objections == ["web was deployed with other options"]


@pytest.mark.parametrize("variables, compose_files, objections", [
    ({"KEY": "1"}, ["site.conf"], 0), ({"KEY": "2"}, [], 1), ({"KEY": "1", "MORE": "1"}, [], 1), (None, [], 1), ({}, ["compose.override.yaml"], 1)])
def test_a_takeover_loses_no_variable_and_no_compose_file(variables, compose_files, objections):
    present = Present(files={".env": "by hand", "site.conf": "1"}, hashes=HASHES, variables=variables, compose_files=compose_files)
    assert len(plan(replace(GOOD, files={".env": "1", "site.conf": "1"}), CONFIG, present, (), ()).objections) == objections


@pytest.mark.parametrize("source, now, is_takeover, is_refused", [
    ("/srv/shop/data/", "/srv/shop/data", True, False), ("/root/pg", "/home/ada/pg", True, True), ("/pg", "/mnt/pg", False, True),
    ("/pg", "a" * 64, False, True), (None, "/mnt/pg", True, True), (None, "/mnt/pg", False, True), (None, "a" * 64, True, False)])
def test_other_data_in_place_of_the_present_needs_force(source, now, is_takeover, is_refused):
    config = {"services": {**CONFIG["services"], "db": {"volumes": [{"type": "bind", "source": source, "target": "/data"}] * bool(source)}}}
    present = replace(DEPLOYED, mounts={"db": {"/data": now}}, **{"manifest": Manifest()} if is_takeover else {})
    assert len(plan(GOOD, config, present, (), ()).objections) == is_refused


def test_a_takeover_removes_no_service():
    present = Present(files=GOOD.files, hashes={**HASHES, "tool": "1"}, mounts={"tool": {}})
    assert plan(GOOD, CONFIG, present, (), ()).objections == ["tool would be removed"]


def test_a_rollback_counts_after_a_removal():
    assert plan(BAD, CONFIG, replace(DEPLOYED, record=Record("h1", BAD.parts, DONE), hashes={}), (), ()).objections
