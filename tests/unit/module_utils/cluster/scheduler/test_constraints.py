# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Placement labels: which ones parse, when a term holds, and properties of all rules."""
from __future__ import annotations

import json

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.errors import LabelError
from ansible_collections.ringfleet.core.plugins.module_utils.cluster.scheduler.constraints import Rules, Term, leaning, parse_rules, unmet_requirements
from hypothesis import given
from hypothesis import strategies as st

FACTS = {'host': 'h1', 'architecture': 'amd64', 'rack': 'r1', 'datacenter': 'dc1', 'disk': 'hdd', 'zone': 'West'}
CONTAINERS = ('db', 'web-2', 'web-1')

TERMS = st.builds(Term, st.sampled_from(['host', 'container', 'rack', 'disk', 'gpu']),
                  st.text('abdhrsw12*?[]!=-. ', min_size=1, max_size=8).map(str.strip).filter(bool), st.booleans())
RULES = st.builds(Rules, *[st.lists(TERMS, max_size=4).map(tuple)] * 3)
HOSTS = st.dictionaries(st.sampled_from(['host', 'rack', 'disk']), st.text('abdhrsw12', min_size=1, max_size=4)).map(
    lambda facts: dict({'host': 'h1'}, **facts))
NAMES = st.frozensets(st.text('abdhrsw12', min_size=1, max_size=4), max_size=4)


def labels_of(rules):
    return {'ringfleet.%s' % word: ','.join(str(term) for term in getattr(rules, word)) for word in ('require', 'prefer', 'avoid')}


@given(RULES)
def test_rules_survive_a_round_trip_through_labels(rules):
    assert parse_rules(labels_of(rules)) == rules


@given(RULES)
def test_rules_survive_a_round_trip_through_a_report(rules):
    assert Rules.from_texts(json.loads(json.dumps(rules.to_texts()))) == rules


@given(TERMS, HOSTS, NAMES)
def test_a_term_and_its_negation_never_agree(term, facts, containers):
    assert term.holds(facts, containers) != Term(term.key, term.pattern, not term.negated).holds(facts, containers)


@given(RULES, HOSTS, NAMES)
def test_each_unmet_requirement_gives_one_reason(rules, facts, containers):
    reasons = unmet_requirements(rules, facts, containers)
    assert len(reasons) == sum(not term.holds(facts, containers) for term in rules.require)
    assert all(reason.startswith('it does not meet ringfleet.require ') for reason in reasons)


@given(RULES, HOSTS, NAMES)
def test_preference_is_limited_by_the_number_of_terms_and_changes_sign_when_they_swap(rules, facts, containers):
    lean = leaning(rules, facts, containers)
    assert -len(rules.avoid) <= lean <= len(rules.prefer)
    assert leaning(Rules(rules.require, rules.avoid, rules.prefer), facts, containers) == -lean


@pytest.mark.parametrize('text, holds', [
    ('disk=hdd', True), ('disk=ssd', False), ('disk!=ssd', True), ('disk!=hdd', False), ('disk=h*', True), ('disk=H*', False),
    ('disk=?dd', True), ('disk=[!s]dd', True), ('gpu=*', False), ('gpu!=*', True), ('host=h1', True), ('host!=h1', False),
    ('workload=web-*', True), ('workload=cache', False), ('workload!=web-*', False), ('workload!=cache', True),
    ('architecture=amd64', True), ('zone=West', True), ('zone=west', False), (' rack = r1 ', True)])
def test_a_requirement_is_met_if_its_term_matches(text, holds):
    assert (unmet_requirements(parse_rules({'ringfleet.require': text}), FACTS, CONTAINERS) == ()) == holds


@pytest.mark.parametrize('text, reason', [
    ('disk=ssd', 'it does not meet ringfleet.require disk=ssd (its disk is hdd)'),
    ('gpu=*', 'it does not meet ringfleet.require gpu=* (it has no gpu)'),
    ('host=h[23]', 'it does not meet ringfleet.require host=h[23] (it is h1)'),
    ('workload=cache', 'it does not meet ringfleet.require workload=cache (no such application is there)'),
    ('workload!=web-*', 'it does not meet ringfleet.require workload!=web-* (application web-1 is there)')])
def test_the_reason_for_an_unmet_requirement_names_the_actual_value(text, reason):
    assert unmet_requirements(parse_rules({'ringfleet.require': text}), FACTS, CONTAINERS) == (reason,)


def test_each_matching_preference_counts_once():
    rules = parse_rules({'ringfleet.prefer': 'rack=r1,disk=ssd,host=h*', 'ringfleet.avoid': 'workload=db,workload=mail'})
    assert leaning(rules, FACTS, CONTAINERS) == 1
    assert unmet_requirements(rules, FACTS, CONTAINERS) == ()


@pytest.mark.parametrize('text', ['"disk=hdd"', 'Disk = hdd', 'disk="hdd"', "'disk=hdd, rack=r1'", 'container=web-*', 'container!=mail'])
def test_a_requirement_is_understood_as_people_write_it(text):
    assert unmet_requirements(parse_rules({'ringfleet.require': text}), FACTS, CONTAINERS) == ()


def test_a_fact_with_the_name_container_is_compared():
    rules = parse_rules({'ringfleet.require': 'container=steel'})
    assert unmet_requirements(rules, dict(FACTS, container='steel'), CONTAINERS) == ()
    assert unmet_requirements(rules, FACTS, CONTAINERS) == (
        'it does not meet ringfleet.require container=steel (no such application is there)',)


@pytest.mark.parametrize('name', ['ringfleet.require', 'ringfleet.prefer', 'ringfleet.avoid'])
@pytest.mark.parametrize('text, words', [
    ('disk', 'term "disk" has neither'), ('rack=r1,,disk=ssd', 'term "" has neither'), ('rack=r1,', 'term "" has neither'),
    ('=ssd', 'has no valid key before "="'), ('!=ssd', 'has no valid key before "!="'), ('a.b=ssd', 'has no valid key'),
    ('my disk=ssd', 'has no valid key'), ('disk=', 'has no pattern'), ('disk!=', 'has no pattern'), ('disk>=3', 'has no valid key')])
def test_an_invalid_label_is_named_in_the_error(name, text, words):
    with pytest.raises(LabelError) as caught:
        parse_rules({name: text})
    assert 'Label %s=%s does not parse: ' % (name, text) in caught.value.message
    assert words in caught.value.message
    assert 'KEY!=PATTERN' in caught.value.remedy
    assert 'datacenter' in caught.value.remedy


def test_missing_and_blank_labels_give_no_rules():
    assert parse_rules({}) == parse_rules({'ringfleet.require': ' ', 'ringfleet.avoid': None}) == Rules()


def test_unknown_rules_of_a_newer_version_are_ignored():
    assert Rules.from_texts(('require disk=ssd', 'demand x=y')) == Rules((Term('disk', 'ssd'),))
    with pytest.raises(LabelError):
        Rules.from_texts(('require disk',))
