# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The alert rules and the Grafana dashboard in docs/monitoring: valid for Prometheus, based on metrics that exist, and documented."""
from __future__ import annotations

import json
import pathlib
import re

import promql_parser
import pytest
import yaml
from ansible_collections.ringfleet.core.plugins.module_utils.cluster.detector.probes import Probe
from ansible_collections.ringfleet.core.plugins.module_utils.errors import StoreUnavailable
from prometheus_client.parser import text_string_to_metric_families
from simulator.fixtures.host_down import add_pinned_and_stopped, coordinator_of, die, fleet_of

DOCS = pathlib.Path(__file__).resolve().parents[4] / 'docs'
RULES = yaml.safe_load((DOCS / 'monitoring' / 'alerts.yml').read_text(encoding='utf-8'))
ALERTS = [rule for group in RULES['groups'] for rule in group['rules']]
PANELS = json.loads((DOCS / 'monitoring' / 'grafana.json').read_text(encoding='utf-8'))['panels']
# {alert or panel: query}
QUERIES = {**{rule['alert']: rule['expr'] for rule in ALERTS}, **{panel['title']: target['expr'] for panel in PANELS for target in panel['targets']}}


@pytest.fixture(scope='module')
def exported():
    """Names of all samples that a watcher exports, including metrics without a value at the moment."""
    names = set()
    for family in text_string_to_metric_families(fleet_of(3)['h1'].watcher.metrics.text()):
        ends = {'counter': ('_total',), 'histogram': ('_bucket', '_sum', '_count')}.get(family.type, ('',))
        names.update(family.name + end for end in ends)
    return names


def anchors(page):
    """The anchors of a page: its headings as GitHub links them."""
    heads = re.findall(r'^#+ (.*)$', (DOCS / page).read_text(encoding='utf-8'), re.MULTILINE)
    return {re.sub(r'[^a-z0-9 -]', '', head.lower()).replace(' ', '-') for head in heads}


def test_the_file_has_groups_of_rules():
    assert set(RULES) == {'groups'}
    assert all(set(group) <= {'name', 'interval', 'rules'} and group['rules'] for group in RULES['groups'])
    assert len({rule['alert'] for rule in ALERTS}) == len(ALERTS) >= 8


@pytest.mark.parametrize('rule', ALERTS, ids=lambda rule: rule['alert'])
def test_a_rule_has_the_keys_that_prometheus_expects(rule):
    assert {'alert', 'expr', 'labels', 'annotations'} <= set(rule) <= {'alert', 'expr', 'for', 'labels', 'annotations'}
    assert re.fullmatch(r'Ringfleet[A-Za-z]+', rule['alert'])
    assert re.fullmatch(r'\d+[smh]', rule.get('for', '1m'))
    assert rule['labels']['severity'] in ('critical', 'warning')


@pytest.mark.parametrize('query', QUERIES.values(), ids=QUERIES)
def test_a_query_is_valid_and_uses_only_exported_metrics(query, exported):
    promql_parser.parse(query)
    asked = set(re.findall(r'ringfleet_\w+', query))
    assert asked
    assert asked - exported == set()


@pytest.mark.parametrize('rule', ALERTS, ids=lambda rule: rule['alert'])
def test_a_rule_has_a_summary_and_links_to_a_remedy(rule):
    assert rule['annotations']['summary'].endswith('.')
    (page, anchor), = re.findall(r'docs/([a-z]+\.md)#([a-z-]+)', rule['annotations']['description'])
    assert anchor in anchors(page)


def test_every_alert_is_documented():
    assert [rule['alert'] for rule in ALERTS if rule['alert'] not in (DOCS / 'monitor.md').read_text(encoding='utf-8')] == []


def test_every_metric_is_documented(exported):
    text = (DOCS / 'monitor.md').read_text(encoding='utf-8')
    names = {re.sub(r'_(bucket|sum|count)$', '', name) for name in exported if name.startswith('ringfleet_')}
    assert sorted(name for name in names if '`%s' % name not in text) == []


