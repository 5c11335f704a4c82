# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The real commands of a rotation, with the ring's row and restic in memory."""

from __future__ import annotations

import contextlib
import subprocess
from dataclasses import replace
from itertools import pairwise
from pathlib import Path
from types import SimpleNamespace

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.cluster.rotation import Rotation
from ansible_collections.ringfleet.core.plugins.module_utils.data.history.access import Access, Offsite, password_of, tag_of
from ansible_collections.ringfleet.core.plugins.module_utils.data.history.points import Point, tags_of
from ansible_collections.ringfleet.core.plugins.module_utils.data.history.restic import Snapshot
from ansible_collections.ringfleet.core.plugins.module_utils.errors import HistoryError, NoRepository, RotationRefused, WrongPassword
from ansible_collections.ringfleet.core.plugins.module_utils.keyring import Keyring
from ansible_collections.ringfleet.core.plugins.module_utils.ringadmin.config import Config
from ansible_collections.ringfleet.core.plugins.module_utils.rotation import host, joining, ring, steps
from ansible_collections.ringfleet.core.plugins.module_utils.rotation.request import Keys, Request
from ansible_collections.ringfleet.core.plugins.plugin_utils import certificates

OLD, NEW = Keys("a", b"o" * 32, b"p" * 32), Keys("b", b"n" * 32, b"m" * 32)
WITH_CONTROL = pytest.mark.parametrize("fault", [False, True], ids=["control", "fault"])


def point(ident, **more):
    return Snapshot(ident, {"fleet": tag_of(OLD.seal, "ringfleet"), **tags_of(Point(ident, "shop", **more))})


class Storage:
    def __init__(self):
        self.places = {"s3:old": (password_of(OLD.seal), [Snapshot("1", {"fleet": tag_of(OLD.seal, "ringfleet"), "image": "former"})])}
        self.down = ""

    def identity(self, where):
        if where.repository == self.down:
            raise HistoryError("503")
        if where.repository not in self.places:
            raise NoRepository("none")
        if self.places[where.repository][0] != where.password:
            raise WrongPassword("wrong")
        return where.repository

    def init(self, where):
        self.places[where.repository] = where.password, []

    def scan(self, where, tags):
        return [each for each in self.places[self.identity(where)][1] if tags.items() <= each.tags.items()]

    def idents(self, where):
        return {each.id for each in self.scan(where, {})}

    def check(self, *_arguments):
        return None

    def key_of(self, where):
        return self.places[where.repository][0] == where.password

    def broken(self, _where, _tags):
        return []

    def backup_image(self, where, _chunks, tags):
        self.places[self.identity(where)][1].append(Snapshot("2", tags))

    def copy(self, source, where, idents):
        self.places[self.identity(where)][1].extend(each for each in self.scan(source, {}) if each.id in idents)


class World:
    def __init__(self, patch, folder):
        self.row, self.storage = Rotation(), Storage()
        self.secrets = SimpleNamespace(generation=1, seal_key=OLD.seal, offsite={"repository": "s3:old"})
        self.engine = SimpleNamespace(about=lambda: {"root": str(folder)})
        (folder / "ca.pem").write_text(certificates.authority("the former secret, which is long enough").pem)
        self.request = Request(Config("", "b", "", ring="ringfleet", host="h1", ca_file=f"{folder}/ca.pem"), 2, NEW, OLD,
                               authority=certificates.authority("the present secret, which is long enough").pem,
                               offsite=Offsite("s3:new"), docker_url="stub")
        for module in (steps, joining):
            patch(module, "connect", lambda *_: contextlib.nullcontext())
            patch(module, "Restic", lambda: self.storage)
            patch(module, "load_secrets", lambda _: self.secrets)
        patch(steps, "_LOCK", f"{folder}/lock")
        patch(steps, "auth", SimpleNamespace(with_valid_admin=lambda config: config, change_admin=lambda *_: True))
        patch(steps, "access", SimpleNamespace(foreign_roles=lambda _: []))
        patch(host, "DockerEngine", lambda *_: self.engine)
        patch(host, "check_certificate", bool)
        patch(host, "check_authority", bool)
        patch(host, "wait_for_tunnel_key", bool)
        patch(host, "end_former_connections", bool)
        patch(ring, "read", lambda _: self.row)
        patch(ring, "change", lambda _, how: setattr(self, "row", how(self.row)))
        patch(ring, "members", lambda _: ["h1"])
        patch(ring, "strangers", lambda _: [])
        patch(host, "load_secrets", lambda _: self.secrets)
        patch(ring, "specs", lambda *_: [])

    def rotate(self, until="done", **changes):
        """As the playbook."""
        request = replace(self.request, **changes)
        if due := steps.check(request)["steps"]:
            steps.begin(request)
        for step in due:
            if step == until:
                return None
            assert steps.turn(replace(request, step=step))["is_due"]
            self.secrets = SimpleNamespace(generation=request.generation, seal_key=request.keys.seal, offsite={
                "repository": request.offsite.repository, "password": request.offsite.password})
            Path(request.config.ca_file).write_text(request.authority)
            if step == "copy":
                steps.copy(request)
            steps.finish(replace(request, step=step))
        return steps.report(request)

    def has_copied(self):
        return any(each.id == "1" for each in self.storage.places["s3:new"][1])


