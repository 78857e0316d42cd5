# SPDX-License-Identifier: Apache-2.0
"""Patterns through the API, the tool and the pages, on a secure node. `make patterns` runs all five projects."""

import io
import json
import re
import subprocess
import zipfile
from contextlib import closing
from pathlib import Path

import pytest

from harness.node import BINARIES, ROOT, clean_environment
from harness.portal.api import Portal
from harness.portal.pattern_projects import DOC, Project, Source, sale, secure_portal
from harness.portal.tenant_clients import Team, answered
from harness.portal.visitor import Visitor
from harness.waiting import PATIENCE, until

BUILT_IN = sorted(folder.name for folder in (ROOT / "Modules/Portal/Patterns").glob("*/") if (folder / "pattern.json").exists())
DECLARATION = {
    "title": "A nightly <b>export</b>", "summary": "Writes the day's changes.", "applications": [{"name": "{{name}}"}],
    "topics": [{"name": "{{name}}-changes", "partitions": 1, "schema": "schemas/change.avsc"}]}


@pytest.fixture(scope="module")
def portal(tmp_path_factory):
    with closing(secure_portal(tmp_path_factory.mktemp("certificates"))) as portal:
        yield portal


@pytest.fixture
def team(portal):
    return Team(portal, "shop")


def folder(files=None, **declared):
    return {"files": {
        "pattern.json": json.dumps(DECLARATION | declared), "pattern.md": "## When\n\n<script>x</script>",
        "README.md": "\ufeff# {{tenant}}.{{name}}\r\n", "schemas/change.avsc": '"long"'} | (files or {})}


def use(team, pattern, name, status=201, end=""):
    return answered(team.account.post(f"tenants/{team.name}/patterns/{pattern}{end}", {"name": name}), status)


def new(made):
    return [(step["kind"], step["name"].partition(".")[2]) for step in made["steps"] if step["isNew"]]


def owned(team):
    return team.get("topics", tenant=team.name)["items"] + team.get(f"tenants/{team.name}/applications")["items"]


def test_the_built_in_patterns_are_their_folders_and_pass_for_added_ones(portal, team):
    assert [one["name"] for one in team.get("patterns")["items"] if one["isBuiltIn"]] == BUILT_IN and len(BUILT_IN) == 5
    for name in BUILT_IN:
        files = {path.name: path.read_text() for path in (ROOT / "Modules/Portal/Patterns" / name).iterdir() if path.is_file()}
        assert team.get(f"patterns/{name}")["files"] == files, "Modules/Portal/CPatterns/patterns.c lists the files"
        assert re.findall("^## (.*)", files["pattern.md"], re.MULTILINE) == [
            "When to use it", "How it works", "What it guarantees", "What it does not"]
        assert all("==" in line for line in files["requirements.txt"].splitlines())
        answered(portal.administrator.call("PUT", "patterns/copy", {"files": files}))
        answered(portal.administrator.call("PUT", f"patterns/{name}", {"files": files}), 409)
    assert portal.administrator.call("DELETE", "patterns/copy").status_code == 204
    answered(portal.administrator.call("DELETE", "patterns/outbox"), 409)


@pytest.mark.long
def test_a_file_is_taken_in_once_although_its_program_is_killed(team, tmp_path):
    project, count = Project(team, "file-import", "invoices", tmp_path), 3_000
    rows = "".join(f"{number};Müller;3.2.2026;{number},50 €\r\n" for number in range(count))
    (project.folder / "export.csv").write_text(f"\ufeffInvoice ID;Customer;Issued on;Amount\r\n{rows}", encoding="utf-8")
    try:
        project.start("import_file.py", "export.csv")
        project.wait(lambda: project.read("-progress"))
    finally:
        project.kill()
    assert not project.run("import_file.py", "export.csv").stdout.endswith(" 0 rows taken in earlier\n")
    assert sorted(event["amount_cents"] for event in project.values("")) == [100 * number + 50 for number in range(count)]


@pytest.mark.long
def test_a_file_that_is_saved_again_or_corrected_adds_only_what_is_new(team: Team, tmp_path: Path) -> None:
    project = Project(team, "file-import", "invoices", tmp_path)
    for amounts, status, said in [
            (["1234.50", "8.075", "20.00"], 3, "2 events, 1 rejected, 0 rows"), (["1234.5", "8.0750", "20"], 3, "0 events"),
            (["1234.5", "8.07", "20"], 0, "1 events, 0 rejected, 2 rows")]:
        rows = "".join(f"{number},Ann,2026-02-03,{amount}\n" for number, amount in enumerate(amounts))
        (project.folder / "export.csv").write_text(f"Invoices, February\nInvoice ID,Customer,Issued on,Amount\n{rows}")
        assert said in project.run("import_file.py", "export.csv", status=status).stdout
    assert sorted(event["amount_cents"] for event in project.values("")) == [807, 2_000, 123_450]
    assert len(project.read("-rejected")) == 1


