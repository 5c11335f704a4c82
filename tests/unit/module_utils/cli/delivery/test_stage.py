# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The source of a project, as the real Compose reads it on its host."""

import hashlib
import os
import random
import subprocess
from dataclasses import replace

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.cli.delivery.building import SOURCE
from ansible_collections.ringfleet.core.plugins.module_utils.cli.delivery.output import Secrets
from ansible_collections.ringfleet.core.plugins.module_utils.cli.delivery.override import override
from ansible_collections.ringfleet.core.plugins.module_utils.cli.delivery.programs import Programs
from ansible_collections.ringfleet.core.plugins.module_utils.cli.delivery.request import Request
from ansible_collections.ringfleet.core.plugins.module_utils.cli.delivery.selection import select
from ansible_collections.ringfleet.core.plugins.module_utils.cli.delivery.stage import Stage, variables_of
from ansible_collections.ringfleet.core.plugins.module_utils.errors import ConfigError, EngineError, FilesError
from ansible_collections.ringfleet.core.plugins.module_utils.rpc.delivery import Manifest, manifest_in
from ansible_collections.ringfleet.core.plugins.plugin_utils import project_source
from ansible_collections.ringfleet.core.plugins.plugin_utils.build_context import Contexts
from lab import compose

WEB = "services: {web: {image: web}}"


class Project:
    def __init__(self, top):
        self.top, self.src, self.folder = top, top / "repository/shop", top / "srv/shop"
        (top / "cli-plugins").mkdir()
        (top / "cli-plugins/docker-compose").symlink_to(compose.plugin())
        self.include = ()
        self.programs, self.count = Programs({"PATH": os.environ["PATH"], "DOCKER_CONFIG": str(top)}), 0
        self.write({"compose.yaml": WEB})
        subprocess.run(["git", "init", "-q", self.src.parent], check=True)

    def write(self, files, folder=None):
        for path, content in files.items():
            ((folder or self.src) / path).parent.mkdir(parents=True, exist_ok=True)
            ((folder or self.src) / path).write_bytes(content if isinstance(content, bytes) else content.encode())

    def source(self, env="", include=()):
        return project_source.Source(str(self.src), compose_files=(), decrypt=lambda _path: b"KEY=decrypted", env=env, include=include, profiles=())

    def request(self, env=""):
        source = self.source(env)
        return Request(1, "shop", str(self.folder), compose_files=source.compose_files, listing=source.listing, definitions=source.definitions,
                       contents=source.contents(source.definitions))

    def stage(self, env=""):
        self.count += 1
        return Stage(self.programs, self.request(env), str(self.top / f"scratch-{self.count}"), ())

    def contexts(self):
        return Contexts(self.stage().builds("linux/amd64"), self.source(include=self.include))

    def sources(self):
        return self.contexts().sources()


@pytest.fixture
def project(tmp_path):
    return Project(tmp_path)


def test_any_value_arrives_unchanged(project):
    dice, pieces = random.Random(1), [*"\\\"'$ {}#=\n\r\t`an0:-\u00fc\u20ac\U0001f600\x01\x7f\x85\u2028", "${HOME}", "\\n", "$$", "\r\n", "\\0101", "\nB=c"]
    values = {f"V{number}": "".join(dice.choices(pieces, k=number % 9)) for number in range(900)}
    assert variables_of(project.programs, project.stage(project_source.assignments(values)).folder).items() >= values.items()


@pytest.mark.parametrize("saved", [b"A=1\nB=2", b"\xef\xbb\xbfA=1\r\nB=2\r\n", b"# note\nexport A='1'\n\nB=\"2\" # note\n"])
def test_the_variables_follow_those_of_a_file_in_git(project, saved):
    project.write({".env": saved})
    assert variables_of(project.programs, project.stage("\ufeffB=3\r\n").folder).items() >= {("A", "1"), ("B", "3")}


@pytest.mark.parametrize("value", [1.10, None, ["hunter2"], "hunter2\0"])
def test_a_value_that_is_no_text_is_refused_by_its_name(value):
    with pytest.raises(ConfigError, match=r"^The variable KEY is no text\. [^2]*$"):
        project_source.variables_of({"KEY": value})


def test_what_git_ignores_stays_on_the_controller(project):
    project.write({".gitignore": ".env\ndata\ndist\n*.override.yaml", ".env": "A=laptop", "data/rows": "", "dist/app.js": "", "compose.override.yaml": "["})
    source = project.source(include=["dist/"])
    assert (list(source.listing), source.compose_files) == ([".env", "compose.yaml", "dist/app.js"], ["compose.yaml"])
    assert "A" not in variables_of(project.programs, project.stage().folder)


