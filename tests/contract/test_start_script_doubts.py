# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The manual's commands for restic alone, with the real restic, after a start with new data."""

from __future__ import annotations

import contextlib
import os
import re
import subprocess
from pathlib import Path

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.cluster.spec_store import Spec
from ansible_collections.ringfleet.core.plugins.module_utils.data.history import points
from ansible_collections.ringfleet.core.plugins.module_utils.data.history.restic import (
    Location,
    Restic,
)
from ansible_collections.ringfleet.core.plugins.module_utils.data.history.start_script import (
    start_script,
)
from gates.part import ROOT
from lab import restic as lab_restic

pytestmark = pytest.mark.lab
# An application without containers, so that the script asks Docker only for its version.
SPEC = Spec({"containers": [], "host_paths": {}, "external_networks": [], "networks": [],
             "volumes": [], "paths": [], "data": []}, "", {}, {})


def store(folder: Path, *stored: tuple[str, points.Point]) -> None:
    """:param stored: the fleet of each point, and the point."""
    restic = Restic(str(lab_restic.program().parent), has_scope=False)
    where = Location(f"{folder}/repository", "example", f"{folder}/scratch")
    restic.init(where)
    (folder / "point/application").mkdir(parents=True)
    for fleet, point in stored:
        (folder / "point/application/start.sh").write_text(start_script(SPEC, (), (), point))
        restic.backup(where, lambda: contextlib.nullcontext(f"{folder}/point"), ["application"],
                      {"fleet": fleet, **points.tags_of(point)}, point.taken_at)


def shell(script: str, folder: Path) -> subprocess.CompletedProcess[str]:
    for name, text in (("docker", ""), ("sleep", ""), ("id", "echo 0")):
        (folder / name).write_text(f"#!/bin/sh\n{text}\n")
        (folder / name).chmod(0o755)
    variables = {"RESTIC_REPOSITORY": f"{folder}/repository", "RESTIC_PASSWORD": "example",
                 "RESTIC_CACHE_DIR": f"{folder}/cache", "FLEET": "production",
                 "PATH": f"{folder}:{lab_restic.program().parent}:{os.environ['PATH']}"}
    return subprocess.run(["sh", "-ec", script.replace("/root/", f"{folder}/")], env=variables,
                          capture_output=True, text=True, check=False)


def test_new_data_starts_only_if_a_person_accepts_it(tmp_path: Path) -> None:
    store(tmp_path, *(
        (fleet, points.Point(ident, "shop", taken_at=at, branch=branch, origin=points.FRESH))
        for fleet, ident, at, branch in (
            ("staging", "foreign", 9000, "1"), ("production", "older", 1000, "2"),
            ("production", "real", 2000, "2"), ("production", "empty", 3000, "2+"))))
    manual = (ROOT / "docs/recover.md").read_text()
    ((fetch, start),) = re.findall(r"^(restic restore .*)\n(.*)$", manual, re.MULTILINE)
    done = shell(f"{fetch}; {start}", tmp_path)
    assert (done.returncode, ",id=real added" in done.stderr) == (1, True), done.stderr
    assert "Nothing was changed" in done.stderr
    assert "cannot be listed" in shell(f"RESTIC_PASSWORD=wrong {start}", tmp_path).stderr
    assert "The only option" in shell(f"{start} --accept", tmp_path).stderr
    assert shell(f"{start} --accept-data", tmp_path).stdout == "The application is back.\n"

    fetch = fetch.replace("with=data", "with=data,id=real")
    done = shell(f"rm -r /root/shop; {fetch}; {start}", tmp_path)
    assert done.stdout.endswith("The application is back.\n"), done.stderr