def test_a_project_from_another_teams_masked_product_runs_from_its_download(portal: Portal, team: Team, tmp_path: Path) -> None:
    source = Source(Team(portal, "tills"), "sales")
    source.write(sale(1), sale(2))
    project = Project(team, "retries", "work", tmp_path, {"source": source.publish(portal, "takings")}, masked=True)
    assert project.name not in [one["name"] for one in team.get("topics", tenant=team.name)["items"]]
    assert not {"sample.py", "payment.avsc", "source.avsc"} & {file.name for file in project.folder.iterdir()}
    assert team.get(f"topics/{project.name}-done")["maskedFields"] == []
    source.approve(project)
    for copy in ("-done", "-retry-1", "-dead-letters"):
        assert team.get(f"topics/{project.name}{copy}")["maskedFields"] == ["card"]
    archive = zipfile.ZipFile(io.BytesIO(team.account.get(f"tenants/{team.name}/projects/work/archive").content))
    assert json.loads(archive.read(f"{project.name}/source.avsc"))["doc"] == DOC
    try:
        project.start("worker.py")
        project.wait(lambda: len(project.read("-done")) >= 2)
    finally:
        project.kill()
    assert sorted(project.values("-done"), key=str) == [sale(1, card=None), sale(2, card=None)]


@pytest.mark.parametrize("form, schema, payload", [
    ("JSON", "{}", b'{"till_id": 7, "at": "1970-01-01T00:00:01Z"}'),
    ("PROTOBUF", """syntax = "proto3"; package tills; import "google/protobuf/timestamp.proto"; message Other {}
        message Outer { message Sale { int32 till_id = 1; google.protobuf.Timestamp at = 2; } }""", b"\4\2\0\x08\7\x12\2\x08\1")],
    ids=["JSON", "PROTOBUF"])
@pytest.mark.long
def test_retries_start_from_a_topic_in_any_format(team: Team, tmp_path: Path, form: str, schema: str, payload: bytes) -> None:
    topic = team.topic("sales")
    tag = answered(team.account.post(f"topics/{topic}/schemas/value/versions", {"schema": schema, "format": form}), 201)["id"].to_bytes(5)
    assert not team.application("till").write(topic, [{"value": tag + payload}, {"value": tag + payload[:-1]}])
    project = Project(team, "retries", "work", tmp_path, {"source": topic})
    (project.folder / "handler.py").write_text(
        "class Hopeless(Exception): pass\ndef handle(record): assert record == {'till_id': 7, 'at': '1970-01-01T00:00:01Z'}\n")
    try:
        project.start("worker.py")
        project.wait(lambda: project.read("-done") and project.read("-dead-letters"))
    finally:
        project.kill()
    assert [one.value() for one in project.read("-done")] == [tag + payload]


def test_a_projects_grant_waits_until_its_copies_are_protected(portal: Portal, team: Team, tmp_path: Path) -> None:
    source = Source(Team(portal, "tills"), "sales")
    project = Project(team, "retries", "work", tmp_path, {"source": source.name})
    policy = {"topics": f"{team.name}.*", "rules": {"myelin.copy.of": "derived:other"}}
    assert portal.administrator.call("PUT", f"policies/{team.name}", policy).ok

    def may_read() -> bool:
        rules = json.loads(portal.node.myelin("acl", "list", "--output", "json").stdout)["rules"]
        return any((rule["principal"], rule["resourceName"]) == (f"User:{project.key['name']}", source.name)
                   for rule in rules if rule["operation"].startswith("read"))

    assert "cannot inherit the protection" in source.team.account.post(f"requests/{project.requests[0]}/approve").text
    team.account.post(f"tenants/{team.name}/access-rules/repair")
    assert not may_read()
    assert portal.administrator.call("DELETE", f"policies/{team.name}").ok
    until(may_read)
    assert team.get(f"topics/{project.name}-done")["maskedFields"] == ["card"]


