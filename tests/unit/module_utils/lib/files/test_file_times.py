# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Changes and restores are told by the times of real files, to the nanosecond."""

from __future__ import annotations

import os

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.errors import FilesError
from ansible_collections.ringfleet.core.plugins.module_utils.lib.files.changes import has_changes, search
from ansible_collections.ringfleet.core.plugins.module_utils.lib.files.creation import created_ns, restored_file
from ansible_collections.ringfleet.core.plugins.module_utils.lib.files.identity import identity
from ansible_collections.ringfleet.core.plugins.module_utils.workloads.host_files import HostFiles

# Later than every time that the kernel sets during a test.
LATER_NS = 4_000_000_000_000_000_005
FILES = HostFiles('unused')
searches = pytest.mark.parametrize('search', [has_changes, FILES.changed_since, FILES.was_changed], ids=lambda each: each.__name__)


def write(path, modified_ns):
    path.parent.mkdir(parents=True, exist_ok=True)
    path.touch()
    os.utime(path, ns=(modified_ns, modified_ns))
    return str(path)


@searches
@pytest.mark.parametrize('data', ['', 'base/rows'], ids=['folder', 'file'])
def test_only_a_change_after_the_moment_counts(tmp_path, search, data):
    write(tmp_path / 'base' / 'rows', LATER_NS)
    assert search(str(tmp_path / data), LATER_NS - 1)
    assert not search(str(tmp_path / data), LATER_NS)


@pytest.mark.parametrize('search', [has_changes, FILES.changed_since], ids=lambda each: each.__name__)
@pytest.mark.parametrize('name', ['lost+found', '.uploads.ringfleet-1'])
def test_old_data_and_repairs_in_a_folder_are_no_change_of_that_folder(tmp_path, search, name):
    write(tmp_path / name / 'rows', LATER_NS)
    assert not search(str(tmp_path), LATER_NS - 1)
    assert search(str(tmp_path / name), LATER_NS - 1)


def test_a_change_is_found_among_thousands_of_files(tmp_path):
    first = write(tmp_path / 'first', 0)
    for number in range(2100):
        os.link(first, '%s-%d' % (first, number))
    write(tmp_path / 'searched last' / 'rows', LATER_NS)
    assert FILES.changed_since(str(tmp_path), LATER_NS - 1)
    assert not FILES.changed_since(str(tmp_path), LATER_NS)


def test_a_folder_that_cannot_be_searched_does_not_count_as_unchanged(tmp_path):
    with pytest.raises(FilesError, match='gone cannot be read: find: .*gone'):
        has_changes(str(tmp_path / 'gone'), LATER_NS)


@pytest.mark.parametrize('before, after, is_found', [(1, 1, True), (0, 1, False), (1, 0, False)])
def test_a_restored_file_was_created_strictly_between_the_two_times(tmp_path, before, after, is_found):
    path = write(tmp_path / 'base' / 'old rows', 10**9)
    created = created_ns(path)
    # The kernel's clock for files advances only every few milliseconds.
    while os.stat(path).st_ctime_ns <= created:
        os.chmod(path, 0o600)
    assert restored_file(str(tmp_path), created - before, created + after) == (path if is_found else '')


def test_a_line_break_in_a_name_does_not_hide_a_restore(tmp_path):
    created = created_ns(write(tmp_path / 'two\nlines', 10**9))
    assert restored_file(str(tmp_path), created - 1, created + 1).startswith(str(tmp_path / 'two'))
    assert restored_file(str(tmp_path), created - 1, created) == ''


def test_a_folder_keeps_its_identity_under_another_name(tmp_path):
    data, former, link = tmp_path / 'data', tmp_path / 'former', tmp_path / 'link'
    data.mkdir()
    before = identity(str(data))
    data.rename(former)
    assert identity(str(data)) == ''
    data.mkdir()
    link.symlink_to(former)
    assert identity(str(data)) not in ('', before)
    assert identity(str(former)) == identity(str(link)) == before


def test_a_file_keeps_its_identity_when_a_program_replaces_it(tmp_path):
    before = identity(write(tmp_path / 'rows', 0))
    os.replace(write(tmp_path / 'rows.new', 0), tmp_path / 'rows')
    assert identity(str(tmp_path / 'rows')) == before != ''


@pytest.mark.parametrize('name, most, found', [('none', 3, False), ('none', 2, None), ('a', 3, True), ('none', None, False)])
def test_a_search_can_be_limited_to_a_number_of_entries(tmp_path, name, most, found):
    for each in 'ab':
        (tmp_path / each).touch()
    assert search(str(tmp_path), ['-name', name], most) is found