def firing(rule, samples):
    """Labels of the samples that match the first selector of a rule and have the value 1. Supports only the syntax that these rules use."""
    name, matchers = re.search(r'(ringfleet_\w+)(?:\{([^}]*)\})?', rule['expr']).groups()
    wanted = re.findall(r'(\w+)(=~|!~|=|!=)"([^"]*)"', matchers or '')
    tests = {'=': lambda text, other: text == other, '!=': lambda text, other: text != other,
             '=~': lambda text, other: bool(re.fullmatch(other, text)), '!~': lambda text, other: not re.fullmatch(other, text)}
    return [sample.labels for sample in samples if sample.name == name and sample.value == 1
            and all(tests[how](sample.labels.get(label, ''), text) for label, how, text in wanted)]


def alerts(fleet, at):
    """{alert: [labels]} of the alerts that the metrics of a host raise. Covers rules that end with "== 1"; joins are ignored."""
    samples = [sample for family in text_string_to_metric_families(fleet[at].watcher.metrics.text()) for sample in family.samples]
    return {rule['alert']: firing(rule, samples) for rule in ALERTS if rule['expr'].endswith('== 1')}


def test_alerts_distinguish_containers_without_room_from_pinned_and_stopped_ones():
    fleet = fleet_of(4)
    fleet['h1'].engine.run('large', 'web:1', {'ringfleet.managed': 'true', 'simulator.memory': str(420 << 20)})
    add_pinned_and_stopped(fleet)
    die(fleet, 'h1')
    fleet.run(60)
    result = alerts(fleet, coordinator_of(fleet, 'h1').name)
    assert [each['workload'] for each in result['RingfleetFailoverPending']] == ['large']
    assert [each['workload'] for each in result['RingfleetWaitsForItsHost']] == ['pinned']


def test_failures_on_a_host_that_is_alive_raise_their_own_alerts():
    fleet = fleet_of(4)
    real = fleet.probe
    fleet['h2'].watcher.routes._send_probe = lambda address, port: Probe(error='timed out') if address == '10.0.0.4' else real(address, port)
    fleet['h1'].watcher.store._store.put_loads = refuse
    fleet['h3'].up = False
    fleet['h1'].engine.stop('web', 1)
    fleet['h1'].engine.remove('web')
    fleet.run(20)
    result = alerts(fleet, 'h2')
    assert [each['host'] for each in result['RingfleetWatcherDown']] == ['h3']
    assert [each['host'] for each in result['RingfleetGuardUnreachable']] == ['h4']
    result = alerts(fleet, 'h1')
    assert [each['workload'] for each in result['RingfleetWorkloadMissing']] == ['web']
    assert result['RingfleetDutyTroubled']


def test_a_dead_host_raises_no_alert_about_its_watcher():
    fleet = fleet_of(4)
    die(fleet, 'h1')
    for _quarter in range(4):
        fleet.run(15)
        for at in ('h2', 'h3', 'h4'):
            result = alerts(fleet, at)
            assert [each['host'] for each in result['RingfleetHostLost']] == ['h1']
            assert result['RingfleetWatcherDown'] == result['RingfleetRingNodeDown'] == result['RingfleetGuardUnreachable'] == []


def clocks_off(fleet):
    """Hosts for which the rule about clocks fires, based on the metrics of all hosts."""
    (expr,) = [rule['expr'] for rule in ALERTS if rule['alert'] == 'RingfleetClockOff']
    name, limit_s, part = re.fullmatch(r'avg by \(host\) \(abs\((\w+)\) > bool (\S+)\) >= (\S+)', expr).groups()
    result = {}
    for host in fleet.hosts.values():
        for family in text_string_to_metric_families(host.watcher.metrics.text()):
            for sample in family.samples:
                if sample.name == name:
                    result.setdefault(sample.labels['host'], []).append(abs(sample.value) > float(limit_s))
    return sorted(host for host, words in result.items() if sum(words) / len(words) >= float(part))


@pytest.mark.parametrize('size, by_s, named', [(3, 5, ['h3']), (4, -5, ['h3']), (4, 1.9, []), (4, 0, []), (3, -1.9, [])])
def test_the_alert_names_the_host_whose_clock_is_off(size, by_s, named):
    fleet = fleet_of(size)
    fleet['h3'].clock.jump(int(by_s * 1000))
    fleet.run(30)
    assert clocks_off(fleet) == named


def test_with_two_hosts_the_alert_names_both_clocks():
    fleet = fleet_of(2)
    fleet['h2'].clock.jump(5000)
    fleet.run(30)
    assert clocks_off(fleet) == ['h1', 'h2']


def refuse(*_args, **_kwargs):
    raise StoreUnavailable('The ring is out of reach: test')
