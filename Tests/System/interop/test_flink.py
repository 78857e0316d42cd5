# SPDX-License-Identifier: Apache-2.0
"""The portal writes scripts for Flink (docs/guides/stream-processing.md). Tests/System/interop/flink runs them."""

import html
import json
import re
import subprocess
from pathlib import Path

from harness.lake.workers import produce
from harness.node import BINARIES, clean_environment
from harness.portal.api import Pages, Portal
from harness.portal.api_world import problem
from harness.portal.tenant_clients import Team, answered
from harness.waiting import PATIENCE
from interop.flink_topics import ORDER, PARCEL, register


def test_a_script_has_only_topics_that_the_application_may_read(portal: Portal) -> None:
    shop, reports = Team(portal, "shop"), Team(portal, "reports")
    orders, application = shop.topic("orders"), reports.application("sums")
    register(shop.account, orders, ORDER)
    path, job = f"applications/{application.name}/flink/sql", {"query": f"SELECT count(*) FROM {orders}"}
    script = answered(reports.account.post(path, job))
    assert "CREATE TABLE" not in script["text"] and f"no table {orders}" in script["warnings"][0]
    assert problem(reports.account.post(path, {"topics": [orders]}), 422)["field"] == "topics"
    shop.grant(application, orders)
    script = answered(reports.account.post(path, job))
    assert "AS BIGINT) AS `id`" in script["text"] and not script["warnings"]
    assert problem(reports.account.post(path, job | {"into": orders}), 422)["field"] == "into"


def test_a_script_has_the_fields_of_plain_json_and_drops_records_only_when_told(portal: Portal) -> None:
    shop = Team(portal, "shop")
    orders, application = shop.topic("orders"), shop.application("sums")
    assert not application.write(orders, [{"value": json.dumps({"store name": "Rome", "total": 12.5})}])
    path = f"applications/{application.name}/flink/sql"
    script = answered(shop.account.post(path, {"query": f"SELECT `store name`, total FROM {orders}"}))
    assert "AS `store name`" in script["text"] and "AS DOUBLE) AS `total`" in script["text"] and not script["warnings"]
    assert "WATERMARK" not in script["text"]
    job = {"query": f"SELECT * FROM TABLE(TUMBLE(TABLE {orders}, DESCRIPTOR(_timestamp), INTERVAL '1' MINUTE))"}
    for wrong in ({}, {"lateness": "5"}, {"lateness": "1000d"}):
        assert problem(shop.account.post(path, job | wrong), 422)["field"] == "lateness"
    assert "INTERVAL '0 00:02:00.000'" in answered(shop.account.post(path, job | {"lateness": "2 min"}))["text"]


def test_the_tool_adds_the_password_and_warns_of_types_that_flink_lacks(portal: Portal, tmp_path: Path) -> None:
    team = Team(portal, "post")
    variables = {"MYELIN_PORTAL": portal.address, "MYELIN_TOKEN": team.account.session.headers["authorization"].split()[1]}

    def myelin(*words: str) -> subprocess.CompletedProcess[str]:
        return subprocess.run([BINARIES / "myelin", *words], env=clean_environment(variables), cwd=tmp_path,
                              capture_output=True, text=True, timeout=PATIENCE, check=True)

    register(team.account, team.topic("parcels"), PARCEL)
    register(team.account, team.topic("chains"),
             {"type": "record", "name": "Link", "fields": [{"name": "next", "type": ["null", "Link"]}]})
    myelin("app", "create", f"{team.name}.sums", "--program", "flink", "--file", "flink.sql")
    password = re.search(r'password="([^"]+)"', (tmp_path / "flink.sql").read_text())[1]
    done = myelin("flink", "script", f"{team.name}.sums", "--password-from", "flink.sql", "--shaded", "--file", "job.sql",
                  "--lateness", "5s")
    assert "chains has its values only as _value_bytes" in done.stderr
    script = (tmp_path / "job.sql").read_text()
    assert "PASSWORD" not in script and (tmp_path / "job.sql").stat().st_mode & 0o077 == 0
    for part in (f"sums:{password}'", "flink.kafka.shaded.org.apache.kafka", "It''s on its way", "`at` BIGINT NOT NULL",
                 "`price` DECIMAL(9, 2),", "ARRAY<ROW<`notes` MAP<STRING NOT NULL, INT NOT NULL>> NOT NULL>",
                 "WATERMARK FOR `_kafka_timestamp`"):
        assert part in script

    query = f"SELECT price, count(*) AS n, max(\"at\") AS latest FROM {team.name}.parcels GROUP BY ALL"
    myelin("flink", "script", f"{team.name}.prices", query, "--file", "job.sql")
    script = (tmp_path / "job.sql").read_text()
    assert "PASSWORD" not in script and "'avro-confluent'" in script and "(`at` * 1)" in script
    assert myelin("flink", "script", f"{team.name}.prices", query, "--password-from", "job.sql").stdout == script
    myelin("derived", "create", f"{team.name}.dear", f"SELECT price FROM {team.name}.parcels WHERE price > 5")
    assert f"INSERT INTO `{team.name}.dear-flink`" in myelin("flink", "script", f"{team.name}.dear").stdout


