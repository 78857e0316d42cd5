# SPDX-License-Identifier: Apache-2.0
"""The forms of connectors (docs/guides/connectors.md). The nightly suite `connectors` has a real worker and database."""

import html
import re
from collections.abc import Iterator

import pytest

from harness.portal.api import Pages, Portal
from harness.portal.api_world import problem
from harness.portal.fake_connect import MONGO_SINK, SOURCE, FakeConnect, sink
from harness.portal.tenant_clients import Team, answered
from harness.waiting import until

LOGIN = {"host": "127.0.0.1", "database": "shop", "user": "capture", "password": "pg-s3cret-4711"}


class Forms(Pages):
    """The pages of a new team that has a worker."""

    def __init__(self, portal: Portal, worker: FakeConnect) -> None:
        self.team = Team(portal, "shop")
        self.worker = worker
        super().__init__(portal.address, self.team.account)
        page = f"/teams/{self.team.name}/worker"
        Pages(portal.address, portal.administrator).submit(page, page, url=f"{worker.url}/workers/{self.team.name}")

    def read(self, page: str) -> str:
        return html.unescape(self.text(f"/teams/{self.team.name}/{page}"))

    def send(self, action: str, fields: dict[str, str], status: int = 200) -> str:
        token = re.search(r'name="csrf" value="(\w+)"', self.read("from-postgresql"))[1]
        answer = self.session.post(f"{self.address}/teams/{self.team.name}/{action}", data=fields | {"csrf": token})
        assert answer.status_code == status and "s3cret" not in answer.text, answer.text
        return html.unescape(answer.text)


@pytest.fixture
def forms(portal: Portal) -> Iterator[Forms]:
    with FakeConnect() as worker:
        yield Forms(portal, worker)


def test_the_short_form_names_what_is_missing_and_switches_the_table_on(forms: Forms) -> None:
    team, worker = forms.team, forms.worker
    fields = LOGIN | {"name": "crm", "tables": "customers", "current": "on"}
    assert "Has to be like" in forms.send("from-postgresql", fields | {"host": "postgres://capture:s3cret@127.0.0.1/shop"})
    worker.errors = {"database.hostname": "FATAL: must be superuser or replication role to start walsender"}
    assert 'ALTER ROLE "capture" REPLICATION' in forms.send("from-postgresql", fields) and not worker.connectors
    worker.errors = {}
    assert "no row yet" in forms.send("from-postgresql", fields)
    config = worker.connectors["crm"].config
    assert config["table.include.list"] == "public.customers" and "driver.replication" not in config
    assert "exists already" in forms.send("from-postgresql", fields)
    worker.fail("crm", "org.postgresql.util.PSQLException: ERROR: logical decoding requires wal_level >= logical")
    forms.send("connectors/crm/restart", {})
    until(lambda: "ALTER SYSTEM SET wal_level" in forms.read("connectors/crm"))
    forms.send("connectors/crm/database", fields | {"password": ""})
    assert worker.connectors["crm"].config == config

    topic = team.topic("crm.public.customers")
    path = f"tenants/{team.name}/connectors/crm"
    assert problem(team.account.call("PUT", f"{path}/postgresql", LOGIN | {"tables": ["customers", "orders"]}), 422)["field"] == "tables"
    assert answered(until(lambda: team.account.get(f"topics/{topic}/table")))["current"]


def test_the_forms_ask_for_losses_by_name(forms: Forms) -> None:
    assert "names no application" in forms.read("worker")
    answered(forms.team.account.call("PUT", f"tenants/{forms.team.name}/connectors/crm", {"config": SOURCE}))
    fields = {f"set.{name}": value for name, value in SOURCE.items()} | {"set.table.include.list": "public.orders"}
    name = re.search(r"existing-rows:\w+", forms.send("connectors/crm/settings", fields))[0]
    assert "rows may be missing" in forms.send("connectors/crm/settings", fields | {"accept": name})
    assert "name the loss" in forms.send("connectors/crm/reset", {"confirm": "crm"}, 422)
    assert "rows may be missing" not in forms.send("connectors/crm/reset", {"confirm": "crm", "accept": "on"})


def test_the_generated_form_shows_all_errors_and_no_secret(forms: Forms) -> None:
    assert MONGO_SINK in (plugins := forms.read("new-connector")) and "FileStream" not in plugins
    page = f"new-connector?plugin={MONGO_SINK}"
    assert 'name="set.connection.uri" type="password"' in (blank := forms.read(page)) and "value.converter" not in blank
    config = sink(forms.team.topic("orders"))
    fields = {f"set.{name}": value for name, value in config.items()}
    fields |= {"name": "out", "set.proxy": "http://ann:s3cret@127.0.0.1", "more": "# a note\r\napi.key = s3cret=2\r\n"}
    forms.worker.errors = {"database": "The first error", "tasks.max": "The second error"}
    assert "The first error" in (refused := forms.send(page, fields)) and "The second error" in refused
    forms.worker.errors = {}
    assert "Line 1 was not" in forms.send(page, fields | {"more": '"password": "s3cret="'})
    forms.send(page, fields)
    running = forms.worker.connectors["out"]
    before = running.config
    assert before["api.key"] == "s3cret=2" and before["connection.uri"] == config["connection.uri"]

    shown = dict(re.findall(r'name="(set\.[^"]+)" type="\w+" value="([^"]*)"', forms.read("connectors/out/settings")))
    forms.send("connectors/out/settings", shown | {"set.tasks.max": "2"})
    assert running.config == before | {"tasks.max": "2"}
    forms.send("connectors/out/pause", {})
    assert running.state == "PAUSED"
    running.offsets = [{"partition": {"kafka_partition": 0}, "offset": {"kafka_offset": 120}}]
    assert "kafka_offset=120" in forms.read("connectors/out/offsets")
    forms.send("connectors/out/reset", {"confirm": "out"})
    assert not running.offsets
    assert "No connectors yet" in forms.send("connectors/out/delete", {"confirm": "out"})
    assert all("Kafka Connect: CDC" in forms.text(f"/search?q={word}") for word in ("connector", "cdc", "sink"))
