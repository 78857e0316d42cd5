# SPDX-License-Identifier: Apache-2.0
"""What the portal gives a Connect worker, and that no secret comes back (docs/reference/connectors.md)."""

import json
from contextlib import closing
from pathlib import Path

from confluent_kafka import Consumer, TopicPartition

from connectors.teams import LOGIN, Team
from harness.portal.api import Pages, Portal
from harness.portal.api_world import logs_in, problem, tenant_of
from harness.portal.fake_connect import SOURCE, sink
from harness.support_bundle import PATIENT, unpack
from harness.waiting import PATIENCE, until

PORTAL_SETTINGS = {"myelin.audit.enable": "true"}


def test_a_source_keeps_its_key_and_its_secret_until_it_is_deleted(team: Team) -> None:
    shown = team.put("crm", SOURCE)["config"]
    running, key = team.worker.connectors["crm"], team.key("crm")
    assert logs_in(key) and running.config["value.converter"].endswith("AvroConverter")
    problem(team.admin.post(f"applications/{team.name}.crm/keys"), 409)

    team.put("crm", shown | {"tasks.max": "2"})
    assert running.config["database.password"] == SOURCE["database.password"] and team.key("crm") == key
    assert problem(team.call("PUT", "crm", {"config": shown | {"database.port": "1"}}), 422)["field"] == "database.password"
    assert "database.password" not in team.worker.validated[-1] and "database.port" not in running.config

    assert team.admin.call("DELETE", f"applications/{team.name}.crm/key").ok
    team.put("crm", shown)
    assert team.key("crm") != key and logs_in(key := team.key("crm"))

    running.offsets = [{"partition": {"server": "crm"}, "offset": {"lsn": 17}}]
    assert team.call("GET", "crm/offsets").json()["offsets"][0]["offset"] == {"lsn": "17"}
    team.worker.is_exactly_once = True
    assert "exactly.once.source.support" in problem(team.call("DELETE", "crm/offsets?accept=unread-changes"), 409)["detail"]
    assert running.state == "RUNNING" and running.offsets
    team.worker.is_exactly_once = False
    assert team.call("POST", "crm/pause").ok and team.call("DELETE", "crm/offsets?accept=unread-changes").ok
    assert (running.state, running.offsets) == ("PAUSED", [])

    team.worker.down = True
    assert "unreachable" in problem(team.call("DELETE", "crm"), 503)["detail"]
    assert team.call("DELETE", "crm?force=true").status_code == 204
    until(lambda: not logs_in(key))


def test_refused_settings_reach_neither_the_worker_nor_the_rows(team: Team) -> None:
    for name, value in {
        "producer.override.client.id": "refused", "database.user": "${file:refused:user}", "connector.class": "FileStreamSink",
        "errors.max.retries": "-1",
    }.items():
        assert problem(team.call("PUT", "crm", {"config": SOURCE | {name: value}}), 422)["field"] == name
    assert "refused" not in json.dumps(team.worker.validated) and not team.worker.connectors
    team.worker.add("direct", SOURCE)
    assert problem(team.call("PUT", "direct", {"config": SOURCE}), 422)["field"] == "name"
    assert team.admin.get(f"tenants/{team.name}/applications").json()["items"] == []


def test_a_sink_waits_for_its_masked_grant_and_its_dead_letters_inherit_the_masks(portal: Portal, team: Team) -> None:
    owner = portal.account()
    topic = owner.post(f"tenants/{tenant_of(owner)}/topics", {"name": "people", "partitions": 1, "maskedFields": ["email"]}).json()["name"]
    portal.node.kcat("-P", "-t", topic, input='{"city": "Oslo", "email": "ann@example.com"}\n')
    made = team.put("out", sink(topic))
    assert (made["state"], made["format"], team.worker.connectors["out"].state) == ("WAITING", "json", "STOPPED")
    problem(team.call("POST", "out/resume"), 409)

    [request] = owner.get("requests").json()["items"]
    assert owner.post(f"requests/{request['id']}/approve").ok
    until(lambda: team.worker.connectors["out"].state == "RUNNING")
    assert team.admin.get(f"topics/{made['deadLetterTopic']}").json()["maskedFields"] == ["email"]
    with closing(Consumer(team.key("out") | {"enable.auto.commit": False})) as consumer:
        consumer.assign([TopicPartition(topic, 0, 0)])
        value = consumer.poll(PATIENCE).value()
    assert b"Oslo" in value and b"ann@" not in value