def test_a_query_for_myelin_gets_its_tables_its_output_and_its_application(portal: Portal) -> None:
    shop = Team(portal, "shop")
    orders, payments = shop.topic("orders", classification="confidential"), shop.topic("payments")
    produce(portal.node.bootstrap, orders, [json.dumps({"id": 1, "shop": {"town": "Rome"}, "tags": ["a"]})])
    produce(portal.node.bootstrap, payments, [json.dumps({"id": 1, "total": 12.5}), "no JSON"])
    path, join = f"tenants/{shop.name}/flink/script", f"FROM {orders} o JOIN {payments} USING (id)"
    for name, query, policy, parts in [
            ("paid", f"SELECT id, total / 2 AS half {join}", "delete", ["`half` DOUBLE", "INNER JOIN", "JSON_VALUE(`$json`, '$[''total'']')"]),
            ("towns", f"SELECT o.shop.town, sum(total) AS total {join} GROUP BY ALL", "compact",
             ["'$[''shop''][''town'']'", "(?iu:town)", "`total` DECIMAL(38, 4)", "'upsert-kafka'", "PRIMARY KEY (`$key`)"])]:
        job = answered(shop.account.post(path, {"name": name, "query": query}))
        assert [part for part in parts if part not in job["text"]] == [] and "PASSWORD" not in job["text"] and not job["warnings"]
        topic = shop.get(f"topics/{job['topic']}")
        assert (topic["live"]["settings"]["cleanup.policy"], topic["classification"]) == (policy, "confidential")
        assert shop.get(f"applications/{job['application']}")["program"] == "flink"
    assert problem(shop.account.post(path, {"name": "payments", "query": f"SELECT id FROM {orders}"}), 422)["field"] == "name"


def test_what_flink_would_answer_otherwise_is_refused_by_name_and_creates_nothing(portal: Portal) -> None:
    shop = Team(portal, "shop")
    orders = shop.topic("orders", maskedFields=["email"])
    latest, parcels = shop.topic("latest", settings={"cleanup.policy": "compact"}), shop.topic("parcels")
    produce(portal.node.bootstrap, orders, [json.dumps({"id": 1, "tags": ["a"], "email": "ann@example.com"})])
    proto = {"schema": 'syntax = "proto3"; message Parcel { int64 id = 1; }', "format": "PROTOBUF"}
    answered(shop.account.post(f"topics/{parcels}/schemas/value/versions", proto), 201)
    for query, cause in {
            f"SELECT median(id) FROM {orders}": "median", f"SELECT reverse(id::VARCHAR) FROM {orders}": "reverse",
            f"SELECT id FROM {orders} ORDER BY id": "reads the output", f"SELECT tags FROM {orders}": "the field tags",
            f"SELECT id, now() FROM {orders}": "now", f"SELECT email AS e FROM {orders}": "email",
            f"SELECT _value FROM {orders}": "_value", f"SELECT stddev(b.id) FROM {orders} a LEFT JOIN {orders} b USING (id)": "sum(x * x)",
            f"SELECT id FROM {orders} WHERE id IN (SELECT id FROM {orders})": "SEMI JOIN", f"SELECT count(*) FROM {latest}": "_current",
            f"SELECT id FROM {parcels}": "Protobuf", None: "no derived topic"}.items():
        assert cause in problem(shop.account.post(f"tenants/{shop.name}/flink/script", {"name": "job", "query": query}), 422)["detail"]
    assert [shop.account.get(f"{kind}/{shop.name}.job").status_code for kind in ("topics", "applications")] == [404, 404]
    other = Team(portal, "other")
    problem(other.account.post(f"tenants/{other.name}/flink/script", {"name": "job", "query": f"SELECT id FROM {orders}"}), 403)


def test_the_page_leads_from_a_query_to_its_script(portal: Portal) -> None:
    team = Team(portal, "shop")
    pages, page = Pages(portal.address, team.account), f"/teams/{team.name}/flink"
    assert "Create the application" in pages.text(page)
    answered(team.account.post(f"tenants/{team.name}/applications", {"name": "sums", "program": "flink"}), 201)
    query = f"SELECT '<b>' AS k, count(*) AS n FROM {team.topic('orders')}"
    text = pages.submit(page, page, application=f"{team.name}.sums", query=query, into=team.topic("counts"), key="k")
    assert "'<b>'" not in text and f") AS\n{query}" in html.unescape(text) and "upsert-kafka" in text
    query = f"SELECT _offset AS \"<b>\" FROM {team.name}.orders"
    text = pages.submit(f"{page}/translate", f"{page}/translate", name="offsets", query=query)
    assert "`<b>`" not in text and "`<b>` BIGINT" in html.unescape(text) and "shown only once" in text
