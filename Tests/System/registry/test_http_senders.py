# SPDX-License-Identifier: Apache-2.0
"""Keys that can write one topic, signed webhooks, and the portal's pages about HTTP."""

import base64
import html
import json
import re
import subprocess
import tarfile
from pathlib import Path

import pytest
import requests

from harness.node import BINARIES, clean_environment
from harness.portal.api import PASSWORD, Pages, Portal
from harness.portal.tenant_clients import Team, answered, values
from harness.portal.webhook_senders import BODY, Sender
from harness.waiting import PATIENCE, until

PORTAL_SETTINGS = {"myelin.audit.enable": "true"}
CHOSEN = "chosen-by-the-service-0123456789"
SCHEMA = json.dumps({"type": "record", "name": "Order", "fields": [
    {"name": "id", "type": "string"}, {"name": "note", "type": ["null", "string"], "default": None},
    {"name": "at", "type": {"type": "long", "logicalType": "timestamp-millis"}}]})


@pytest.fixture
def team(portal: Portal) -> Team:
    return Team(portal, "shop")


def register(registry: dict[str, str], topic: str) -> int:
    login = tuple(registry["basic.auth.user.info"].split(":", 1))
    url = f"{registry['url']}/subjects/{topic}-value/versions"
    return requests.post(url, json={"schema": SCHEMA}, auth=login, timeout=PATIENCE).status_code


def run_curl(page: str, **variables: str) -> None:
    command = html.unescape(re.search(r">(curl .*?)</pre>", page, re.S)[1])
    run = subprocess.run(["sh", "-c", command], env=clean_environment(variables), capture_output=True, text=True, timeout=PATIENCE)
    assert '"offsets"' in run.stdout, command + run.stdout + run.stderr


def test_a_webhook_of_each_scheme_arrives_without_a_password(team: Team) -> None:
    topic = team.topic("events")
    for scheme in ("github", "standard-webhooks", "stripe", "shopify"):
        sender = Sender(team, topic, scheme)
        assert sender.deliver(body=b"{}") == 401
        assert sender.deliver() == 200
    assert [record.value() for record in team.application("reader").read(topic, 4, "all", partition=0)] == [BODY] * 4


def test_a_topic_with_a_signing_sender_refuses_anonymous_requests(team: Team) -> None:
    topic = team.topic("events")
    sender = Sender(team, topic, "github")
    unnamed = sender.url.partition("?")[0]
    assert sender.deliver(CHOSEN, url=unnamed) == 401
    unsigned = requests.post(unnamed, json={"forged": True}, timeout=PATIENCE)
    assert unsigned.status_code == 401 and "?sender=" in unsigned.text
    assert sender.deliver(url=unnamed.replace(topic, team.topic("open"))) == 200
    assert sender.deliver() == 200
    assert [record.value() for record in team.application("reader").read(topic, 1, "all", partition=0)] == [BODY]


def test_a_sender_writes_its_topic_and_does_nothing_else(portal: Portal, team: Team) -> None:
    topic = team.topic("events")
    sender = Sender(team, topic, "github")
    assert sender.deliver(url=sender.url.replace(topic, team.topic("other"))) == 403
    assert sender.write(topic, values(1)) == []
    assert register(sender.registry, topic) == 403
    assert team.account.call("PATCH", f"applications/{sender.name}", {"program": "client"}).status_code == 409
    rules = json.loads(portal.node.myelin("acl", "list", "--user", sender.name, "--output", "json").stdout)["rules"]
    assert [rule["operation"] for rule in rules] == ["write"]


def test_a_secret_ends_with_its_key_and_with_its_application(portal: Portal, team: Team) -> None:
    sender = Sender(team, team.topic("events"), "stripe")
    path = f"applications/{sender.name}"
    assert team.account.post(f"{path}/secret", {"secret": "short"}).status_code == 422
    answered(team.account.post(f"{path}/secret", {"secret": CHOSEN, "keep": True}))
    assert [sender.deliver(), sender.deliver(CHOSEN)] == [200, 200]
    assert team.account.call("DELETE", f"{path}/keys/1").ok
    assert [sender.deliver(), sender.deliver(CHOSEN)] == [401, 200]
    assert team.account.call("DELETE", path).ok
    assert sender.deliver(CHOSEN) == 401
    assert sender.name not in portal.node.myelin("user", "list").stdout