def test_compose_finds_included_files_and_those_that_only_the_host_has(project):
    project.write({"compose.yaml": "include: [db/compose.yml]\nservices: {web: {build: ., env_file: ['${STAGE}.vars', ../common.env, own.env]}}",
                   "db/compose.yml": "services: {db: {image: 'db:${V}', volumes: ['./init:/init:ro']}}", "db/.env": "V=7", "Dockerfile": "",
                   "prod.vars": "$ANSIBLE_VAULT;1.1", "test.vars": ""})
    project.write({"../common.env": "COMMON=1", "own.env": "OWN=1"}, project.folder)
    stage, manifest = project.stage("STAGE=prod"), Manifest("salt", {"db/init/a.sql": "1"}, images={"shop-web": ["source", "shop-web:0a"]})
    text = override(manifest, stage.config, str(project.folder))
    db, web = (stage.with_override(text)["services"][name] for name in ("db", "web"))
    assert (db["image"], db["volumes"][0]["source"], sorted(db["labels"])) == ("db:7", f"{project.folder}/db/init", ["ringfleet.files", "ringfleet.managed"])
    assert (web["image"], "build" in web, web["environment"]) == ("shop-web:0a", False, {"KEY": "decrypted", "COMMON": "1", "OWN": "1"})
    assert manifest_in(text) == manifest
    assert [path for path, each in project.request("STAGE=prod").listing.items() if each[1] == 0o600] == [".env", "db/.env", "prod.vars"]


@pytest.mark.parametrize("change, recreated", [({"files": {"conf/a": "2"}}, ["proxy"]), ({"files": {"conf/a": "1", "config": "1"}}, []),
                                               ({"variables": {"KEY": "2"}}, ["web"])])
def test_only_the_services_that_use_a_file_or_a_secret_change(project, change, recreated):
    project.write({"compose.yaml": "secrets: {key: {environment: KEY}}\nservices:\n  proxy: {image: a, volumes: ['./conf:/conf:ro']}\n"
                                   "  web: {image: a, secrets: [key]}\n  exporter: {image: a, volumes: ['/:/host:ro']}"})
    stage, before = project.stage("KEY=1"), Manifest("salt", {"conf/a": "1"}, {"KEY": "1"})
    old, new = (stage.with_override(override(each, stage.config, str(project.folder)))["services"] for each in (before, replace(before, **change)))
    assert [name for name in old if old[name] != new[name]] == recreated


@pytest.mark.parametrize("env", ["KEY='hunter2-and-more", "hunter2 and/more"])
def test_a_line_that_compose_refuses_is_not_quoted(project, env):
    with pytest.raises(EngineError) as caught:
        project.stage(env)
    assert "hunter2" not in Secrets(project.request(env)).masked(caught.value.message)


@pytest.mark.parametrize("change, rebuilt", [
    ({"web/app.py": "2"}, ["shop-web"]), ({"web/notes.md": "2"}, []), ({"web/dist/ignored-by-git": "2"}, []), ({".env": "V=2"}, ["shop-web"]),
    ({"../base/Dockerfile": "FROM b"}, ["shop-base", "shop-web"]), ({"nginx.conf": "2"}, [])])
def test_an_image_is_built_again_only_for_what_its_build_reads(project, change, rebuilt):
    project.write({"compose.yaml": "services: {base: {build: ../base}, web: {build: {context: web, args: {V: '${V:-1}'}}}}", ".gitignore": "dist",
                   "../base/Dockerfile": "FROM a", "web/Dockerfile": "FROM shop-base", "web/.dockerignore": "*.md", "web/app.py": "1"})
    before = project.sources()
    project.write(change)
    assert [name for name, source in project.sources().items() if source != before[name]] == rebuilt


