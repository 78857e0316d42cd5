# SPDX-License-Identifier: Apache-2.0
"""A team registers its key and picks fields in the portal, and the programs that the portal hands out encrypt them."""

import html
import json
import re
import subprocess
import sys
import time
from collections.abc import Iterator
from contextlib import closing
from pathlib import Path
from typing import Any

import pytest
import requests
from confluent_kafka import KafkaException

from harness.encryption import KEKS, Codec, refusal_in
from harness.node import Node
from harness.portal.api import Pages, Portal
from harness.portal.api_world import problem
from harness.portal.command_line import Tool, run_tool
from harness.portal.first_steps import run
from harness.portal.schemas import EMAIL, ID, NOTE, Team, record, registry
from harness.portal.visitor import Visitor
from harness.registry import Registry
from harness.vault import Vault
from harness.waiting import PATIENCE, until

KEY_ID = "https://vault.example.com/transit/keys/cards"
# The sample programs give this value to a field named `email`.
CLEAR = "ann@example.com"
PERSON = {"type": "object", "properties": {"email": {"type": "string"}}}
SCHEMAS = {
    "AVRO": record(
        ID, EMAIL, {"name": "buyer", "type": json.loads(record(EMAIL, name="Person"))}, {"name": "seller", "type": "Person"}),
    "JSON": json.dumps({"type": "object", "definitions": {"Person": PERSON}, "properties": {
        "email": {"type": ["string", "null"]}, "buyer": {"$ref": "#/definitions/Person"},
        "seller": {"$ref": "#/definitions/Person"}}}),
    "PROTOBUF": 'syntax = "proto3"; package shop; message Order { string email = 1; Person buyer = 2; Person seller = 3; }'
                " message Person { string email = 1; }"}


@pytest.fixture(scope="module")
def portal() -> Iterator[Portal]:
    with closing(Node().start()) as staging, closing(Portal(**{
            "myelin.portal.environments": f"staging={staging.cluster}", "group.initial.rebalance.delay.ms": 0})) as made:
        yield made


@pytest.fixture(scope="module")
def vault() -> Iterator[Vault]:
    with Vault() as running:
        running.call("POST", "sys/mounts/transit", {"type": "transit"})
        running.call("POST", "transit/keys/cards")
        yield running


def add_key(team: Team, key_id: str = KEY_ID, **query: str) -> str:
    key = {"name": "cards", "kmsType": "hcvault", "kmsKeyId": key_id}
    answer = team.account.post(f"tenants/{team.name}/encryption-keys", key, params=query)
    assert answer.status_code == 201, answer.text
    return str(answer.json()["name"])


def encrypt(team: Team, *fields: str, **more: Any) -> Any:
    return team.account.call("PUT", f"topics/{team.topic}/encryption", {"fields": fields, "key": f"{team.name}__cards", **more})


def encrypted(team: Team, **query: str) -> list[str]:
    fields = team.account.get(f"topics/{team.topic}/encryption", params=query).json()["fields"]
    return [field["name"] for field in fields if field["isEncrypted"]]


def encrypting_team(portal: Portal) -> Team:
    team = Team(portal)
    team.register(record(ID, EMAIL))
    add_key(team)
    answer = encrypt(team, "email")
    assert answer.status_code == 200, answer.text
    return team


def programs(portal: Portal, team: Team, topic: str, use: str) -> dict[str, str]:
    """The code of each tab that a member of the team gets."""
    page = Pages(portal.address, team.account).text(f"/topics/{topic}/connect")
    section = page.partition(f'<section id="{use}">')[2].partition("</section>")[0]
    return {tab: html.unescape(code) for tab, code in re.findall(r'aria-label="([^"]+)" translate="no">(.*?)</pre>', section, re.S)}