def test_a_topic_that_a_project_could_not_work_with_is_refused(team: Team) -> None:
    def refusal(pattern: str, **sources: str) -> str:
        answer = team.account.post(f"tenants/{team.name}/patterns/{pattern}", {"name": "work", "from": sources})
        return str(answered(answer, 422)["detail"])

    sales, wide, plain = Source(team, "sales").name, Source(team, "wide", partitions=2).name, team.topic("plain")
    before = owned(team)
    assert "has none" in refusal("iceberg-table", source=plain)
    answered(team.account.post(f"topics/{plain}/schemas/value/versions", {"schema": "{}", "format": "JSON"}), 201)
    assert "has one in json" in refusal("iceberg-table", source=plain)
    assert "as many partitions" in refusal("stream-table-join", stream=sales, table=wide)
    answered(team.account.post(f"topics/{sales}/schemas/key/versions", {"schema": '"long"'}), 201)
    assert "keys as plain text" in refusal("outbox", target=sales)
    assert [one["name"] for one in owned(team)] == [one["name"] for one in before]


def test_a_plan_changes_nothing_and_a_second_use_makes_only_what_is_missing(team):
    everything = [
        ("topic", "sales"), ("schema", "sales-value"), ("application", "sales"), ("key", "sales")]
    assert new(use(team, "iceberg-table", "sales", 200, "/check")) == everything
    assert owned(team) == []
    made = use(team, "iceberg-table", f"{team.name}.sales")
    assert (new(made), len(made["keys"])) == (everything, 1)
    again = use(team, "iceberg-table", "sales")
    assert (new(again), again["keys"], again["archive"]) == ([], [], made["archive"])
    assert team.account.call("DELETE", f"topics/{made['name']}").status_code == 204
    assert new(use(team, "iceberg-table", "sales")) == everything[:2]
    assert team.get(f"topics/{made['name']}/schemas/value")["validation"] == "payload"
    assert "project" in use(team, "retries", "sales", 409)["detail"]

    assert [one["pattern"] for one in team.get(f"tenants/{team.name}/projects")["items"]] == ["iceberg-table"]
    assert team.account.call("DELETE", f"applications/{made['name']}").status_code == 204
    assert team.get(f"tenants/{team.name}/projects")["items"] == []
    assert team.account.session.get(made["archive"]).status_code == 404


def test_a_refused_project_leaves_nothing_behind(portal, team):
    taken = team.topic("pay-done")
    assert taken in use(team, "retries", "pay", 409)["detail"]
    assert use(team, "retries", "My Payments", 422)["validValue"] == "my-payments"
    assert "30 characters" in use(team, "retries", 31 * "x", 422)["detail"]
    # Each topic would fit into this quota, but not all six.
    assert portal.administrator.call("PUT", f"tenants/{team.name}/quota", {"partitions": 8}).ok
    until(lambda: team.account.post(f"tenants/{team.name}/patterns/retries/check", {"name": "other"}).status_code == 422)
    assert "partitions" in use(team, "retries", "other", 422)["detail"]
    assert [one["name"] for one in owned(team)] == [taken]


def test_a_project_takes_the_values_that_policies_demand(portal, team):
    def demand(rules):
        assert portal.administrator.call("PUT", f"policies/{team.name}", {"topics": f"{team.name}.*", "rules": rules}).ok

    demand({"partitions": "1..2", "retention.ms": "..1d"})
    made = use(team, "iceberg-table", "sales")
    assert sorted(change.split()[0] for change in made["steps"][0]["changes"]) == ["partitions", "retention.ms"]
    assert team.get(f"topics/{made['name']}")["live"]["partitions"] == 2
    demand({"cleanup.policy": "delete"})
    assert "cleanup.policy" in use(team, "outbox", "events", 422)["detail"]


@pytest.mark.parametrize("body, cause", [
    (folder({"schemas/change.avsc": '"longer"'}), "schemas/change.avsc: "),
    (folder(topics=[{"name": "{{name}}", "settings": {"retention": "1"}}]), "topic {{name}}: "),
    (folder({"../run.py": ""}), "is not a relative path"),
    (folder({"big.txt": 41_000 * "x"}), "at most 40960")], ids=range(4))
def test_a_faulty_pattern_is_refused_with_its_cause(portal, body, cause):
    assert cause in answered(portal.administrator.call("PUT", "patterns/faulty", body), 422)["detail"]
    answered(portal.administrator.get("patterns/faulty"), 404)


