# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The probe and the playbook prune, with the real restic and a real append-only server."""

from __future__ import annotations

import contextlib
import http.client
import http.server
import json
import os
import subprocess
import threading
import time
from base64 import b64decode
from dataclasses import replace
from pathlib import Path
from urllib.parse import urlsplit

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.data.history import access, chunker, lineage
from ansible_collections.ringfleet.core.plugins.module_utils.data.history import restic as restic_module
from ansible_collections.ringfleet.core.plugins.module_utils.data.history.points import Point, tags_of
from ansible_collections.ringfleet.core.plugins.module_utils.errors import HistoryError
from ansible_collections.ringfleet.core.plugins.plugin_utils import trust
from lab import restic as lab_restic
from lab import storage
from simulator.clock import VirtualClock, VirtualTime
from simulator.fake_host_files import FakeHostFiles
from simulator.fake_restic import FakeRestic, Stored

pytestmark = pytest.mark.extended
SECRET, LOGIN = "the secret of a fleet that exists only here", "in-the-url"
FIRST_KEY = b64decode(trust.key(SECRET, "seal"))
FLEET = {"fleet": access.tag_of(FIRST_KEY, "shops")}
PROBE = {**FLEET, "kind": "probe"}


@pytest.fixture
def restic():
    return restic_module.Restic(str(lab_restic.program().parent), has_scope=False)


@pytest.fixture
def folder(tmp_path):
    """The server's repository as a path. The key of a template opens much faster than restic's own."""
    for name in ("data", "index", "locks", "snapshots"):
        (tmp_path / "served" / name).mkdir(parents=True)
    return restic_module.Location(f"{tmp_path}/served", chunker.write_template(f"{tmp_path}/served", "seed"), f"{tmp_path}/scratch")


@pytest.fixture
def served(folder, tmp_path):
    with storage.append_only(tmp_path, LOGIN) as repository:
        yield replace(folder, repository=repository)


def files(where):
    return {each for each in Path(where.repository).rglob("*") if each.is_file()}


@contextlib.contextmanager
def failing(served, kind, status):
    """The server behind a proxy that answers deletions of a kind of files with a status."""
    port = urlsplit(served.repository.removeprefix("rest:")).port

    class Proxy(http.server.BaseHTTPRequestHandler):
        def relay(self):
            if self.command == "DELETE" and self.path.startswith(f"/{kind}/"):
                self.send_error(status)
                return
            with contextlib.closing(http.client.HTTPConnection("127.0.0.1", port)) as server:
                server.request(self.command, self.path, self.rfile.read(int(self.headers.get("Content-Length", 0))), dict(self.headers))
                answer = server.getresponse()
                self.send_response(answer.status)
                for name in filter(answer.getheader, ("Content-Type", "Content-Length")):
                    self.send_header(name, answer.getheader(name))
                self.end_headers()
                self.wfile.write(answer.read())

    for verb in ("GET", "HEAD", "POST", "DELETE"):
        setattr(Proxy, f"do_{verb}", Proxy.relay)
    with http.server.ThreadingHTTPServer(("127.0.0.1", 0), Proxy) as proxy:
        threading.Thread(target=proxy.serve_forever).start()
        try:
            yield replace(served, repository=served.repository.replace(f":{port}/", f":{proxy.server_port}/"))
        finally:
            proxy.shutdown()


@pytest.mark.parametrize("is_fake", [True, False])
@pytest.mark.parametrize("deletes", [True, False])
def test_the_probe_touches_nothing_else_and_does_not_pile_up(restic, folder, served, deletes, is_fake):
    where = folder if deletes and not is_fake else served
    if is_fake:
        restic = FakeRestic(FakeHostFiles(VirtualClock(VirtualTime())), {where.repository: Stored(where.password, is_append_only=not deletes)})
    restic.backup_image(where, [b"an image"], {**PROBE, "image": "a"})
    assert restic.deletes(where, PROBE) == deletes
    before = files(folder)
    assert (restic.deletes(where, PROBE), files(folder)) == (deletes, before)
    assert sorted(each.tags.get("image", "") for each in restic.snapshots(where, {})) == (["a"] if deletes else ["", "a"])


# restic repeats a request after 503 until it is ended, and gives up after 404.
@pytest.mark.parametrize("kind, status, error", [("snapshots", 503, "no answer"), ("snapshots", 404, "forget failed"), ("locks", 403, "lock")])
def test_a_failure_is_no_answer_and_leaves_no_lock_against_backups(restic, served, monkeypatch, kind, status, error):
    restic.backup_image(served, [b"probe"], PROBE)
    monkeypatch.setattr(restic_module, "_LIST_S", 15.0)
    with failing(served, kind, status) as where:
        with pytest.raises(HistoryError, match=error):
            restic.deletes(where, PROBE)
        restic.backup_image(where, [b"an image"], FLEET)


def test_a_login_that_may_write_but_not_delete_is_a_refusal(restic, served):
    with failing(served, "snapshots", 401) as where:
        assert not restic.deletes(where, PROBE)


