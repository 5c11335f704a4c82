# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A shop with PostgreSQL gets updates that are tried on a copy, under load. The tests of the class build on each other."""

import json
import os
import re
import socketserver
import subprocess
import threading
from contextlib import contextmanager

import pytest
from lab import hosts, postgres

from integration.client import get
from integration.fleet import IMAGE, sh
from integration.registry import REGISTRY, TOKEN, registry
from integration.repository import Repository, remove
from integration.updates import START_FIRST, SteadyRequests

NAME, PORT = f"tried{os.getpid()}", 18480
FOLDER, WORKER, STAGE = f"/srv/{NAME}", f"{REGISTRY}/{NAME}:stable", f"{NAME}-stage"
TABLE = "create table if not exists orders (n int)"
# By an address, by a name, and through its host.
CALLS = "for to in $$OUTSIDE host.docker.internal; do echo mail | nc -w1 $$to $$CALLED; busybox timeout 2 wget -qO- http://$$to:$$CALLED/hook; done"


def shop(outside):
    secret = {"POSTGRES_PASSWORD": "pa$$$$word", "PGPASSWORD": "pa$$$$word"}
    return {"volumes": {"db": {}, "uploads": {}}, "secrets": {"key": {"environment": "KEY"}}, "services": {
        "db": {"image": "${DB:-rflab-postgres:15}", "environment": secret, "volumes": [f"db:{postgres.volume()}"], "restart": "always",
               "healthcheck": {"test": "pg_isready -h localhost", "interval": "2s", "start_period": "60s"},
               "labels": {"ringfleet.managed": "true", "ringfleet.standby": "5m", "ringfleet.standby.failover": "manual"}},
        "migrate": {"image": "rflab-postgres:15", "environment": secret, "depends_on": {"db": {"condition": "service_healthy"}},
                    "command": ["psql", "-h", "db", "-U", "postgres", "-c", f"${{MIGRATION:-{TABLE}}}"], "tmpfs": [postgres.volume()]},
        "web": {"build": ".", "init": True, "ports": [f"{PORT}:80"], "volumes": ["uploads:/uploads", "./web.conf:/web.conf"], "restart": "always",
                "command": ["sh", "-c", f"grep good /web.conf || exit 4; {CALLS}; exec /bin/web"], "secrets": ["key"],
                "environment": {"OUTSIDE": outside[0], "CALLED": str(outside[1])}, "extra_hosts": [f"host.docker.internal:{outside[0]}"],
                "depends_on": {"migrate": {"condition": "service_completed_successfully"}},
                "healthcheck": {"test": "wget -qO /dev/null localhost", "interval": "2s", "start_period": "60s"},
                "labels": {"ringfleet.share_volumes": "true", "ringfleet.try.command": "grep -q 'of the shop' /run/secrets/key && cat /uploads/photo"},
                "deploy": {"update_config": {**START_FIRST, "monitor": "1s"}}},
        "worker": {"image": WORKER, "init": True, "restart": "always", "user": "1000:1000", "working_dir": "/www", "hostname": "worker", "read_only": True,
                   "shm_size": "16m", "ulimits": {"nofile": {"soft": 500, "hard": 600}, "nproc": 4000}, "cap_drop": ["NET_RAW"],
                   "tmpfs": ["/run:size=1m"], "expose": ["81-82"], "stop_grace_period": "3s", "sysctls": {"net.core.somaxconn": "77"},
                   "pull_policy": "${PULL:-missing}", "networks": {"default": {"aliases": ["queue"]}}}}}


def lookup(host):
    """A command that counts the addresses of a host. Docker itself answers for a name without a dot."""
    [network] = json.loads(sh("docker", "inspect", host.name))[0]["NetworkSettings"]["Networks"]
    return f"busybox nslookup -type=a {host.name}.{network} | grep -c ^Name"


