# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The playbook deploy with small projects: builds, archives, logins, replicas, and what a host has already."""

import json
import re
import shutil

import pytest
from gates.part import ROOT

from integration.fleet import IMAGE, sh
from integration.registry import REGISTRY, TOKEN, registry
from integration.repository import Repository, remove


@pytest.fixture
def site(fleet, tmp_path, name):
    made = Repository(tmp_path)
    made.write("site/Dockerfile", f'FROM {IMAGE}\nCMD ["sleep", "1001"]\n')
    made.write("site/compose.yaml", {"services": {"web": {"build": ".", "init": True, "labels": {"ringfleet.require": f"host={fleet[3].name}"}}}})
    made.projects[name] = {"src": "site"}
    yield made
    remove(fleet, name)


def command_of(fleet, name):
    return fleet[3].inspect(f"{name}-web-1")["Config"]["Cmd"]


def test_a_host_builds_and_a_changed_command_is_deployed(fleet, site, name):
    site.projects[name]["build"] = "host"
    site.deploy()
    site.write("site/Dockerfile", f'FROM {IMAGE}\nCMD ["sleep", "1002"]\n')
    site.deploy()
    assert command_of(fleet, name) == ["sleep", "1002"]
    site.write("site/Dockerfile", f'FROM {IMAGE}\nCMD ["sh", "-c", "echo it is broken; exit 4"]\n')
    assert "it is broken" in site.deploy(fails=True)
    assert len(fleet[3].docker("images", "--format={{.Tag}}", f"{name}-web").replace("latest", "").split()) == 3


def test_an_unhealthy_container_fails_each_run(fleet, site, name):
    site.write("site/compose.yaml", {"services": {"web": {"image": IMAGE, "init": True, "healthcheck": {"test": "false", "interval": "1s", "retries": 1}}}})
    assert all("web did not become healthy" in site.deploy(fails=True) for _run in range(2))


def test_a_project_of_plain_compose_is_taken_over(fleet, site, name):
    services = {"web": {"image": IMAGE, "init": True, "environment": ["A"], "labels": {"ringfleet.managed": "true"}},
                "tool": {"image": IMAGE, "init": True, "profiles": ["tools"]}}
    site.write("site/compose.yaml", json.dumps({"services": services}))
    fleet[2].sh("sh", "-c", f"mkdir /srv/{name}; cd /srv/{name}; cat > compose.yaml; echo A=1 > .env; docker compose up -d",
                text=json.dumps({"services": services}))
    site.projects["other"] = {"src": "site", "folder": f"/srv/{name}", "env": {"COMPOSE_PROJECT_NAME": "other"}}
    services["web"]["labels"]["ringfleet.require"] = f"host={fleet[2].name}"
    site.write("site/compose.yaml", json.dumps({"services": services}))
    assert "is the folder of the project" in site.deploy("-e", "ringfleet_only=other", fails=True)
    del site.projects["other"], services["web"]["labels"]["ringfleet.require"]
    site.write("site/compose.yaml", json.dumps({"services": services}))
    before = fleet[2].inspect(f"{name}-web-1")["Id"]
    site.projects[name].update(env={"A": 1}, profiles=["tools"])
    site.deploy()
    assert fleet[2].inspect(f"{name}-tool-1")
    del site.projects[name]["profiles"]
    site.deploy()
    assert (fleet[2].inspect(f"{name}-web-1")["Id"], fleet[2].inspect(f"{name}-tool-1")) == (before, None)


def test_replicas_get_the_new_version(fleet, site, name):
    site.write("site/compose.yaml", {"services": {"web": {"build": ".", "init": True, "labels": {"ringfleet.replicas": "all"}}}})
    site.deploy()
    fleet.until(lambda: all(fleet.each(lambda host: host.inspect(f"{name}-web-1"))), "the replicas")
    site.write("site/Dockerfile", f'FROM {IMAGE}\nCMD ["sleep", "1002"]\n')
    site.deploy()
    assert fleet.each(lambda host: host.inspect(f"{name}-web-1")["Config"]["Cmd"]) == [["sleep", "1002"]] * 3
    assert "nothing changes" in site.deploy()


