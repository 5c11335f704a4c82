# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The playbooks in examples/awx drain and rejoin a host when ansible-runner starts them as AWX does, with the answers of a survey."""
from __future__ import annotations

import json
import pathlib
import re

from awx import job, survey
from lab import inventory

PROJECT = pathlib.Path(__file__).resolve().parents[3] / 'examples' / 'awx'


def run_job(folder, name, extra, *options):
    """Run the playbook of a job template and return the Job."""
    folder.mkdir()
    return job.run(folder, PROJECT / ('%s.yml' % name), inventory.FILE, extra, *options)


def state(fleet, host):
    """The state of a host."""
    return next(each['state'] for each in fleet[1].call('host.info')['hosts'] if each['host'] == host.name)


def test_a_host_is_drained_with_a_survey_and_joined_again(fleet, name, tmp_path):
    names, leaving = ['%s-a' % name, '%s-b' % name], fleet[3]
    questions = json.loads((PROJECT / 'surveys' / 'drain.json').read_text(encoding='utf-8'))
    extra = survey.launch(questions, {'ringfleet_target': leaving.name, 'ringfleet_drain_deadline': 600, 'ringfleet_partial': 'true'})
    try:
        for each in names:
            leaving.run(each)
        fleet.wait_for_adoption(*names)
        planned = run_job(tmp_path / 'planned', 'drain', extra, '--check', '--diff')
        assert planned.rc == 0, planned.output
        assert (state(fleet, leaving), {fleet.row(each)['owner'] for each in names}) == ('normal', {leaving.name})
        done = run_job(tmp_path / 'done', 'drain', extra)
        assert done.rc == 0, done.output
        assert state(fleet, leaving) == 'drained'
        lines = [line for line in done.output.splitlines() if re.fullmatch(r'%s: .*; \d+ of \d+ left' % re.escape(leaving.name), line)]
        assert [len(done.events_with_line(line)) for line in lines] == [1] * len(lines), done.output
        for each in names:
            # The source finishes a move slightly before the target.
            fleet.until(lambda each=each: not fleet.row(each)['move'], 'the end of the move of %s' % each)
            fleet.assert_runs_once(each)
            assert any('%s -> %s: ' % (each, fleet.row(each)['owner']) in line for line in lines), done.output
        back = run_job(tmp_path / 'back', 'join', {}, '--limit', leaving.name)
        assert back.rc == 0, back.output
        assert state(fleet, leaving) == 'normal'
    finally:
        fleet.remove(*names)
        leaving.call('host.join', by='the integration tests')
        fleet.until(lambda: state(fleet, leaving) == 'normal', '%s to be a member again' % leaving.name)