class Shop:
    """It runs on the first host. ``calls``: the connections that its mail server and its webhook have got."""

    def __init__(self, fleet, push, calls):
        self.fleet, self.home, self.push, self.calls = fleet, fleet[1], push, calls

    def write(self, path, text, host=None):
        (host or self.home).sh("sh", "-c", f"mkdir -p $(dirname {FOLDER}/{path}); cat > {FOLDER}/{path}", text=text)

    def start(self, command, host=None):
        script = f"cd {FOLDER} && echo $$ > /run/{NAME}.pid && export DOCKER_CONFIG=/opt/registry-{NAME} && exec env {command}"
        return subprocess.Popen(["docker", "exec", (host or self.home).name, "sh", "-c", script], stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)

    def run(self, command, status=0, host=None):
        process = self.start(command, host)
        output = process.communicate(timeout=900)[0]
        print(output)
        assert process.returncode == status, output[-3000:]
        return output

    def sql(self, text, project=NAME, host=None):
        return (host or self.home).docker("exec", f"{project}-db-1", "psql", "-U", "postgres", "-Atc", text)

    def build_worker(self, command):
        self.home.sh("docker", "build", "-qt", f"{NAME}-next", "-", text=f'FROM {IMAGE}\nCMD ["sh", "-c", "{command}"]\n')
        self.push(f"{NAME}-next", WORKER)

    def state(self):
        """All that a trial must not change."""
        return (self.home.docker("ps", "-a", "--no-trunc", "-f", f"name=^{NAME}-", "--format", "{{.ID}} {{.State}}"), len(self.calls),
                self.home.docker("images", "-q", WORKER), self.home.docker("images", "-q", f"{NAME}-web"), self.sql("table orders"))

    def leftovers(self):
        script = ("docker ps -a; docker network ls; docker volume ls; docker images --format '{{.Repository}}'; ls /var/lib/docker/ringfleet/history/restores")
        return [line for each in self.fleet.hosts for line in each.sh("sh", "-c", script, check=False).splitlines() if "ringfleet-trial" in line]

    def problems(self):
        return [each["text"] for each in self.fleet[2].call("fleet.status")["problem_details"] if NAME in each["text"] and each["severity"] == "warning"]

    @contextmanager
    def under_load(self):
        with SteadyRequests((self.fleet[2].call("watcher.status")["address"], PORT, "/")) as requests:
            yield
        assert requests.failed == []

    def refuses(self, command, host=None):
        before = self.state()
        with self.under_load():
            output = self.run(command, 1, host)
        assert (self.state(), self.leftovers(), "Nothing was deployed" in output) == (before, [], True)
        return output


@pytest.fixture(scope="class")
def app(fleet, tmp_path_factory):
    for image in (postgres.ensure(), postgres.ensure(17), postgres.ensure(15, 18)):
        hosts.load(fleet[1].name, image)
    calls = []
    [address] = [each["Gateway"] for each in json.loads(sh("docker", "inspect", fleet[1].name))[0]["NetworkSettings"]["Networks"].values()]
    with socketserver.ThreadingTCPServer((address, 0), lambda *_request: calls.append(1)) as outside, \
            registry(fleet, fleet[1], tmp_path_factory.mktemp("registry"), NAME) as push:
        threading.Thread(target=outside.serve_forever, daemon=True).start()
        made = Shop(fleet, push, calls)
        made.files = {"compose.yaml": json.dumps(shop(outside.server_address)), "Dockerfile": f"FROM {IMAGE}\nCOPY index.html /www/\n", "index.html": "1",
                      "web.conf": "good", ".env": "KEY='the key of the shop'\n"}
        for path, text in made.files.items():
            made.write(path, text)
        made.build_worker("exec sleep 1001")
        try:
            assert "is new" in made.run("ringfleet compose up -d --try")
            fleet.wait_for_adoption(NAME)
            made.sql("insert into orders values (1), (1), (2)")
            made.home.run_in(f"{NAME}-web-1", "echo first > /uploads/photo")
            fleet.until(lambda: len(calls) == 4 and get(fleet[2].call("watcher.status")["address"], PORT, "/"), "its calls and its port")
            made.run(f"ringfleet backup {NAME}")
            yield made
        finally:
            outside.shutdown()
            fleet[1].sh("ringfleet", "destroy", STAGE, "--confirm", STAGE, check=False)
            remove(fleet, NAME)
            fleet.each(lambda host: host.sh("sh", "-c", f"rm -rf {FOLDER} {FOLDER}-next; docker rmi {WORKER} {NAME}-web {NAME}-next", check=False))