@pytest.mark.long
@pytest.mark.parametrize("format", SCHEMAS)
def test_the_sample_programs_encrypt_and_decrypt(portal: Portal, vault: Vault, tmp_path: Path, format: str) -> None:
    owner, writer, reader, masked = (Team(portal) for _ in range(4))
    owner.register(SCHEMAS[format], format=format)
    add_key(owner, f"{vault.url}/transit/keys/cards")
    answer = encrypt(owner, "email", "buyer.email", deterministic=format == "JSON", rotationDays=30 * (format == "AVRO"))
    assert answer.status_code == 200, answer.text
    assert "records/new" not in Pages(portal.address, owner.account).text(f"/topics/{owner.topic}/records")
    owner.let_in(writer, "write")
    owner.let_in(reader, "read")

    def run_as(team: Team, use: str, ending: str = "", token: str = vault.token) -> subprocess.CompletedProcess[str]:
        tabs = programs(portal, team, owner.topic, use)
        others = {"AVRO": set() if team is masked else {"Java"}, "JSON": set(), "PROTOBUF": {"record.proto"}}[format]
        assert set(tabs) == {"Python"} | others
        if "record.proto" in tabs:
            (tmp_path / "record.proto").write_text(tabs["record.proto"])
            subprocess.run([sys.executable, "-m", "grpc_tools.protoc", "-I.", "--python_out=.", "record.proto"], cwd=tmp_path, check=True)
        done: subprocess.CompletedProcess[str] = run(
            tabs["Python"] + ending, "Python", tmp_path, PASSWORD=team.key["clientConfig"]["sasl.password"],
            VAULT_TOKEN=token, REQUESTS_CA_BUNDLE=str(vault.ca_file), no_proxy="127.0.0.1")
        return done

    assert "RuleError" in run_as(writer, "write", token="wrong").stderr and owner.records() == []
    # The application of another team makes the data key, with no more than its grant.
    for team in (writer, owner):
        done = run_as(team, "write")
        assert done.returncode == 0, done.stderr
    assert len(owner.records()) == 2
    done = run_as(reader, "read", "; break")
    assert done.stdout.count(CLEAR) == 3, done.stdout + done.stderr
    keys = owner.account.get(f"tenants/{owner.name}/encryption-keys").json()["items"]
    assert [key["subjects"] for key in keys] == [[f"{owner.topic}-value"]]

    assert not any("clearTextField" in one for one in owner.records())

    assert owner.account.call("PATCH", f"topics/{owner.topic}", {"maskedFields": ["email"]}).ok
    owner.let_in(masked, "read", masked=True)
    until(lambda: "rule_registry" in programs(portal, masked, owner.topic, "read").get("Python", ""), "the masked grant")
    done = run_as(masked, "read", "; break", token="none")
    assert done.returncode == 0 and "buyer" in done.stdout and CLEAR not in done.stdout, done.stdout + done.stderr
    login = (masked.key["name"], masked.key["clientConfig"]["sasl.password"])
    for path in ("", f"/deks/{owner.topic}-value"):
        refused = requests.get(f"{portal.node.registry}{KEKS}/{owner.name}__cards{path}", auth=login, timeout=PATIENCE)
        assert refused.status_code == 403 and "a masked grant gets no key" in refused.text

    assert reader.account.post(f"topics/{reader.topic}/records", {"value": "a clear record"}).ok
    files = {path: path.read_bytes() for path in Path(portal.node.data).rglob("*") if path.is_file()}
    assert any(b"a clear record" in content for content in files.values())
    assert [path for path, content in files.items() if CLEAR.encode() in content] == []


@pytest.mark.long
def test_a_team_registers_a_key_and_picks_fields_in_the_pages(portal: Portal, browser: Visitor) -> None:
    team = Team(portal)
    team.register(SCHEMAS["AVRO"])
    browser.sign_in(team.account)
    browser.visit(f"topics/{team.topic}/schemas/value")
    browser.click("=Choose fields")
    browser.click("=Register a key")
    browser.fill("#name", "cards")
    browser.fill("#kmsKeyId", "cards")
    browser.click("=Register key")
    assert "look like https://" in browser.text()
    browser.fill("#kmsKeyId", KEY_ID)
    browser.click("=Register key")
    assert "Saved." not in browser.text()
    browser.click("=buyer.email", loads=False)
    browser.fill("#rotationDays", "90")
    browser.examine("encryption-fields")
    browser.click("=Continue")
    assert "Existing records keep buyer.email, seller.email in clear text" in browser.text() and encrypted(team) == []
    browser.examine("encryption-review")
    browser.click("=Save")
    assert f"Producers encrypt buyer.email, seller.email with the key {team.name}__cards" in browser.text()
    browser.examine("encryption-schema")
    rule = registry(portal, "GET", f"subjects/{team.topic}-value/versions/2")["ruleSet"]["domainRules"][0]
    assert rule["params"] == {
        "encrypt.kek.name": f"{team.name}__cards", "encrypt.dek.algorithm": "AES256_GCM", "encrypt.dek.expiry.days": "90"}
    browser.visit(f"teams/{team.name}")
    browser.click("=View encryption keys")
    assert KEY_ID in browser.text()
    browser.examine("encryption-keys")
    browser.visit(f"topics/{team.topic}/connect")
    browser.examine("encryption-programs")