@pytest.fixture
def world(monkeypatch, tmp_path):
    return World(monkeypatch.setattr, tmp_path)


@WITH_CONTROL
def test_the_copy_can_be_finished_on_a_new_ring(world, fault):
    world.rotate(until="copy")
    text = world.row.lineage
    if fault:
        # Uninstall, or the loss of all hosts. Watchers have stored the lineage outside since the step trust.
        world.row = Rotation()
    joining.adopt(replace(world.request, lineage=text))
    world.rotate(former_offsite=Offsite("s3:old"))
    assert world.has_copied()


@WITH_CONTROL
def test_the_copy_can_be_made_up_after_an_outage(world, fault):
    """The refusal advises ringfleet_abandon, the only way to change the keys now."""
    world.storage.down = "s3:old"
    with contextlib.suppress(RotationRefused):
        world.rotate(abandon=fault)
    world.storage.down = ""
    world.rotate(former_offsite=Offsite("s3:old"))
    assert world.has_copied()


def test_a_run_that_was_overtaken_fails_and_the_next_removes_former_keys(world):
    world.rotate()
    assert steps.check(world.request)["steps"] == []
    world.secrets.seal_key = Keyring(NEW.seal, OLD.seal, OLD.seal)
    with pytest.raises(RotationRefused, match="overtaken"):
        steps.finish(replace(world.request, step="switch"))
    assert steps.check(world.request)["steps"] == ["retire"]


def test_a_host_opens_the_parcel_of_one_that_is_a_step_away(world):
    keys = OLD.seal, Keyring(NEW.seal, OLD.seal, OLD.seal, True), Keyring(NEW.seal, OLD.seal, OLD.seal), NEW.seal
    for pair in pairwise(Access(each, "ringfleet", None, world.engine) for each in keys):
        assert all(one.parcel("/p").password in other.passwords() for one, other in (pair, pair[::-1]))


@WITH_CONTROL
def test_an_authority_with_the_former_key_is_reported(world, tmp_path, fault):
    def openssl(words):
        return subprocess.run(["openssl", *words.split()], cwd=tmp_path, check=True, capture_output=True)

    openssl("ecparam -name prime256v1 -genkey -noout -out key")
    for name in ("ca.pem", "renewed.pem"):
        openssl(f"req -x509 -key key -subj /CN=own -addext keyUsage=keyCertSign -out {name}")
    secret, present = "one secret that is long enough for a fleet", "renewed.pem" if fault else "ca.pem"
    issuer = certificates.authority(secret, (tmp_path / "ca.pem").read_text(), (tmp_path / "key").read_text())
    (tmp_path / "stolen").write_text(certificates.host_certificate(secret, issuer, "h2", "192.0.2.2")["certificate"])
    openssl(f"verify -CAfile {present} stolen")
    assert world.rotate(authority=(tmp_path / present).read_text())["keeps_authority"]


@WITH_CONTROL
def test_a_forgotten_former_offsite_loses_no_points_in_the_next_rotation(world, fault):
    places, first = world.storage.places, Offsite("s3:old", "one")
    places["s3:old"] = "one", places["s3:old"][1]
    world.secrets.offsite["password"] = "one"
    world.rotate(offsite=Offsite("s3:new", "two"), former_offsite=first)
    places["s3:new"][1].append(Snapshot("3", {"fleet": tag_of(OLD.seal, "ringfleet"), "image": "between"}))
    with contextlib.suppress(*[RotationRefused] * fault):
        world.rotate(generation=3, keys=Keys("c", b"c" * 32, b"d" * 32), former=NEW, offsite=Offsite("s3:third", "three"),
                     former_offsite=first if fault else None)
        assert "between" in [each.tags.get("image") for each in places["s3:third"][1]]


THIRD = {"generation": 3, "keys": Keys("c", b"c" * 32, b"d" * 32), "former": NEW, "offsite": Offsite("s3:third")}


def test_a_missed_copy_can_be_made_up_after_another_rotation(world):
    world.storage.down = "s3:old"
    assert world.rotate(abandon=True)["uncopied"] == ("s3:old",)
    world.storage.down = ""
    world.storage.places["s3:new"][1].append(point("between"))
    assert world.rotate(**THIRD)["uncopied"] == ("s3:old",)
    assert world.rotate(**THIRD, former_offsite=Offsite("s3:old"))["uncopied"] == ()
    assert "1" in [each.id for each in world.storage.places["s3:third"][1]]


