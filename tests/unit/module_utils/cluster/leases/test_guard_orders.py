# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""An order counts only after the guard has acknowledged it, and an order that cannot be written changes nothing."""
from __future__ import annotations

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.errors import EngineError
from ansible_collections.ringfleet.core.plugins.module_utils.guard.orders import NEVER, Receipt

LATER = 90_000.0


@pytest.fixture
def fencing(host):
    """The guard has acknowledged that db is armed and old is blocked."""
    host.fencing.extend(LATER)
    host.fencing.arm('db', host.fencing.term)
    host.fencing.block('old')
    host.guard.step()
    return host.fencing


@pytest.mark.parametrize(('order', 'deadlines'), [
    (lambda fencing: fencing.arm('new', fencing.term), {'db': LATER, 'old': NEVER, 'new': LATER}),
    (lambda fencing: fencing.arm('old', fencing.term), {'db': LATER, 'old': LATER}),
    (lambda fencing: fencing.prepare(['db', 'old', 'new'], LATER), {'db': LATER, 'old': NEVER, 'new': LATER}),
    (lambda fencing: fencing.prepare(['db'], LATER + 5), {'db': LATER + 5, 'old': NEVER}),
    (lambda fencing: fencing.block('db'), {'db': NEVER, 'old': NEVER}),
    (lambda fencing: fencing.release('db'), {'old': NEVER}),
    (lambda fencing: fencing.release('old'), {'db': LATER}),
])
@pytest.mark.parametrize('restarts', [False, True])
@pytest.mark.usefixtures('fencing')
def test_an_order_takes_effect_when_the_guard_acknowledges_it(host, order, deadlines, restarts):
    if restarts:
        host.restart_watcher()
    assert not order(host.fencing) and not host.fencing.is_followed()
    assert host.deadlines == deadlines
    host.guard.step()
    assert order(host.fencing) and host.fencing.is_followed()
    assert {ident for ident in deadlines if host.fencing.is_armed(ident)} == {ident for ident, at in deadlines.items() if at != NEVER}


def test_containers_that_were_armed_for_the_first_lease_need_no_second_acknowledgement(host, fencing):
    fencing.prepare(['new'], LATER)
    host.guard.step()
    assert fencing.arm('new', fencing.term)


def test_a_foreign_copy_is_blocked_unless_it_is_armed(host, fencing):
    fencing.sync(['db', 'copy'], [], host.time.now)
    assert host.deadlines == {'db': LATER, 'old': NEVER, 'copy': NEVER}
    host.guard.step()
    fencing.sync(['db', 'copy'], [], host.time.now)
    assert fencing.block('copy') and fencing.is_followed()


def test_a_block_is_complete_only_when_no_process_is_left(host, fencing):
    ident = host.deploy()
    fencing.block(ident)
    host.guard.step()
    assert not fencing.block(ident)
    host.guard.step()
    assert fencing.block(ident)


def test_a_receipt_from_before_the_last_boot_counts_for_nothing(host, fencing):
    fencing.resend()
    host.files.acknowledge(Receipt('the boot before', 1000, ('old',), {'db': 5.0}))
    host.time.pass_(6)
    assert (fencing.block('old'), fencing.is_followed(), fencing.fenced()) == (False, False, {})
    assert fencing.problem()


def test_without_containers_nothing_waits_for_the_guard(host):
    host.fencing.extend(LATER)
    host.fencing.disarm()
    host.fencing.forget('db')
    assert host.fencing.prepare([], LATER + 1) and host.fencing.release('db')
    assert host.files.orders() is None


def test_without_a_lease_only_blocked_containers_keep_their_orders(host, fencing):
    fencing.disarm()
    assert (host.deadlines, fencing.any_armed()) == ({'old': NEVER}, False)


@pytest.mark.parametrize('order', [
    lambda fencing: fencing.extend(LATER + 5), lambda fencing: fencing.arm('new', fencing.term), lambda fencing: fencing.arm('old', fencing.term)])
def test_an_order_that_cannot_be_written_is_taken_back(host, fencing, order):
    host.files.is_full = True
    with pytest.raises(EngineError, match='orders cannot be written: No space left'):
        order(fencing)
    host.files.is_full = False
    fencing.resend()
    assert host.deadlines == {'db': LATER, 'old': NEVER}


@pytest.mark.parametrize('end', [lambda fencing: fencing.block('db'), lambda fencing: fencing.forget('db'), lambda fencing: fencing.expire()])
def test_a_container_that_is_no_longer_armed_needs_a_new_write_of_its_row(fencing, end):
    fencing.set_row_written('db', fencing.term)
    assert fencing.is_row_written('db')
    end(fencing)
    assert not fencing.is_row_written('db') and not fencing.is_armed('db')


def test_after_an_expiry_both_guard_and_engine_must_find_everything_stopped(host, fencing):
    fencing.expire()
    host.guard.step()
    assert not fencing.all_stopped()
    for running, seen_after_s, is_stopped in (([], 0.0, False), (['db'], 1.0, False), (['other'], 1.0, True)):
        fencing.sync([], running, host.time.now + seen_after_s)
        assert fencing.all_stopped() == is_stopped
    host.files.acknowledge(Receipt('boot', host.files.orders().sequence, ('old',)))
    assert not fencing.all_stopped()


def test_a_guard_that_is_silent_for_more_than_five_seconds_is_reported(host, fencing):
    assert fencing.problem() == ''
    host.time.pass_(60)
    fencing.resend()
    host.time.pass_(5)
    fencing.resend()
    assert fencing.problem() == ''
    host.time.pass_(0.5)
    assert fencing.problem().startswith('the guard has not acknowledged its orders for 5 s. Look at: systemctl status ringfleet-guard')
    host.guard.step()
    assert fencing.problem() == ''
