# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Labels that ringfleet does not know are reported, with the nearest known name."""
from __future__ import annotations

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils import names
from ansible_collections.ringfleet.core.plugins.module_utils.engine.interface import Summary
from ansible_collections.ringfleet.core.plugins.module_utils.cluster.snapshot import with_unknown
from ansible_collections.ringfleet.core.plugins.module_utils.lib.problems import kinds
from ansible_collections.ringfleet.core.plugins.module_utils.lib.problems.problem import Problem
from ansible_collections.ringfleet.core.plugins.module_utils.workloads.workload import group

ID = 'abcdef012345' + '0' * 52


def reported(labels, problems=None, name='web'):
    before = {key: Problem(kinds.NAME_CONFLICT, text) for key, text in (problems or {}).items()}
    return {key: str(each) for key, each in with_unknown(before, group([Summary(ID, name, 'running', 'web:1', labels)])).items()}


@pytest.mark.parametrize(('label', 'nearest'), [
    ('ringfleet.exlusive', 'ringfleet.exclusive'), ('ringfleet.managd', 'ringfleet.managed'), ('ringfleet.Managed', 'ringfleet.managed'),
    ('ringfleet.on-conflict', 'ringfleet.on_conflict'), ('ringfleet.log_errors', 'ringfleet.log.errors'), ('ringfleet.mod', 'ringfleet.mode')])
def test_a_misspelt_label_is_reported_with_the_nearest_name(label, nearest):
    assert reported({label: 'true'}) == {
        'web': 'Container web has the unknown label %s, which has no effect. Did you mean %s? Recreate the container with the correct label.' % (
            label, nearest)}


def test_a_label_without_a_similar_name_is_reported_with_all_names():
    assert all(label in reported({'ringfleet.zzz': '1'})['web'] for label in names.USER_LABELS)


def test_known_and_foreign_labels_are_not_reported():
    labels = dict.fromkeys((*names.USER_LABELS, names.LABEL_FILES, names.LABEL_MOVE, names.LABEL_IMAGE_NAME, names.LABEL_PROJECT, 'ringfleeting.x'), '1')
    labels.update({names.LABEL_VOLUMES: 'empty', names.LABEL_DOCKER: 'any', names.LABEL_STANDBY_MAX_AGE: '1h', names.LABEL_TRY_TIMEOUT: '1h'})
    assert reported({**labels, names.LABEL_IGNORE: 'Firewall, "address"', names.LABEL_HISTORY: 'off'}) == {}


def test_an_unknown_word_in_the_label_ignore_is_reported():
    assert "has 'unit' in its label ringfleet.ignore, which has no effect. Use address" in reported({'ringfleet.ignore': 'files,unit'})['web']


def test_every_label_that_ringfleet_defines_is_known():
    defined = {value for name, value in vars(names).items() if name.startswith('LABEL_') and value.startswith('ringfleet.')}
    assert defined == {*names.USER_LABELS, names.LABEL_MOVE, names.LABEL_HELPER, names.LABEL_IMAGE_NAME, names.LABEL_HOST_NAME, names.LABEL_TWIN_FOR,
                       names.LABEL_FILES}


def test_another_problem_of_the_container_is_still_reported():
    assert reported({'ringfleet.exlusive': '1'}, {'web': 'It is a duplicate.', 'db': 'x'})['web'].startswith('It is a duplicate; Container web has')


def test_a_leftover_copy_is_not_reported():
    assert reported({'ringfleet.exlusive': '1'}, name=names.leftover_name('web', ID)) == {}