@pytest.mark.parametrize(("place", "text"), [("s3:old/2", "overlaps"), ("s3:alias", "former keys have opened")])
def test_a_place_that_is_not_new_is_refused_also_while_the_former_is_away(world, place, text):
    world.storage.places["s3:alias"], world.storage.down = (password_of(NEW.seal), world.storage.places["s3:old"][1]), "s3:old"
    with pytest.raises(RotationRefused, match=text):
        world.rotate(offsite=Offsite(place), abandon=True)


def test_a_recovered_fleet_refuses_another_authority_in_the_same_generation(world):
    world.rotate()
    text, world.row = world.row.lineage, Rotation()
    joining.adopt(replace(world.request, lineage=text))
    with pytest.raises(RotationRefused, match="another ringfleet_ca_certificate"):
        world.rotate(authority="other")


def test_a_certificate_that_clients_would_refuse_is_found_before():
    secret = "one secret that is long enough for a fleet"
    made = certificates.host_certificate(secret, certificates.authority(secret), "h1", "192.0.2.1")
    request = Request(Config("", "", ""), 2, NEW, OLD, authority=made["ca"], certificate=made["key"] + made["certificate"])
    host.check_authority(request)
    with pytest.raises(RotationRefused, match="do not work"):
        host.check_authority(replace(request, authority=certificates.authority(secret + "!").pem))


@pytest.mark.parametrize(("former", "beside", "inside"), [
    ("sftp:old@nas:/fleet", "sftp:new@nas:/fleet2", "sftp:new@nas:/fleet/2"), ("b2:bucket", "b2:bucket2", "b2:bucket:2"),
    ("rclone:box:", "rclone:other:", "rclone:box:2"), ("s3:https://example.com/b", "s3:example.com/c", "s3:example.com/b/2")])
def test_a_place_inside_the_former_is_refused_in_each_notation(world, former, beside, inside):
    world.storage.places[former], world.secrets.offsite = world.storage.places["s3:old"], {"repository": former}
    with pytest.raises(RotationRefused, match="overlaps"):
        world.rotate(offsite=Offsite(inside))
    (copied,) = world.rotate(offsite=Offsite(beside))["copied"]
    assert "old" not in copied


def test_a_repeated_copy_is_no_change_of_keys(world):
    assert not steps.check(world.request)["has_ended"]
    world.rotate()
    assert steps.check(replace(world.request, former_offsite=Offsite("s3:old")))["has_ended"]


def test_an_older_place_does_not_count_for_that_of_the_hosts(world):
    world.storage.places["s3:2025"] = password_of(OLD.seal), [point("ancient")]
    report = world.rotate(former_offsite=Offsite("s3:2025"))
    assert (report["copied"], report["uncopied"]) == (("s3:2025",), ("s3:old",))


def test_the_password_of_the_hosts_is_refused_although_the_inventory_omits_it(world):
    world.storage.places["s3:old"], world.secrets.offsite["password"] = ("stolen", []), "stolen"
    with pytest.raises(RotationRefused, match="still the former one"):
        world.rotate(offsite=Offsite("s3:new", "stolen"), former_offsite=Offsite("s3:old"), abandon=True)


def test_a_resumed_copy_takes_both_snapshots_of_one_point(world):
    twin = replace(point("real"), id="twin", tree="other files")
    world.storage.places["s3:old"][1][:] = twin, point("real")
    world.rotate(until="copy")
    world.storage.places["s3:new"][1].append(twin)
    world.rotate()
    assert point("real") in world.storage.places["s3:new"][1]


@pytest.mark.parametrize(("password", "later", "evidence"), [
    ("", (NEW,), "the password of generation 2"), ("own", (NEW,), "the record of generation 2"), ("own", (), "a rotation to another secret")])
def test_a_new_ring_recognises_former_keys_by_the_repository_outside(world, password, later, evidence):
    offsite = Offsite("s3:new", password)
    outdated = replace(world.request, generation=1, keys=OLD, later=later, offsite=offsite)
    assert joining.outdated(outdated) == {"evidence": "", "failure": ""}
    world.rotate(offsite=offsite)
    assert evidence in joining.outdated(outdated)["evidence"]
    assert joining.outdated(replace(world.request, offsite=offsite)) == {"evidence": "", "failure": ""}


def test_a_new_ring_recognises_former_keys_by_the_disk_of_a_host(world):
    world.rotate()
    joining.adopt(replace(world.request, lineage=world.row.lineage))
    assert "generation 2" in joining.outdated(replace(world.request, generation=1, keys=OLD, later=(NEW,), offsite=None))["evidence"]


def test_a_repository_that_cannot_be_read_is_named(world):
    world.storage.down = "s3:new"
    assert joining.outdated(world.request) == {"evidence": "", "failure": "503"}