def test_the_commands_start_and_end_the_encryption(portal: Portal, tmp_path: Path) -> None:
    team = Team(portal)
    team.register(record(ID, EMAIL))
    tool, key = Tool(portal, team.account, tmp_path), f"{team.name}.cards"
    for name in (key, f"{team.name}__cards"):
        assert f"{team.name}__cards" in tool("encryption", "register-key", name, "--kms", "hcvault", "--key-id", KEY_ID)
    assert KEY_ID in tool("encryption", "keys")
    assert "--key-id has to" in tool("encryption", "register-key", key, "--kms", "hcvault", "--key-id", "cards", status=2)
    assert "Existing records keep email" in tool("encryption", "set", team.topic, "email", "--key", key, "--dry-run")
    assert encrypted(team) == []
    for arguments, fields in ((["email", "--key", key], ["email"]), (["--none"], []), (["email", "--key", key], ["email"])):
        said = tool("encryption", "set", team.topic, *arguments, "--yes")
        assert ("Existing records keep email" if fields else "write email in clear text") in said
        assert encrypted(team) == fields
    shown = tool("encryption", "show", team.topic)
    assert "email: encrypted" in shown and f"{team.name}__cards" in shown


def test_a_reader_that_refuses_dots_gets_all_records_of_a_dotted_key_once_the_rule_is_saved_again(portal: Portal, tmp_path: Path) -> None:
    team, url = Team(portal), portal.node.registry
    dotted, stored = f"{team.name}.cards", Registry(url)
    # An import keeps a name as release 0.6.0 has stored it.
    stored.call("POST", "/dek-registry/v1/import", {"keks": [{"name": dotted, "kmsType": "local-kms", "kmsKeyId": "test"}]})
    team.register(record({"name": "card", "type": "string"}))
    assert encrypt(team, "card", rotationDays=1).ok
    latest = stored.get(f"/subjects/{team.topic}-value/versions/latest")
    latest["ruleSet"]["domainRules"][0]["params"]["encrypt.kek.name"] = dotted
    stored.call("POST", f"/subjects/{team.topic}-value/versions", {name: latest[name] for name in ("schema", "ruleSet")})
    old = Codec(url, takes_dots=True).encode(team.topic, "old")
    with pytest.raises(Exception) as failure:
        Codec(url, reads_latest=True).decode(team.topic, old)
    assert "Java refuses" in refusal_in(failure.value)
    assert "Java refuses the dot" in Pages(portal.address, team.account).text(f"/topics/{team.topic}/schemas/value")

    assert "The key stays the same" in Tool(portal, team.account, tmp_path)("encryption", "set", team.topic, "--yes")
    new = Codec(url, rotates=True).encode(team.topic, "new")
    for reader in (Codec(url, reads_latest=True), Codec(url, takes_dots=True)):
        assert [reader.decode(team.topic, value) for value in (old, new)] == ["old", "new"]
    assert [key["name"] for key in team.account.get(f"tenants/{team.name}/encryption-keys").json()["items"]] == [dotted]


def test_the_brokers_refuse_clear_text_except_during_a_rollout(portal: Portal, tmp_path: Path) -> None:
    team = encrypting_team(portal)
    tool = Tool(portal, team.account, tmp_path)
    first = registry(portal, "GET", f"subjects/{team.topic}-value/versions/1")["id"]
    clear = b"\0" + first.to_bytes(4, "big") + b"\x02\x06bob"

    def assert_refused() -> None:
        assert "refused" in tool("encryption", "show", team.topic)
        for value in (clear, b'{"email": "bob"}'):
            with pytest.raises(KafkaException, match="INVALID_RECORD"):
                team.produce(value)

    assert_refused()
    assert "within 90 days" in problem(encrypt(team, "email", rolloutUntil="9999-01-01"), 422)["detail"]
    end = time.strftime("%F", time.gmtime(time.time() + 7 * 86_400))
    assert "accept clear text" in tool("encryption", "set", team.topic, "--rollout-until", end, "--yes")
    assert f"accepted until {end}" in tool("encryption", "show", team.topic)
    team.produce(clear)
    tool("encryption", "set", team.topic, "--rollout-until", "2020-01-01", "--yes")
    assert_refused()
    assert len(team.records()) == 1