def test_a_running_backup_is_no_answer_and_goes_on(restic, folder, served):
    def chunks():
        # More than a pipe holds, so restic has its lock afterwards.
        yield bytes(1 << 21)
        with pytest.raises(HistoryError, match="locked"):
            restic.deletes(served, PROBE)

    restic.backup_image(served, chunks(), {"image": "a"})
    assert len(restic.snapshots(folder, {"image": "a"})) == 1


@pytest.fixture
def play(tmp_path, folder):
    def run(*options, inventory=None, **given):
        extra = {f"ringfleet_prune_{key}": value for key, value in {"records": f"{tmp_path}/records", **given}.items()}
        (tmp_path / "extra.json").write_text(json.dumps(extra), encoding="utf-8")
        if inventory:
            (tmp_path / "inventory").mkdir(exist_ok=True)
            unreachable = {"ansible_connection": "ssh", "ansible_ssh_executable": "/bin/false", "ansible_become": True, "ansible_python_interpreter": "/none"}
            (tmp_path / "inventory/hosts.json").write_text(json.dumps({"all": {"vars": unreachable}, "ringfleet": {
                "hosts": {"h1": {}, "h2": {}}, "vars": {"ringfleet_ring": "shops", **inventory}}}), encoding="utf-8")
            options += ("-i", "inventory/hosts.json")
        done = subprocess.run(["ansible-playbook", "ringfleet.core.prune", "-vvv", "-e", "@extra.json", *options], cwd=tmp_path, check=False, text=True,
                              stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
                              env={**os.environ, "PWD": str(tmp_path), "PATH": f"{lab_restic.program().parent}:{os.environ['PATH']}"})
        # PUT is Ansible's word for writing the module with its arguments into a file.
        assert [each for each in (SECRET, LOGIN, folder.password, trust.key(SECRET, "seal"), "> PUT ") if each in done.stdout] == []
        assert (done.returncode == 0) == ("Kept: " in done.stdout), done.stdout
        return done.stdout
    return run


def fill(restic, where, tmp_path):
    def add(days, tags):
        at = int(time.time() - days * 86400) * 1000
        (tmp_path / "rows").write_text(str(days), encoding="utf-8")
        restic.backup(where, lambda: contextlib.nullcontext(str(tmp_path)), ["rows"], {**FLEET, **tags, "taken_at": str(at)}, at)

    for days, image in ((90, "former"), (80, "present"), (2, "present"), (1, "present")):
        add(days, tags_of(Point(f"day{days}", "shop", images=(image,), policy="1 hourly")))
    for days, tags in ((90, {"image": "former"}), (80, {"image": "present"}), (0, {"image": "early"}), (90, {"image": "foreign", "fleet": "other"})):
        add(days, tags)


def test_it_prunes_with_the_inventory_and_again_without(restic, folder, served, play, tmp_path):
    fill(restic, served, tmp_path)
    inventory = {"ringfleet_secret": SECRET, "ringfleet_offsite": {"repository": served.repository, "password": served.password, "append_only": True}}
    before = files(folder)
    assert " point day90 of shop" in play("--check", "--diff", inventory=inventory, repository=folder.repository).partition("--- before")[2][:100]
    assert not (tmp_path / "records").exists()
    assert "refuses to delete. Check that" in play(inventory=inventory, read_data=False)
    assert files(folder) == before
    assert "removed: 2. Kept: 5." in play(inventory=inventory, repository=folder.repository)
    assert {each.tags.get("id") or each.tags["image"] for each in restic.snapshots(folder, {})} == {"day80", "day2", "day1", "present", "early", "foreign"}
    after = files(folder)
    assert (restic.check(folder, 1, 1), any("data" in each.parts for each in before - after)) == (None, True)
    assert "changed=0" in play(repository=folder.repository, password=folder.password, **FLEET)
    assert files(folder) == after


def test_it_finds_a_rotated_fleet_and_never_creates_the_secret(restic, folder, play, tmp_path):
    other = SECRET.upper()
    seal, key = (b64decode(trust.key(trust.for_generation(other, 2), purpose)) for purpose in ("seal", "lineage"))
    lineage.store(restic, folder, FLEET["fleet"], lineage.sealed(key, "shops", [FIRST_KEY]))
    restic.add_key(folder, access.password_of(seal))
    inventory = {"ringfleet_key_generation": 2, "ringfleet_offsite": {"repository": folder.repository}}
    assert "Neither the secret nor" in play(inventory=inventory)
    assert not list(tmp_path.rglob("ringfleet-secret"))
    (tmp_path / "inventory/ringfleet-secret").write_text(other + "\n", encoding="utf-8")
    assert "removed: 0. Kept: 1." in play(inventory=inventory)
    assert "no snapshot of this fleet" in play(inventory={**inventory, "ringfleet_ring": "other"})


@pytest.mark.parametrize("given, error", [({}, "no snapshot of this fleet"), ({"password": "mistyped"}, "does not open"), ({"min_age": "30"}, "from 1d"),
                                          ({"repository": "somewhere"}, "missing or invalid")])
def test_a_mistake_is_an_error(folder, play, given, error):
    assert error in play(**{"repository": folder.repository, "password": folder.password, **FLEET, **given})


def test_the_folder_of_another_user_is_refused(folder, play):
    os.chown(f"{folder.repository}/config", 4711, -1)
    assert "belongs to the user 4711" in play(repository=folder.repository, password=folder.password, **FLEET)