def test_no_secret_is_in_a_page_answer_export_log_audit_record_or_support_bundle(portal: Portal, team: Team, tmp_path: Path) -> None:
    topic = team.admin.post(f"tenants/{team.name}/topics", {"name": "orders", "partitions": 1}).json()["name"]
    tenant, texts, secrets = f"tenants/{team.name}", {}, ["s3cret"]
    pages = Pages(portal.address, team.admin)
    for name, config, secret in ("crm", SOURCE, SOURCE["database.password"]), ("out", sink(topic), "mongo-s3cret-4711"):
        texts[f"put {name}"] = json.dumps(team.put(name, config))
        secrets.append(team.key(name)["sasl.password"])
        quote = f"{secret} and {secrets[-1]} are wrong in {team.worker.connectors[name].config}"
        team.worker.errors = {"tasks.max": f"{secret} is wrong"}
        quoting = [team.call("POST", f"{name}/check", {"config": config}), team.call("PUT", name, {"config": config})]
        team.worker.errors = {}
        team.worker.refusal = 400, quote
        quoting += [team.call("PUT", name, {"config": config}), team.call("POST", f"{name}/restart")]
        team.worker.refusal = None
        team.worker.connectors[name].offsets = [{"partition": {"server": quote}, "offset": None}]
        quoting.append(team.call("GET", f"{name}/offsets"))
        assert all("[hidden]" in answer.text for answer in quoting), [answer.text for answer in quoting]
        texts[f"quotes of {name}"] = "".join(answer.text for answer in quoting)
        team.worker.fail(name, f"org.apache.kafka.connect.errors.ConnectException: {quote}")
        assert team.call("POST", f"{name}/restart").ok
    until(lambda: [each["state"] for each in team.admin.get(f"{tenant}/connectors").json()["items"]] == ["FAILED"] * 2)

    for path in f"{tenant}/connect", f"{tenant}/connectors", f"applications/{team.name}.crm/settings", f"topics/{topic}/lineage", "notices":
        answer = team.admin.get(path)
        assert answer.ok, answer.text
        texts[path] = answer.text
    routes = [line.split() for line in team.admin.get("openapi.json").json()["x-myelin-pages"]]
    for route in (path for method, path in routes if method == "GET" and ("connect" in path or path == "/applications/:application")):
        for name in "crm", "out":
            path = route.replace(":team", team.name).replace(":connector", name).replace(":application", f"{team.name}.{name}")
            texts[path] = pages.text(path)
    assert any("are wrong in" in text for path, text in texts.items() if path.startswith("/"))
    token = {"MYELIN_TOKEN": team.admin.session.headers["authorization"].split()[1], "MYELIN_PORTAL": portal.address}
    texts["export"] = portal.node.myelin("export", team.name, environment=token).stdout
    texts["audit"] = json.dumps(portal.audit())
    assert "public.customers" in texts["export"] and "/connectors/{connector}" in texts["audit"]
    # The portal needs the login of the worker's REST port, and no other secret.
    texts["rows"] = portal.node.kcat("-C", "-t", "_portal", "-e", "-q").stdout.replace(LOGIN[1], "")
    portal.node.myelin("support-bundle", "--out", str(tmp_path / "bundle.tar.gz"), *PATIENT)
    texts |= unpack(tmp_path / "bundle.tar.gz")[1] | {"log": "".join(portal.node.errors)}
    assert [place for place, text in texts.items() if any(secret in text for secret in secrets)] == []


def test_a_host_that_the_platform_has_not_named_never_reaches_the_worker(team: Team) -> None:
    form = {"host": "db.invalid", "database": "shop", "user": "capture", "password": "pg-s3cret-4711", "tables": ["customers"]}
    for path, body, field in (
            ("crm", {"config": SOURCE | {"database.hostname": "db.invalid"}}, "database.hostname"), ("crm/postgresql", form, "host")):
        refusal = problem(team.call("PUT", path, body), 422)
        assert refusal["field"] == field and "myelin.portal.connector.hosts" in refusal["detail"]
    assert not team.worker.connectors