def test_the_portal_writes_no_clear_text_and_takes_no_foreign_key(portal: Portal) -> None:
    team, other = encrypting_team(portal), Team(portal, settings={"myelin.erasure.subject": "field:email"})
    sent = team.account.post(f"topics/{team.topic}/records", {"value": json.dumps({"id": 1, "email": "bob"})})
    assert "has encrypted fields" in problem(sent, 422)["detail"]
    pages = Pages(portal.address, team.account)
    schema = pages.text(f"/topics/{team.topic}/schemas/value")
    assert schema.count('<span class="tag">encrypted') == 1 and "must meet these conditions" not in schema
    assert "curl " not in Pages(portal.address, team.account).text(f"/topics/{team.topic}/connect")
    other.register(record(ID, EMAIL))
    assert "has registered" in problem(encrypt(other, "email", key=f"{team.name}.cards"), 422)["detail"]
    add_key(other)
    assert "erasures find" in problem(encrypt(other, "email"), 409)["detail"]
    moved = {"name": "cards", "kmsType": "hcvault", "kmsKeyId": f"{KEY_ID}2"}
    assert "under another name" in problem(team.account.post(f"tenants/{team.name}/encryption-keys", moved), 409)["detail"]


def test_the_approver_is_told_of_the_right_in_the_kms(portal: Portal) -> None:
    team, other = encrypting_team(portal), Team(portal)
    wish = {"application": other.key["name"], "purpose": "Reports"}
    request = other.account.post(f"topics/{team.topic}/access", wish).json()["request"]
    assert "KMS" in " ".join(team.account.get(f"requests/{request}").json()["warnings"])
    assert "also needs the right to decrypt" in Pages(portal.address, team.account).text(f"/requests/{request}")


def test_a_later_schema_keeps_the_encryption(portal: Portal, tmp_path: Path) -> None:
    team = encrypting_team(portal)
    untagged, tagged = record(ID, EMAIL, NOTE), record(ID, EMAIL | {"confluent:tags": ["MYELIN_ENCRYPTED"]}, NOTE)
    for proposal in ({"schema": untagged}, {"schema": tagged, "rules": ""}, {"schema": tagged, "rules": "positive: message.id > 0"}):
        assert "write email in clear text" in problem(team.account.post(f"{team.schemas}/versions", proposal), 409)["detail"]
    tool, file = Tool(portal, team.account, tmp_path), tmp_path / "team.yaml"
    file.write_text(f"topics:\n  - name: {team.topic}\n    schemas:\n      value: order.avsc\n")
    (tmp_path / "order.avsc").write_text(untagged)
    assert "write email in clear text" in tool("apply", "-f", str(file), "--yes", status=1)
    (tmp_path / "order.avsc").write_text(tagged)
    tool("apply", "-f", str(file), "--yes")
    assert team.account.get(team.schemas).json()["versionCount"] == 3 and encrypted(team) == ["email"]


def test_a_file_cannot_undermine_the_encryption(portal: Portal, tmp_path: Path) -> None:
    team = encrypting_team(portal)
    tool, file = Tool(portal, team.account, tmp_path), tmp_path / "team.yaml"
    latest = registry(portal, "GET", f"subjects/{team.topic}-value/versions/2")

    def apply(status: int, **topic: Any) -> str:
        file.write_text(json.dumps({"topics": [{"name": team.topic, **topic}]}))
        return str(tool("apply", "-f", str(file), "--yes", status=status))

    def with_rule(**change: Any) -> dict[str, Any]:
        rules = {"domainRules": [latest["ruleSet"]["domainRules"][0] | change]}
        return {"value": {"format": "avro", "text": latest["schema"], "rules": json.dumps(rules)}}

    assert "would write clear text" in apply(1, schemas=with_rule(onFailure="NONE,NONE"))
    assert "is not registered" in apply(1, schemas=with_rule(params={"encrypt.kek.name": f"{team.name}.crads"}))
    assert "erasures would find nobody" in apply(1, settings={"myelin.erasure.subject": "field:email"})
    assert team.account.get(team.schemas).json()["versionCount"] == 2
    apply(0, schemas=with_rule(onFailure="ERROR,NONE"), settings={"myelin.erasure.subject": "field:id"})
    assert team.account.get(team.schemas).json()["versionCount"] == 3


def test_a_promotion_needs_the_key_of_the_other_environment(portal: Portal, tmp_path: Path) -> None:
    team = encrypting_team(portal)
    tool = Tool(portal, team.account, tmp_path)
    promotion = ("topic", "promote", team.topic, "--to", "staging")
    assert "register a key of that name" in run_tool(portal, team.account, *promotion, "--yes", check=False).stderr
    add_key(team, f"{KEY_ID}-staging", environment="staging")
    tool(*promotion, "--yes")
    assert encrypted(team, environment="staging") == ["email"]
    assert encrypt(team).ok
    assert "encrypted value fields" in tool(*promotion, "--dry-run")
