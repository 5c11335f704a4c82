# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A shop with uploads, a worker, a migration and PostgreSQL is deployed from Git, under load. The tests of the class build on each other."""

import os
import re
import time

import pytest
from lab import databases, hosts

from integration.client import get
from integration.fleet import IMAGE
from integration.repository import Repository, remove
from integration.updates import START_FIRST, SteadyRequests

NAME, PORT = f"shop{os.getpid()}", 18470
SECRET = "pa$$w0rd ${HOME} \\n 'single' \"double\" # hash `id` \u00fc\u20ac\r\nsecond-line\\"
DOCKERFILE = f'FROM {IMAGE}\nRUN head -c 3000000 /dev/urandom > /large\nCOPY index.html /www/\nCOPY migrate.sh /\nCMD ["/bin/web"]\n'


def shop():
    return {"volumes": {"db": {}, "uploads": {}}, "services": {
        "db": {"image": databases.ensure(), "command": ["database", "postgres", "/data/db"], "volumes": ["db:/data"], "restart": "always",
               "labels": {"ringfleet.managed": "true", "ringfleet.standby": "10s", "ringfleet.standby.failover": "fast", "ringfleet.auto_rollback": "true"}},
        "migrate": {"image": f"{NAME}-web", "command": ["sh", "/migrate.sh"], "depends_on": ["db"]},
        "web": {"build": ".", "init": True, "ports": [f"{PORT}:80"], "volumes": ["uploads:/uploads"], "restart": "always",
                "environment": {"SMTP_PASSWORD": "${SMTP_PASSWORD}"}, "depends_on": {"migrate": {"condition": "service_completed_successfully"}},
                "healthcheck": {"test": "wget -qO /dev/null localhost", "interval": "1s", "start_period": "60s"},
                "labels": {"ringfleet.share_volumes": "true"}, "deploy": {"update_config": {**START_FIRST, "monitor": "1s"}}},
        "worker": {"image": IMAGE, "init": True, "command": ["sleep", "1d"], "volumes": ["./worker.conf:/worker.conf:ro"], "restart": "always",
                   # It has Docker's classic image store.
                   "labels": {"ringfleet.prefer": "host=*-h1"}}}}


@pytest.fixture(scope="class")
def repository(fleet, tmp_path_factory):
    fleet.each(lambda host: hosts.load(host.name, databases.ensure()))
    made = Repository(tmp_path_factory.mktemp("controller"))
    made.install()
    files = {"compose.yaml": shop(), "Dockerfile": DOCKERFILE, "index.html": "1", "migrate.sh": "sleep 2; echo migrated", "worker.conf": "threads 1\n",
             ".gitignore": ".env\ncompose.override.yaml\n", ".env": "SMTP_PASSWORD=of-the-laptop\nDEBUG=1\n", "compose.override.yaml": "broken: ["}
    for path, content in files.items():
        made.write(f"apps/shop/{path}", content)
    made.projects[NAME] = {"src": "apps/shop", "env": {"SMTP_PASSWORD": SECRET}}
    yield made
    remove(fleet, NAME)


def home(fleet):
    return next(each for each in fleet.hosts if each.name == fleet.row(NAME)["owner"])


def starts(fleet):
    host = home(fleet)
    return {name: host.inspect(f"{NAME}-{name}-1")["State"]["StartedAt"] for name in ("db", "web", "worker")}


def restarted(fleet, before):
    return [name for name, at in starts(fleet).items() if at != before[name]]


def place(host):
    return host.call("watcher.status")["address"], PORT, "/"


def deploy_under_load(fleet, repository, *options, fails=False):
    other = next(each for each in fleet.hosts if each is not home(fleet))
    fleet.until(lambda: get(*place(other)), "the port")
    with SteadyRequests(place(other)) as requests:
        output = repository.deploy(*options, fails=fails)
    print(f"{len(requests.waits)} requests; the longest took {max(requests.waits):.2f} s")
    assert requests.failed == []
    assert "Connections to web will wait" not in output
    return output


def page(fleet):
    return get(*place(home(fleet))).strip()