def test_a_build_gets_what_git_has_and_what_is_included(project):
    project.write({"compose.yaml": "secrets: {token: {file: out/token}}\nservices: {a: {build: {context: ., secrets: [token]}}, z: {build: ../base}}",
                   "Dockerfile": "FROM shop-z", "../base/Dockerfile": "", "out/token": "$ANSIBLE_VAULT;1.1", ".gitignore": ".env\nout",
                   ".dockerignore": "*\n! out\n!**.go\n!.env", ".env": "A=laptop", "out/dist/app.js": "", "out/cache": "", "cmd/main.go": "", "cmd/notes": ""})
    project.include, target = ["out/dist"], project.top / "copy" / SOURCE
    assert project.contexts().with_bases(["shop-a"]) == ["shop-z", "shop-a"]
    project.contexts().copy(["shop-a"], project.top / "copy")
    assert sorted(str(each.relative_to(target)) for each in target.rglob("*") if each.is_file()) == [
        ".dockerignore", "Dockerfile", "cmd/main.go", "out/dist/app.js"]
    assert (project.top / "copy/secrets/token").read_text() == "KEY=decrypted"


def test_a_variable_without_a_value_is_refused(project):
    project.write({"compose.yaml": "services: {db: {image: 'a${TAG:-}', volumes: ['${DATA}/db:/db']}, test: {image: '$B', profiles: [test]}}"})
    with pytest.raises(EngineError, match="no variable is named DATA\\."):
        project.stage("DTAA=/mnt")


def test_a_missing_folder_of_include_is_refused(project):
    with pytest.raises(ConfigError, match="no file in dist"):
        project.source(include=["dist"])


def selected(project, mount, delivered=None, written=()):
    project.write({"compose.yaml": f"services: {{db: {{image: a, volumes: ['{mount}']}}}}"})
    former = Manifest("salt", {"data/file": hashlib.sha256(delivered.encode()).hexdigest()} if delivered else {})
    return select(project.request(), project.stage().config, former, written and [str(project.folder / each) for each in written])


@pytest.mark.parametrize("mode, on_host, delivered, written, is_data", [
    ("rw", None, None, None, False), ("rw", "rows", None, None, True), ("rw", "rows", "seed", None, True), ("rw", "rows", None, (), True),
    ("rw", "seed", "seed", ["data"], True), ("rw", "edit", "seed", (), False), ("ro", "seed", "seed", ["data"], False)])
def test_a_file_of_git_never_replaces_data(project, mode, on_host, delivered, written, is_data):
    project.write({"data/file": "new seed"})
    project.write({"data/file": on_host} if on_host else {}, project.folder)
    found = selected(project, f"./data:/data:{mode}", delivered, written)
    assert found.data == found.unsent == ["data/file"] * is_data


def test_a_file_that_is_written_again_recreates_its_service(project):
    project.write({"data/file": "same"})
    project.write({"data/file": "edit"}, project.folder)
    assert selected(project, "./data/file:/file:ro", "same").rewrites == {"data/file": 1}


@pytest.mark.parametrize("mount, delivered", [("./dist:/www:ro", None), ("../migrations:/sql:ro", None), ("./data:/www:ro", "page")])
def test_a_mount_that_would_be_empty_is_refused(project, mount, delivered):
    project.write({"data/file": "page"}, project.folder)
    with pytest.raises(FilesError, match="which its source lacks"):
        selected(project, mount, delivered)


def test_a_linked_folder_keeps_what_git_ignores(project):
    project.write({"../shared/site.conf": "", "../shared/password": "", "../private/key": "", "../.gitignore": "password\n/private/"})
    (project.src / "keys").symlink_to("../private")
    (project.src / "conf").symlink_to("../shared")
    (project.src / "loop").symlink_to(".")
    assert list(project.source().listing) == [".env", "compose.yaml", "conf/site.conf"]


def test_another_spelling_of_a_built_image_gets_the_build(project):
    project.write({"compose.yaml": "services: {web: {build: ., image: shop}, worker: {image: 'docker.io/library/shop:latest'}}"})
    stage = project.stage()
    text = override(Manifest("salt", images={"shop": ["source", "shop:0a"]}), stage.config, str(project.folder))
    assert {each["image"] for each in stage.with_override(text)["services"].values()} == {"shop:0a"}


def test_compose_keeps_a_link_in_the_path_of_the_folder(project):
    project.write({"compose.yaml": "services: {db: {image: a, volumes: ['./data:/data']}}"})
    (project.top / "link").symlink_to(project.src)
    assert project.programs.config(str(project.top / "link"))["services"]["db"]["volumes"][0]["source"] == f"{project.top}/link/data"


def test_a_profile_of_seccomp_is_sent(project):
    project.write({"compose.yaml": "services: {web: {image: a, security_opt: ['seccomp=./calls.json', 'seccomp:unconfined']}}", "calls.json": "{}"})
    assert "calls.json" in select(project.request(), project.stage().config, Manifest(), None).files
