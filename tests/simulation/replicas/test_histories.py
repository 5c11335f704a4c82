# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The rules for replicas hold in random histories, and each of them finds code that breaks it."""

from __future__ import annotations

from dataclasses import replace

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.replicas import placement, rollout
from ansible_collections.ringfleet.core.plugins.module_utils.replicas.local.containers import Containers
from simulator.seeded.run import simulate


def problems(seeds):
    return (f"seed {seed}: {problem}" for seed in seeds if (problem := simulate(seed, about=("replicas",)).problem))


@pytest.mark.parametrize("seeds", [range(1, 4), pytest.param(range(4, 13), marks=pytest.mark.extended)], ids=str)
def test_the_rules_hold(seeds):
    assert list(problems(seeds)) == []


def update_beside_the_old_replica(patch):
    remove = Containers.remove
    patch.setattr(Containers, "remove", lambda self, workload, for_good: (
        self._engine.rename(workload.id, "shop-old") if workload and not for_good else remove(self, workload, for_good)))


def lost_replicas_count(patch):
    pruned = placement.pruned
    patch.setattr(placement, "pruned", lambda found, hosts: pruned(found, replace(hosts, lost=frozenset())))


def update_without_a_look_at_the_others(patch):
    patch.setattr(rollout, "observed", lambda found, host, state: replace(found, proven=found.version).changed(host, state=state))
    patch.setattr(rollout, "is_going_well", lambda _found: True)
    patch.setattr(rollout, "is_spare", lambda *_arguments: True)


@pytest.mark.extended
@pytest.mark.parametrize(("damage", "text"), [
    (update_beside_the_old_replica, "has two replicas"), (lost_replicas_count, "not settled within 30 s: 2 replicas are wanted"),
    (update_without_a_look_at_the_others, "has stopped the last healthy replica")])
def test_broken_code_is_found(monkeypatch, damage, text):
    damage(monkeypatch)
    assert any(text in each for each in problems(range(1, 60)))