@pytest.mark.long
def test_the_tool_adds_uses_replaces_and_removes_a_pattern(portal, team, tmp_path):
    def myelin(account, *words):
        variables = {"MYELIN_PORTAL": portal.address, "MYELIN_TOKEN": account.session.headers["authorization"].split()[1]}
        return subprocess.run(
            [BINARIES / "myelin", "pattern", *words], env=clean_environment(variables), cwd=tmp_path, check=True,
            text=True, stdout=subprocess.PIPE, timeout=PATIENCE).stdout

    def unpacked(name):
        archive = zipfile.ZipFile(tmp_path / name)
        return {path.removeprefix(f"{project}/"): archive.read(path).decode() for path in archive.namelist()}

    admin, project = portal.administrator, f"{team.name}.nightly"
    answered(admin.call("PUT", "patterns/export", folder()))
    assert "A nightly <b>export</b>" in myelin(team.account, "list") and "## When" in myelin(team.account, "show", "export")
    assert "would be created" in myelin(team.account, "use", "export", project, "--dry-run")
    source = Source(Team(portal, "tills"), "sales").name
    assert "to read masked" in myelin(team.account, "use", "retries", project, "--from", source, "--purpose", "x", "--dry-run")
    (key,) = json.loads(myelin(team.account, "use", "export", project, "--output", "json"))["keys"]
    files = unpacked(f"{project}.zip")
    assert sorted(files) == ["README.md", "client.json", "myelin-ca.pem", "pattern.md", "schemas/change.avsc"]
    assert files["README.md"] == f"# {project}\n"
    client = json.loads(files["client.json"])
    assert client["kafka"] | client["timeouts"] | client["producer"] | {"sasl.password": key["clientConfig"]["sasl.password"]} == key["clientConfig"]

    myelin(admin, "show", "export", "--save", "ours")
    (tmp_path / "ours" / "run.sh").write_text("#!/bin/sh\necho {{name}}\n")
    (tmp_path / "ours" / ".env").write_text("hidden")
    myelin(admin, "add", "export", "ours")
    myelin(team.account, "download", project, "--file", "again.zip")
    assert unpacked("again.zip") == files | {"run.sh": "#!/bin/sh\necho nightly\n"}
    assert project in myelin(team.account, "projects", team.name)

    # A later pattern of the same name has nothing to do with what was made from this one.
    myelin(admin, "remove", "export", "--yes")
    myelin(admin, "add", "export", "ours")
    assert team.get(f"tenants/{team.name}/projects")["items"] == [] and len(owned(team)) == 2
    use(team, "export", "nightly", 409)


@pytest.mark.long
def test_the_pages_lead_from_a_pattern_to_its_key_and_download(portal, team):
    with closing(Visitor()) as browser:
        browser.sign_in(portal.administrator)
        browser.visit("patterns/new")
        browser.fill("#name", "by-form")
        listing = browser.run("document.querySelector('#files').value")
        browser.fill("#files", listing.replace('"summary"', '"sumary"'))
        browser.click("=Save pattern")
        assert "/sumary: This is not one of" in browser.text()
        browser.examine("patterns-add")
        browser.fill("#files", listing.replace("## How it works", "<b>bold</b>"))
        browser.click("=Save pattern")
        assert "<b>bold</b>" in browser.text()

        browser.sign_in(team.account)
        browser.visit("patterns")
        browser.examine("patterns-list")
        browser.click("=Retries, dead letters and replay")
        browser.click("=Use this pattern")
        browser.fill("#name", "Charges")
        browser.click("=Show the plan")
        assert "small letters" in browser.text()
        browser.examine("patterns-form")
        browser.fill("#name", "charges")
        browser.click("=Show the plan")
        assert f"{team.name}.charges-dead-letters" in browser.text() and owned(team) == []
        browser.examine("patterns-plan")
        browser.click("=Create it and show the key")
        assert f"The key of {team.name}.charges" in browser.text()
        browser.examine("patterns-result")
        link = browser.run("document.querySelector('main > .head .button').href")
        assert zipfile.ZipFile(io.BytesIO(team.account.session.get(link).content)).testzip() is None
        browser.visit("patterns/retries")
        assert f"{team.name}.charges" in browser.text()
        browser.examine("patterns-pattern")
        browser.visit("patterns/retries/files?file=worker.py")
        assert 'SOURCE = "TEAM.NAME"' in browser.text()
        browser.examine("patterns-files")

        source = Source(Team(portal, "tills"), "sales")
        browser.visit("patterns/iceberg-table/use")
        browser.fill("#name", "lake")
        browser.fill("[name='from.source']", source.name)
        browser.click("=Show the plan")
        browser.fill("#purpose", "Reports")
        browser.examine("patterns-source")
        browser.click("=Show the plan")
        assert f"to read masked; team {source.team.name} decides" in browser.text()
        browser.examine("patterns-source-plan")
        browser.click("=Create it and show the key")
        assert f"{team.name}.lake waits for access" in browser.text() and "sample.py" not in browser.text()
        browser.examine("patterns-source-result")
