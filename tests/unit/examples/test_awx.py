# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The project in examples/awx: AWX accepts every file, the files match the playbooks, and the playbooks accept the variables that AWX passes."""

from __future__ import annotations

import itertools
import json
import pathlib
import re

import jinja2
import pytest
import yaml
from ansible_builder._target_scripts import introspect
from ansible_builder.user_definition import UserDefinition
from awx import survey

from ansible_collections.ringfleet.core.plugins.plugin_utils.variables import problems

ROOT = pathlib.Path(__file__).resolve().parents[3]
PROJECT = ROOT / "examples" / "awx"
PLAYBOOKS = sorted(path.stem for path in (ROOT / "playbooks").glob("*.yml"))
SURVEYS = sorted(path.stem for path in (PROJECT / "surveys").iterdir())
CREDENTIALS = sorted(path.stem for path in (PROJECT / "credentials").iterdir())
# The expression by which AWX recognises playbooks. It does not match ansible.builtin.import_playbook.
LISTED = re.compile(r"^\s*?-?\s*?(?:hosts|include|import_playbook):\s*?.*?$", re.MULTILINE)
FLEET = {"ringfleet_secret": "unit-test-secret-0123456789-abcdefghij", "ringfleet_cassandra_archive": "/none", "ringfleet_cassandra_checksum": "sha256:0"}
QUESTION = {"question_name": "How many?", "type": "integer", "variable": "n", "required": True, "min": 1, "max": 9, "default": 3}
CHOICE = {"question_name": "Really?", "type": "multiplechoice", "variable": "b", "required": True, "choices": ["false", "true"], "default": "false"}


def read(*parts: str) -> dict | list:
    """The content of a file of the project."""
    path = PROJECT.joinpath(*parts)
    return json.loads(path.read_text(encoding="utf-8")) if path.suffix == ".json" else yaml.safe_load(path.read_text(encoding="utf-8"))


def wrappers() -> dict[str, str]:
    """{playbook of the project: playbook that it imports}."""
    found = {path.stem: yaml.safe_load(path.read_text(encoding="utf-8")) for path in PROJECT.glob("*.yml")}
    return {name: plays[0]["import_playbook"] for name, plays in found.items() if isinstance(plays, list)}


def variables(playbook: str) -> dict[str, dict]:
    """All variables of a playbook, from the specification that the role fleet uses to check them."""
    found = yaml.safe_load((ROOT / "roles" / "fleet" / "vars" / "main.yml").read_text(encoding="utf-8"))
    return {**found["fleet_variables"], **found["fleet_playbook_variables"].get(playbook, {})}


def every_answer(asked: dict) -> list[dict]:
    """All combinations of answers to multiple-choice questions, with one fixed answer to every other question."""
    one = {"text": "h1, h2", "integer": 600}
    values = [survey.choices(question) or [one[question["type"]]] for question in asked["spec"]]
    return [dict(zip((question["variable"] for question in asked["spec"]), each, strict=True)) for each in itertools.product(*values)]


def test_each_playbook_has_a_wrapper_with_the_same_name() -> None:
    assert wrappers() == {name: f"ringfleet.core.{name}" for name in PLAYBOOKS}


@pytest.mark.parametrize("name", PLAYBOOKS)
def test_awx_recognises_each_wrapper_as_a_playbook(name: str) -> None:
    assert LISTED.search((PROJECT / f"{name}.yml").read_text(encoding="utf-8"))


@pytest.mark.parametrize("name", sorted(path.name for path in PROJECT.glob("*.yml")))
def test_awx_recognises_no_other_file_as_a_playbook(name: str) -> None:
    assert bool(LISTED.search((PROJECT / name).read_text(encoding="utf-8"))) == (pathlib.Path(name).stem in PLAYBOOKS)


@pytest.mark.parametrize("name", PLAYBOOKS)
def test_a_wrapper_mentions_its_survey_if_there_is_one(name: str) -> None:
    named = re.findall(r"surveys/(\w+)\.json", (PROJECT / f"{name}.yml").read_text(encoding="utf-8"))
    assert named == ([name] if name in SURVEYS else [])