def test_an_archive_needs_no_compose_on_the_controller(fleet, site, name):
    sh("docker", "build", "-q", "-t", f"{name}-web", str(site.folder / "site"))
    sh("docker", "save", "-o", str(site.folder / "web.tar"), f"{name}-web")
    sh("docker", "rmi", f"{name}-web")
    del site.environment["DOCKER_CONFIG"]
    site.projects[name].update(build="never", images=["../web.tar"])
    assert [sum(fleet.changes(site.deploy()).values()) for _run in range(2)] == [1, 0]
    assert command_of(fleet, name) == ["sleep", "1001"]


def test_a_new_project_goes_to_its_volume(fleet, site, name):
    site.write("site/compose.yaml", json.dumps({"volumes": {"data": {}}, "services": {"web": {"image": IMAGE, "init": True, "volumes": ["data:/data"]}}}))
    for host in fleet.hosts[1:]:
        host.docker("volume", "create", f"{name}_data")
    assert "have volumes of" in site.deploy(fails=True)
    fleet[3].docker("volume", "rm", f"{name}_data")
    site.deploy()
    assert fleet.row(name)["owner"] == fleet[2].name


@pytest.fixture
def private_image(fleet, tmp_path, name):
    """An image that only the registry on the third host has."""
    with registry(fleet, fleet[3], tmp_path, name) as push:
        push(IMAGE, image := f"{REGISTRY}/{name}:1")
        yield image
    fleet[3].docker("rmi", "-f", image, check=False)


def test_a_login_and_secrets_come_from_a_vault_and_the_login_is_not_kept(fleet, private_image, site, name):
    password = site.folder.parent / "vault-password"
    password.write_text("open sesame\n")
    vault = ("--vault-password-file", str(password))
    site.write("site/compose.yaml", {"services": {"web": {"image": private_image, "init": True, "env_file": "mail.env", "environment": ["A"],
                                                          "labels": {"ringfleet.require": f"host={fleet[3].name}"}}}})
    site.write("site/mail.env", "SMTP_PASSWORD=of-the-file\n")
    site.write("group_vars/all.yml", {"vault_token": TOKEN, "vault_site": {"A": "of-the-vault"}})
    sh("ansible-vault", "encrypt", *vault, str(site.folder / "site/mail.env"), str(site.folder / "group_vars/all.yml"))
    site.projects[name].update(env="{{ vault_site }}", registries={REGISTRY: {"username": "ci", "password": "a-typing-error"}})
    refused = site.deploy(*vault, fails=True)
    assert re.search("unauthorized|401", refused, re.IGNORECASE) and "a-typing-error" not in refused, refused[-3000:]
    site.projects[name]["registries"][REGISTRY]["password"] = "{{ vault_token }}"
    output = site.deploy(*vault, "-vvv", "--diff")
    assert not [each for each in (TOKEN, "of-the-file", "of-the-vault") if each in output]
    assert {"SMTP_PASSWORD=of-the-file", "A=of-the-vault"} <= set(fleet[3].inspect(f"{name}-web-1")["Config"]["Env"])
    assert fleet[3].sh("stat", "-c", "%a", f"/srv/{name}/mail.env").strip() == "600"
    assert fleet[3].sh("sh", "-c", f"grep -rls {REGISTRY} /root/.docker /run/ringfleet-*", check=False) == ""


def test_the_example_has_a_plan_with_its_vault(fleet, tmp_path):
    shutil.copytree(ROOT / "examples/git", tmp_path / "fleet")
    (tmp_path / "vault-password").write_text("example\n")
    output = Repository(tmp_path).deploy("--check", "--diff", "--vault-password-file", str(tmp_path / "vault-password"))
    assert re.search("shop on .*web is new", output) and "DB_PASSWORD" in output, output[-3000:]