class TestTrials:
    def test_with_nothing_new_nothing_is_restored(self, app):
        output = app.run("ringfleet compose up -d --build --try")
        assert "has nothing new to try" in output and "copy" not in output and app.leftovers() == []

    @pytest.mark.parametrize("option", ["--try --yes", "--try --no-recreate", "--try=onyl", "--try --pul always"])
    def test_what_cannot_be_tried_is_refused(self, app, option):
        before = app.state()
        assert "Trying" not in app.run(f"DB=rflab-postgres:17 ringfleet compose up -d {option}", 2) and app.state() == before

    def test_a_skipped_major_version_changes_nothing(self, app):
        output = app.refuses("DB=rflab-postgres:17 ringfleet compose up -d --try")
        assert re.search(r"Trying .* with rflab-postgres:17 on a copy of \d+ (s|min) ago, on .*-h[23]", output)
        assert "db has crashed" in output and "incompatible" in output and "The present version passes on the same copy" in output

    def test_an_image_that_has_moved_its_data_folder_changes_nothing(self, app):
        output = app.refuses("DB=rflab-postgres:15-as-18 ringfleet compose up -d --try")
        assert "db leaves the data in /var/lib/postgresql/data aside, and begins with an empty database in /var/lib/postgresql/18/docker" in output

    def test_a_migration_that_fails_on_the_real_rows_is_one_problem_and_is_not_tried_again(self, app):
        command = "MIGRATION='alter table orders add unique (n)' ringfleet compose up -d --try"
        assert "is duplicated" in app.refuses(command)
        [problem] = app.fleet.until(app.problems, "the problem")
        assert "migrate has crashed" in problem and "duplicated" not in problem
        assert "has failed its trial at" in (output := app.refuses(command)) and "Trying" not in output
        app.sql("update orders set n = 3 where ctid = (select min(ctid) from orders)")
        before = app.state()
        assert re.search(r"migrate took \d+ s", app.run(f"{command}=only")) and app.state() == before
        app.fleet.until(lambda: not app.problems(), "its end")

    def test_a_bad_image_under_the_same_tag_moves_no_tag_and_is_one_problem_of_its_job(self, app):
        app.build_worker("echo cannot start; exit 3")
        assert "cannot start" in app.refuses(f"ringfleet once {NAME} -- ringfleet compose up -d --pull always --try worker")
        assert len(app.fleet.until(app.problems, "the problem")) == 1
        app.run(f"ringfleet jobs {NAME} --forget")

    def test_files_from_another_host_are_tried_before_they_are_sent(self, app):
        for path, text in {**app.files, "web.conf": "bad"}.items():
            app.write(path, text, app.fleet[3])
        assert "web has crashed with exit code 4" in app.refuses("RINGFLEET_OVERWRITE=1 ringfleet compose up -d --try", app.fleet[3])
        for words in ("--try up -d", "up -d --tyr", "restart --try"):
            assert app.start(f"RINGFLEET_OVERWRITE=1 ringfleet compose {words}", app.fleet[3]).wait() > 0
        assert app.home.sh("cat", f"{FOLDER}/web.conf") == "good"
        app.fleet[3].sh("rm", "-r", FOLDER)

    def test_a_killed_trial_leaves_nothing_behind(self, app):
        before, process = app.state(), app.start("MIGRATION='select pg_sleep(600)' ringfleet compose up -d --try")
        assert any("Running migrate" in line for line in iter(process.stdout.readline, ""))
        app.home.sh("sh", "-c", f"kill -9 $(cat /run/{NAME}.pid)")
        process.communicate()
        app.fleet.until(lambda: not app.leftovers(), "the end of the copy", 40)
        assert app.state() == before

    def test_a_good_update_is_deployed_with_the_tried_images(self, app):
        app.build_worker("exec sleep 1002")
        app.write("index.html", "2")
        with app.under_load():
            output = app.run("MIGRATION='alter table orders add if not exists note text' PULL=always ringfleet compose up -d --build --try")
        assert "passes on a copy" in output and app.leftovers() == []
        assert (app.home.run_in(f"{NAME}-web-1", "cat /www/index.html"), app.sql("select count(note) from orders")) == ("2", "0")
        assert "1002" in app.home.inspect(f"{NAME}-worker-1")["Config"]["Cmd"][-1]
        assert "has nothing new" in app.run("ringfleet compose up -d --pull always --try worker")

    def test_a_version_that_needs_the_internet_could_not_be_tried(self, app):
        compose = json.loads(app.files["compose.yaml"])
        compose["services"]["worker"]["command"] = ["sh", "-c", f"{lookup(app.fleet[2])} && exec sleep $VERSION"]
        app.write("compose.online.yaml", json.dumps(compose))
        command = "ringfleet compose -f compose.online.yaml up -d worker"
        app.run(f"VERSION=1003 {command}")
        assert "could not be tried: its present version fails on the copy too" in app.refuses(f"VERSION=1004 {command} --try")
        assert "deployed untried" in app.run(f"VERSION=1004 {command} --try=if-possible")
        app.run("ringfleet compose up -d")

    def test_a_staging_copy_has_other_files_a_way_in_and_an_end(self, app):
        app.run(f"ringfleet backup {NAME}")
        before, home, other = app.state(), app.home, app.fleet[2]
        home.sh("sh", "-c", f"cp -r {FOLDER} {FOLDER}-next; echo 3 > {FOLDER}-next/index.html")
        output = app.run(f"ringfleet restore {NAME} --as {STAGE} --from {FOLDER}-next --env worker:MODE='$tage' --open web:80 --for 2d")
        port = re.search(r"ssh -L 8080:127.0.0.1:(\d+)", output)[1]
        home.sh("systemctl", "restart", "ringfleet-watcher")
        fetch = f"import urllib.request as it; print(it.urlopen('http://127.0.0.1:{port}').read().decode())"
        assert app.fleet.until(lambda: home.sh("python3", "-c", fetch, check=False).strip(), "its port") == "3"
        assert re.search(f"{STAGE} +{home.name} +copy +of {NAME}; web at 127.0.0.1:{port}; until", other.sh("ringfleet", "ps", check=False))
        assert other.sh("ringfleet", "compose", "-p", STAGE, "exec", "-T", "worker", "sh", "-c", "echo $MODE") == "$tage\n"
        assert "ready to accept" in other.sh("ringfleet", "logs", STAGE)
        assert "may lead to its original" in app.run(f"ringfleet compose -p {STAGE} up -d", 2)
        assert [home.run_in(f"{each}-web-1", lookup(other)) for each in (NAME, STAGE)] == ["1\n", "0\n"]
        real, copy = (home.inspect(f"{each}-worker-1") for each in (NAME, STAGE))
        for part, keys in (("Config", "User WorkingDir Hostname Cmd ExposedPorts StopTimeout"), ("HostConfig", "ShmSize CapDrop Tmpfs Sysctls Init")):
            assert {key: copy[part][key] for key in keys.split()} == {key: real[part][key] for key in keys.split()}
        assert (copy["HostConfig"]["CpuShares"], copy["HostConfig"]["OomScoreAdj"]) == (128, 1000)
        assert (app.sql("table orders", STAGE), app.state()[1:]) == (before[-1], before[1:])
        other.sh("ringfleet", "destroy", STAGE, "--confirm", STAGE)
        assert (app.state(), app.leftovers()) == (before, [])

    def test_a_part_goes_back_and_the_rest_stays(self, app):
        before, web = app.sql("table orders"), app.home.inspect(f"{NAME}-web-1")["State"]["StartedAt"]
        point = re.search(r"Point (\w+)", app.run(f"ringfleet backup {NAME}"))[1]
        app.sql("delete from orders")
        app.home.run_in(f"{NAME}-web-1", "echo second > /uploads/photo")
        assert f"This stays as it is now, so the two may not match: volume {NAME}_uploads" in app.run(f"ringfleet restore {NAME} --to {point} --only db --yes")
        assert (app.sql("table orders"), app.home.run_in(f"{NAME}-web-1", "cat /uploads/photo")) == (before, "second\n")
        assert app.home.inspect(f"{NAME}-web-1")["State"]["StartedAt"] == web

    def test_the_module_tries_too(self, app):
        app.write("index.html", "4")
        assert "Trying" in app.run("ringfleet compose up -d --try=only --scale migrate=2")
        result = app.home.module("compose", project_dir=FOLDER, build=True, trial="only")
        assert (result["failed"], result["changed"], "passes on a copy" in result["output"]) == (False, False, True), result
        assert app.home.run_in(f"{NAME}-web-1", "cat /www/index.html") == "2"


