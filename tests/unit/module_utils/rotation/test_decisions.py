# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The order of the steps, the keys in each, and the inventories that are refused."""

from __future__ import annotations

from dataclasses import replace
from itertools import pairwise, permutations

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.cluster.hints import message, notice
from ansible_collections.ringfleet.core.plugins.module_utils.cluster.rotation import Rotation
from ansible_collections.ringfleet.core.plugins.module_utils.data.history import lineage
from ansible_collections.ringfleet.core.plugins.module_utils.data.history.access import password_of, tag_of
from ansible_collections.ringfleet.core.plugins.module_utils.errors import RotationRefused, SealError
from ansible_collections.ringfleet.core.plugins.module_utils.keyring import Keyring
from ansible_collections.ringfleet.core.plugins.module_utils.ringadmin.config import Config
from ansible_collections.ringfleet.core.plugins.module_utils.rotation import inventory
from ansible_collections.ringfleet.core.plugins.module_utils.rotation.request import Keys, Request
from ansible_collections.ringfleet.core.plugins.module_utils.store.encryption import seal, spec_hash, unseal
from ansible_collections.ringfleet.core.plugins.plugin_utils import trust

OLD, NEW, ROUTE = b"o" * 32, b"n" * 32, ("h1", 1, "h2")
STAGES = (OLD, Keyring(NEW, OLD, OLD, True), Keyring(NEW, OLD, OLD), Keyring(NEW, OLD))
A, B, C = (f"{each} secret that is long enough for a fleet" for each in ("one", "another", "a third"))


def understands(reader, writer):
    try:
        opened = unseal(reader, "web", "1", seal(writer, "web", "1", [1]))
    except SealError:
        opened = None
    return [bool(each) for each in (opened, notice.verified(reader, "h1", notice.signed(writer, "h1", {"a": 1})),
                                    message.decode(reader, ROUTE, message.encode(writer, ROUTE, message.HEARTBEAT, 1)))]


def test_hosts_that_are_one_step_apart_understand_each_other():
    assert all(all(understands(*each)) for pair in pairwise(STAGES) for each in permutations(pair))


def test_the_former_key_opens_nothing_at_the_end_and_digests_stay():
    assert not any(understands(STAGES[-1], OLD) + understands(OLD, STAGES[-1]))
    assert len({(spec_hash(each, [1]), tag_of(each, "ring")) for each in STAGES}) == 1
    assert [password_of(each) == password_of(OLD) for each in STAGES] == [True, False, False, False]


def test_a_step_ends_on_all_members_before_the_next_and_is_never_repeated():
    half = Rotation(2, "trust").after("trust", "h1").after("switch", "h2").advanced(["h1", "h2"])
    assert [half.is_due(*each) for each in (("trust", "h1"), ("trust", "h2"), ("switch", "h1"))] == [False, True, False]
    assert half.advanced(["h1"]) == half.after("trust", "h2").advanced(["h1", "h2"]) == Rotation(2, "switch")
    assert Rotation(2, "copy", former_offsite="x").after("copy", "h1").advanced(["h1", "h2"]) == Rotation(2)


def keys(secret, generation):
    return Keys("", *(trust.derive(trust.for_generation(secret, generation), each, 32) for each in ("seal", "lineage")))


def planned(secret, generation, former=None, /, **changes):
    """The fleet has changed from A to B, in generation 2."""
    request = Request(Config("", "", ""), generation, keys(secret, generation), keys(former or secret, max(1, generation - 1)),
                      tuple(keys(secret, each).seal for each in range(1, generation)))
    inventory.check_against_host(request, 2, keys(B, 2).seal)
    return inventory.former_keys(request, replace(Rotation(2, lineage=lineage.sealed(keys(B, 2).lineage, "ringfleet", [keys(A, 1).seal])), **changes))


def test_the_lineage_grows_with_the_same_or_a_new_secret():
    assert planned(B, 2) == [keys(A, 1).seal]
    assert planned(B, 3) == planned(B + "\n", 3) == planned(C, 3, B) == [keys(A, 1).seal, keys(B, 2).seal]


@pytest.mark.parametrize(("given", "changes", "text"), [
    ((A, 1), {}, "is outdated"), ((A, 2), {}, "not the secret of generation 2"), ((B, 4), {}, "generation to 3"), ((A, 3, B), {}, "has replaced"),
    ((B, 3), {"step": "copy"}, "has not ended"), ((C, 3, B), {"generation": 3}, "another ringfleet_secret"),
    ((B, 2), {"step": "switch", "authority": "other"}, "another ringfleet_ca_certificate")])
def test_a_wrong_inventory_is_refused(given, changes, text):
    with pytest.raises(RotationRefused, match=text):
        planned(*given, **changes)


@pytest.mark.parametrize("generation", [0, -1, 1001, 2.5, True, "two", None])
def test_an_invalid_generation_is_refused(generation):
    with pytest.raises(trust.TrustError, match="whole number"):
        trust.for_generation(A, generation)


def test_the_first_generation_has_the_keys_of_older_versions():
    assert trust.key(trust.for_generation(A + "\n", "1"), "seal") == trust.key(A, "seal")