class TestShop:
    def test_a_check_names_the_host_and_changes_nothing(self, fleet, repository):
        output = repository.deploy("--check", "--diff")
        assert f"{NAME} on " in output and "web is new" in output and "+threads 1" in output and "building" not in output
        assert not any(fleet.each(lambda host: host.sh("sh", "-c", f"ls -d /srv/{NAME}; docker images -q {NAME}-web", check=False)))

    def test_two_first_runs_at_once_make_one_project_and_show_no_secret(self, fleet, repository):
        outputs = [each.communicate()[0] for each in [repository.start("-vvv", "--diff") for _run in range(2)]]
        assert all("failed=1" not in each and "w0rd" not in each and "second-line" not in each for each in outputs), outputs[0][-3000:]
        host = home(fleet)
        assert [each.name for each in fleet.hosts if each.sh("ls", f"/srv/{NAME}", check=False)] == [host.name]
        assert host.sh("sh", "-c", f"cd /srv/{NAME}; stat -c '%n %a %U' .env *").splitlines() == [
            ".env 600 root", "compose.ringfleet.yaml 600 root", "compose.yaml 644 root", "worker.conf 644 root"]
        assert f"SMTP_PASSWORD={SECRET}" in host.inspect(f"{NAME}-web-1")["Config"]["Env"]
        assert "w0rd" not in host.sh("journalctl", "--since=-10min")
        host.run_in(f"{NAME}-web-1", "echo photo > /uploads/photo")

    def test_a_second_run_changes_nothing(self, fleet, repository):
        before, began = starts(fleet), time.monotonic()
        output = repository.deploy()
        print(f"a run that changes nothing takes {time.monotonic() - began:.1f} s")
        assert (set(fleet.changes(output).values()), restarted(fleet, before)) == ({0}, []), output[-3000:]

    def test_a_new_version_sends_its_last_layers_and_nobody_waits(self, fleet, repository):
        before = starts(fleet)
        repository.write("apps/shop/index.html", "2")
        assert "web gets a new image" in repository.deploy("--check")
        output = deploy_under_load(fleet, repository)
        assert re.search("sending [12] of 4 layers", output) and "db, worker stay" in output.replace(" and ", ", "), output[-3000:]
        assert (page(fleet), restarted(fleet, before)) == ("2", ["web"])

    def test_a_secret_or_a_file_recreates_only_its_service(self, fleet, repository):
        before = starts(fleet)
        repository.projects[NAME]["env"]["SMTP_PASSWORD"] = "another-password"
        output = deploy_under_load(fleet, repository, "--diff")
        assert "SMTP_PASSWORD changes" in output and "another-password" not in output and restarted(fleet, before) == ["web"]
        before = starts(fleet)
        repository.write("apps/shop/worker.conf", "threads 2\n")
        # Through a host that passes it on.
        output = deploy_under_load(fleet, repository, "--diff", "--limit", next(each.name for each in fleet.hosts if each is not home(fleet)))
        assert "+threads 2" in output and restarted(fleet, before) == ["worker"], output[-3000:]

    @pytest.mark.parametrize("shares", ["true", "false"])
    def test_a_failed_migration_leaves_the_old_version_serving(self, fleet, repository, shares):
        before, compose = starts(fleet), shop()
        compose["services"]["web"]["labels"]["ringfleet.share_volumes"] = shares
        repository.write("apps/shop/compose.yaml", compose)
        repository.write("apps/shop/migrate.sh", f"echo no such column {shares}; exit 3")
        output = deploy_under_load(fleet, repository, fails=True)
        assert "no such column" in output and (page(fleet), restarted(fleet, before)) == ("2", []), output[-3000:]
        assert ("ringfleet.share_volumes=true" in output) == (shares == "false")

    def test_it_is_deployed_where_a_failover_has_taken_it(self, fleet, repository):
        for path, content in {"compose.yaml": shop(), "migrate.sh": "echo mended", "index.html": "3"}.items():
            repository.write(f"apps/shop/{path}", content)
        deploy_under_load(fleet, repository)
        lost = home(fleet)
        lost.sh("ringfleet", "backup", NAME)
        lost.sh("ringfleet", "status", "--wait", "90s")
        with fleet.without(lost):
            other = next(each for each in fleet.hosts if each is not lost)
            fleet.until(lambda: get(*place(other)), "the failover", 300)
            fleet.until(lambda: [each for each in other.call("workload.info", name=NAME)["workloads"] if not each["move"]], "its end")
            assert "nothing changes" in (output := repository.deploy()), output[-1500:]
            repository.write("apps/shop/index.html", "4")
            repository.deploy()
        assert (page(fleet), home(fleet).run_in(f"{NAME}-web-1", "cat /uploads/photo")) == ("4", "photo\n")
        for version in "56":
            repository.write("apps/shop/index.html", version)
            deploy_under_load(fleet, repository)
            assert page(fleet) == version

    def test_a_rollback_to_a_commit_is_not_undone(self, fleet, repository):
        commit = repository.git("rev-parse", "HEAD~")
        signed = f"commit {commit[:12]}"
        assert signed in fleet[1].sh("ringfleet", "history", NAME) and "by ada from" in fleet[1].sh("ringfleet", "events")
        fleet[1].sh("ringfleet", "rollback", NAME, "--to", commit, "--yes")
        assert "a rollback has taken back" in repository.deploy(fails=True) and page(fleet) == "5"
        deploy_under_load(fleet, repository, "-e", f"ringfleet_force={NAME}")
        assert page(fleet) == "6"

    def test_an_edit_on_the_host_is_not_undone(self, fleet, repository):
        host = home(fleet)
        host.sh("sh", "-c", f"echo threads 9 > /srv/{NAME}/worker.conf")
        assert "-threads 9" in repository.deploy("--check", "--diff", fails=True)
        assert "worker.conf was changed" in repository.deploy(fails=True)
        deploy_under_load(fleet, repository, "-e", f"ringfleet_force={NAME}")
        assert host.run_in(f"{NAME}-worker-1", "cat /worker.conf") == (repository.folder / "apps/shop/worker.conf").read_text()
        assert "threads 9" in host.sh("sh", "-c", f"cat /srv/{NAME}/.worker.conf.*")

    def test_it_returns_to_its_data_after_a_stop_and_a_removal(self, fleet, repository):
        host = home(fleet)
        for state, left in (("stopped", 4), ("absent", 0)):
            repository.projects[NAME]["state"] = state
            assert [sum(fleet.changes(repository.deploy()).values()) for _run in range(2)] == [1, 0]
            assert (len(host.docker("ps", "-aqf", f"name={NAME}-").split()), host.docker("ps", "-qf", f"name={NAME}-")) == (left, "")
        fleet.until(lambda: not fleet.row(NAME)["owner"], "the release")
        repository.projects[NAME]["state"] = "present"
        repository.deploy()
        assert host.run_in(f"{NAME}-web-1", "cat /uploads/photo") == "photo\n"

    def test_it_does_not_begin_empty_if_only_points_have_its_data(self, fleet, repository):
        home(fleet).sh("sh", "-c", f"cd /srv/{NAME} && ringfleet compose down -v -t 0")
        fleet.until(lambda: not fleet.row(NAME)["owner"], "the release")
        assert "ringfleet restore" in (output := repository.deploy(fails=True)), output[-3000:]

    def test_after_its_destruction_it_is_new(self, fleet, repository):
        fleet[1].sh("ringfleet", "restore", NAME, "--to", "latest", "--yes")
        fleet.move(NAME, next(each for each in fleet.hosts if each is not home(fleet)))
        print(fleet[2].sh("ringfleet", "destroy", NAME, "--confirm", NAME))
        search = f"docker ps -aqf name={NAME}; docker volume ls -qf name={NAME}; docker images -q '{NAME}-web:[0-9a-f]*'"
        search += f"; find /srv /var/lib/docker/ringfleet -path '*{NAME}*'"
        assert fleet.each(lambda host: host.sh("sh", "-c", search, check=False)) == [""] * 3
        assert "no restore points" in fleet[3].sh("ringfleet", "history", NAME)
        repository.deploy()
        assert home(fleet).run_in(f"{NAME}-web-1", "ls /uploads") == ""
