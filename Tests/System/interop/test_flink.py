# SPDX-License-Identifier: Apache-2.0
"""The portal writes scripts for Flink (docs/guides/stream-processing.md). Tests/System/interop/flink runs them."""

import html
import json
import re
import subprocess
from pathlib import Path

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


def test_the_page_leads_from_a_query_to_its_script(portal: Portal) -> None:
    team = Team(portal, "shop")
    pages, page = Pages(portal.address, team.account), f"/teams/{team.name}/flink"
    assert "Create the application" in pages.text(page)
    answered(team.account.post(f"tenants/{team.name}/applications", {"name": "sums", "program": "flink"}), 201)
    query = f"SELECT '<b>' AS k, count(*) AS n FROM {team.topic('orders')}"
    text = pages.submit(page, page, application=f"{team.name}.sums", query=query, into=team.topic("counts"), key="k")
    assert "'<b>'" not in text and f") AS\n{query}" in html.unescape(text) and "upsert-kafka" in text