@pytest.mark.parametrize("name", SURVEYS)
def test_each_survey_is_valid(name: str) -> None:
    assert survey.problems(read("surveys", f"{name}.json")) == []


@pytest.mark.parametrize("name", SURVEYS)
def test_each_question_has_all_keys_and_a_description(name: str) -> None:
    for question in read("surveys", f"{name}.json")["spec"]:
        assert set(question) == survey.KEYS
        assert question["question_description"]


@pytest.mark.parametrize("name", SURVEYS)
def test_the_questions_match_the_variables_of_the_playbook(name: str) -> None:
    known = variables(name)
    for question in read("surveys", f"{name}.json")["spec"]:
        kind = known[question["variable"]].get("type", "str")
        assert question["type"] == {"int": "integer", "bool": "multiplechoice"}.get(kind, "text")
        assert kind != "bool" or question["choices"] == ["false", "true"]


@pytest.mark.parametrize("name", SURVEYS)
def test_the_playbook_accepts_every_answer(name: str) -> None:
    asked, known = read("surveys", f"{name}.json"), variables(name)
    for answers in every_answer(asked):
        given = {key: value.split(",") if known[key]["type"] == "list" else value for key, value in survey.launch(asked, answers).items()}
        assert problems({**FLEET, **given}, known) == []


def test_an_unanswered_question_uses_its_default_or_is_refused_if_required() -> None:
    asked = read("surveys", "exit.json")
    with pytest.raises(ValueError, match="^ringfleet_target has no value$"):
        survey.launch(asked, {})
    given = survey.launch(asked, {"ringfleet_target": "h1"})
    assert given.pop("ringfleet_drain_deadline") == 3600
    assert set(given.pop(name) for name in list(given) if name != "ringfleet_target") == {"false"}


@pytest.mark.parametrize(("given", "path"), [({}, "ringfleet-report.html"), ({"ringfleet_report": ""}, "ringfleet-report.html"),
                                             ({"ringfleet_report": "/x"}, "/x")])
def test_an_empty_answer_counts_as_no_answer(given: dict, path: str) -> None:
    (saved,) = [task for play in yaml.safe_load((ROOT / "playbooks" / "report.yml").read_text(encoding="utf-8")) for task in play["tasks"]
                if "ansible.builtin.copy" in task]
    assert jinja2.Environment().from_string(saved["ansible.builtin.copy"]["dest"]).render(given) == path


@pytest.mark.parametrize(("change", "message"), [
    ({"type": "boolean"}, "boolean is no type of a question"),
    ({"default": "3"}, "its default is no integer"),
    ({"default": True}, "its default is no integer"),
    ({"default": 10}, "is too large"),
    ({"min": "1"}, "min is no whole number"),
    ({"required": "true"}, "required is missing or no bool"),
    ({"variable": None}, "variable is missing or no str"),
    ({"help": "x"}, "help is no key of a question"),
])
def test_an_invalid_question_is_reported(change: dict, message: str) -> None:
    assert survey.problems({"name": "", "description": "", "spec": [QUESTION]}) == []
    assert message in "; ".join(survey.problems({"name": "", "description": "", "spec": [{**QUESTION, **change}]}))


@pytest.mark.parametrize(("change", "message"), [
    ({"choices": []}, "nothing can be chosen"),
    ({"choices": [False, True]}, "False is no text"),
    ({"default": "no"}, "its default 'no' cannot be chosen"),
    ({"default": "false\ntrue"}, "it has two defaults"),
])
def test_an_invalid_choice_is_reported(change: dict, message: str) -> None:
    assert survey.problems({"name": "", "description": "", "spec": [CHOICE, {**CHOICE, "variable": "c", "choices": "false\n\ntrue\n"}]}) == []
    assert message in "; ".join(survey.problems({"name": "", "description": "", "spec": [{**CHOICE, **change}]}))