def test_the_playbook_tries_files_and_refreshed_images_before_it_changes_any(fleet, tmp_path, name):
    host, site, image = fleet[2], Repository(tmp_path), f"{REGISTRY}/{name}:stable"
    site.write("site/compose.yaml", {"volumes": {"data": {}}, "services": {"web": {
        "image": image, "init": True, "volumes": ["data:/data", "./site.conf:/site.conf:ro"], "environment": {"KEY": "$KEY"},
        "command": ["sh", "-c", "echo $$KEY; grep good /site.conf && sleep 1d"],
        "labels": {"ringfleet.require": f"host={host.name}", "ringfleet.standby": "5m"}}}})
    site.write("site/site.conf", "good")
    site.projects[name] = {"src": "site", "trial": "required", "env": {"KEY": "a-secret-key"}, "registries": {REGISTRY: {"username": "ci", "password": TOKEN}}}

    def state():
        return host.inspect(f"{name}-web-1")["Id"], host.sh("cat", f"/srv/{name}/site.conf"), host.docker("images", "-q", image)

    with registry(fleet, host, tmp_path, name) as push:
        push(IMAGE, image)
        try:
            assert "is new" in site.deploy()
            before = state()
            site.write("site/site.conf", "bad")
            output = site.deploy(fails=True)
            assert ("web has crashed" in output, "a-secret-key" in output, state()) == (True, False, before), output[-3000:]
            site.write("site/site.conf", "good")
            host.sh("docker", "build", "-qt", f"{name}-next", "-", text=f"FROM {IMAGE}\nENTRYPOINT [\"false\"]\n")
            push(f"{name}-next", image)
            output = site.deploy("-e", "ringfleet_refresh=true", fails=True)
            assert ("web has crashed" in output, host.inspect(f"{name}-web-1")["Id"]) == (True, before[0]), output[-3000:]
            push(IMAGE, image)
            site.write("site/site.conf", "good again")
            output = site.deploy("-e", "ringfleet_refresh=true")
            assert ("Only the start of web was tried" in output, state()[1]) == (True, "good again"), output[-3000:]
        finally:
            remove(fleet, name)
            host.docker("rmi", image, f"{name}-next", check=False)