@pytest.mark.long
def test_the_pages_give_a_curl_line_that_works_and_take_origins(portal: Portal, team: Team) -> None:
    topic = team.topic("orders", settings={"cleanup.policy": "compact"})
    till = team.application("till")
    assert register(till.registry, topic) == 200
    pages = Pages(portal.address, team.account)
    run_curl(pages.text(f"/topics/{topic}/connect"), PASSWORD=till.config["sasl.password"])
    form = "/applications/new-sender"
    assert all(form in pages.text(f"/search?q={word}") for word in ("http", "webhook"))
    run_curl(pages.submit(form, form, team=team.name, name="page", topic=topic, signature=""))

    edit = f"/topics/{topic}/edit"
    fields = dict(re.findall(r'<input[^>]* name="([\w.]+)"[^>]* value="([^"]*)"', pages.text(edit)))
    pages.submit(edit, edit, **fields | {"cleanup.policy": "compact", "myelin.http.origins": "https://shop.example"})
    assert "These origins may send: https://shop.example" in pages.text(f"/topics/{topic}/connect")


@pytest.mark.long
def test_a_declared_sender_takes_a_secret_that_is_shown_nowhere(portal: Portal, team: Team, tmp_path: Path) -> None:
    def myelin(*arguments: str, text: str = "", status: int = 0) -> str:
        environment = clean_environment({"HOME": str(tmp_path), "MYELIN_PORTAL": portal.address})
        run = subprocess.run([BINARIES / "myelin", *arguments], input=text, capture_output=True, text=True, env=environment)
        assert run.returncode == status, run.stdout + run.stderr
        return run.stdout + run.stderr

    myelin("portal", "login", "--email", team.account.email, "--password-file", "-", text=PASSWORD)
    name = f"{team.name}.pay"
    topic = f"{team.name}.payments"
    declared = json.dumps({"topics": [topic], "applications": [{"name": name, "sendsTo": topic, "signature": "stripe"}]})
    myelin("apply", "-f", "-", text=declared)
    assert f"sendsTo: {topic}" in myelin("export")
    assert myelin("plan", "-f", "-", text=myelin("export")) == "nothing to do\n"
    assert "cannot change" in myelin("plan", "-f", "-", text=declared.replace("stripe", "github"), status=1)
    assert "does not exist" in myelin("app", "create", f"{team.name}.git", "--sends-to", f"{topic}2", status=1)
    created = myelin("app", "create", f"{team.name}.git", "--sends-to", topic, "--signature", "github")
    assert f"/topics/{topic}/events?sender=" in created and "\nsecret=" in created
    assert "jaas" not in created and "grant" not in created

    pages = Pages(portal.address, team.account)
    page = f"/applications/{name}"
    shown = [myelin("app", "key", "set", name, "--secret-file", "-", text=CHOSEN), pages.submit(page, f"{page}/secret", secret=CHOSEN)]
    assert [key["number"] for key in team.get(page[1:])["keys"]] == [3]
    until(lambda: sum("/secret" in str(entry) and name in str(entry) for entry in portal.audit()) == 2, "both changes are audited")
    shown += [myelin("export"), myelin("app", "settings", name), str(portal.audit()), "".join(portal.node.errors)]
    portal.node.myelin("support-bundle", "--out", str(tmp_path / "bundle.tar.gz"))
    with tarfile.open(tmp_path / "bundle.tar.gz") as bundle:
        shown += [str(bundle.extractfile(member).read()) for member in bundle if member.isfile()]
    shown += [str(file.read_bytes()) for file in (portal.node.data / "portal").glob("*.sqlite*")]
    for form in (CHOSEN, CHOSEN.encode().hex(), base64.b64encode(CHOSEN.encode()).decode()):
        assert form not in "".join(shown)