@pytest.mark.parametrize(("wrong", "message"), [
    ({"description": "", "spec": [QUESTION]}, "name is no str"),
    ({"name": "", "description": "", "spec": []}, "spec has no question"),
    ({"name": "", "description": "", "spec": [QUESTION, QUESTION]}, "n is asked twice"),
])
def test_an_invalid_survey_is_reported(wrong: dict, message: str) -> None:
    assert message in survey.problems(wrong)


@pytest.mark.parametrize(("answers", "message"), [({"n": "4"}, "n is no integer"), ({"n": 0}, "n is too small"), ({"b": True}, "cannot be chosen"),
                                                  ({"c": 1}, "not allowed on launch: c")])
def test_an_invalid_answer_is_refused(answers: dict, message: str) -> None:
    asked = {"name": "", "description": "", "spec": [QUESTION, CHOICE]}
    assert survey.launch(asked, {"n": 4, "b": "true"}) == {"n": 4, "b": "true"}
    with pytest.raises(ValueError, match=message):
        survey.launch(asked, answers)


@pytest.mark.parametrize("name", CREDENTIALS)
def test_each_credential_type_is_valid_and_hides_its_secrets(name: str) -> None:
    made = read("credentials", f"{name}.json")
    fields = {field["id"]: field for field in made["inputs"]["fields"]}
    assert (set(made), made["kind"]) == ({"name", "description", "kind", "inputs", "injectors"}, "cloud")
    assert set(made["inputs"]["required"]) == set(fields)
    assert set(re.findall(r"{{ (\w+) }}", json.dumps(made["injectors"]))) == set(fields)
    assert all(field["type"] == "string" and field["label"] for field in fields.values())
    assert all(field.get("secret") for key, field in fields.items() if key in ("secret", "password"))


def test_credentials_set_variables_that_the_playbooks_and_the_inventory_plugin_read() -> None:
    fleet, reader = read("credentials", "fleet.json")["injectors"], read("credentials", "reader.json")["injectors"]
    assert set(fleet["extra_vars"]) <= set(variables("join"))
    plugin = (ROOT / "plugins" / "inventory" / "ring.py").read_text(encoding="utf-8")
    assert all(f"- name: {name}\n" in plugin for name in reader["env"])


def test_the_inventory_source_uses_the_plugin_and_sets_known_variables() -> None:
    given = read("fleet.ring.yml")
    assert given["plugin"] == "ringfleet.core.ring"
    assert set(given["compose"]) <= set(variables("join"))


def test_ansible_builder_accepts_the_execution_environment() -> None:
    definition = UserDefinition(str(PROJECT / "execution-environment.yml"))
    definition.validate()
    assert (definition.version, (PROJECT / definition.raw["dependencies"]["galaxy"]).is_file()) == (3, True)
    (archive,) = definition.raw["additional_build_files"]
    assert read("collections", "requirements.yml")["collections"] == [{"name": archive["src"], "type": "file"}]
    assert archive["src"].rpartition("/")[0] == archive["dest"]


def test_the_collection_declares_the_packages_for_an_execution_environment() -> None:
    python, system = introspect.process_collection(str(ROOT))
    needed = {re.split(r"[<>=]", line)[0] for line in python if not line.startswith("#")}
    assert needed == {"cassandra-driver", "cryptography"}
    assert {line.split()[0] for line in system} == {"openssh-clients", "openssh-client"}


def test_the_declared_packages_match_the_tested_versions() -> None:
    pinned = (ROOT / "tests" / "requirements.txt").read_text(encoding="utf-8")
    for line in introspect.process_collection(str(ROOT))[0]:
        name, least = line.split(">=")
        found = re.search(rf"^{name}==([\d.]+)$", pinned, re.MULTILINE)
        assert [int(each) for each in found[1].split(".")][:2] >= [int(each) for each in least.split(".")]
    core = read("execution-environment.yml")["dependencies"]["ansible_core"]["package_pip"]
    assert re.search(r"^ansible-core==([\d.]+)\.\d+$", pinned, re.MULTILINE)[1] in core
