# SPDX-License-Identifier: Apache-2.0
"""A standalone node that applies a declaration before it is ready: docs/guides/testing.md."""

import json
import re
import shutil
import subprocess
import sys
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from pathlib import Path
from typing import Any

import pytest
import requests
import yaml
from confluent_kafka import KafkaError

from harness.node import BINARIES, PATIENT_CLIENTS, ROOT, Node, clean_environment
from harness.portal.api import Account
from harness.ports import free_ports
from harness.producer import Producer
from harness.waiting import PATIENCE, until

EXAMPLE = ROOT / "docs/examples/testing"
PAGE = (ROOT / "docs/guides/testing.md").read_text()
DECLARATION = """
tenants: [payments, shop]
applications: [payments.billing, {name: shop.reports, program: kafka-streams}]
topics:
  - name: payments.invalid
  - name: payments.orders
    maskedFields: [email]
    schemas: {value: order.avsc, key: {text: '"string"'}}
  - name: payments.refunds
    settings: {myelin.schema.dead.letter.topic: payments.invalid}
    schemas:
      value:
        text: '{"type": "record", "name": "Refund", "fields": [{"name": "order", "type": "Order"}]}'
        references: [{name: Order, subject: payments.orders-value, version: 1}]
        rules: "positive: message.order.cents > 0"
  - name: shop.carts
    schemas:
      key: {format: json, text: '{"type": "string"}'}
      value:
        text: |
          syntax = "proto3";
          // A comment ends with its line.
          message Cart { int64 cents = 1; }
access:
  - {application: shop.reports, topic: payments.orders, masked: true, purpose: Reports}
"""


@pytest.fixture
def arguments(tmp_path: Path) -> list[str]:
    shutil.copy(EXAMPLE / "order.avsc", tmp_path)
    (tmp_path / "portal.yaml").write_text(DECLARATION)
    return ["--apply", str(tmp_path / "portal.yaml"), "--keys", str(tmp_path / "keys")]


def key_in(folder: Path) -> dict[str, Any]:
    return json.loads((folder / "shop.reports.json").read_text())


def refusals(key: dict[str, Any], topic: str) -> list[int]:
    producer = Producer(key["clientConfig"] | {"log_level": 0})
    producer.produce(topic, b"record")
    return [error.code() for error in producer.refusals()]


def registry_status(key: dict[str, Any]) -> int:
    config = key["registryConfig"]
    login = tuple(config["basic.auth.user.info"].split(":"))
    return requests.get(f"{config['url']}/subjects/shop.carts-value/versions/1", auth=login, timeout=PATIENCE).status_code


def first_person(node: Node) -> Account:
    return Account(f"http://127.0.0.1:{node.portal_port}", "ann@example.com")


def failed_start(**options: Any) -> str:
    with closing(Node(**options)) as node:
        run = subprocess.run(node.command(), capture_output=True, text=True, timeout=PATIENCE, env=node.environment)
    assert (run.returncode, run.stdout) == (2, ""), run.stderr
    return run.stderr


def test_the_example_of_the_page() -> None:
    for name in ("portal.yaml", "conftest.py"):
        assert (EXAMPLE / name).read_text().partition("\n")[2] in PAGE
    environment = clean_environment({**PATIENT_CLIENTS, "PYTEST_DISABLE_PLUGIN_AUTOLOAD": "1", "PYTEST_ADDOPTS": ""})
    environment["PATH"] = f"{BINARIES}:{environment['PATH']}"
    run = subprocess.run(
        [sys.executable, "-B", "-m", "pytest", "-p", "no:cacheprovider", EXAMPLE], capture_output=True, text=True,
        timeout=3 * PATIENCE, env=environment)
    assert run.returncode == 0, run.stdout + run.stderr


def test_a_healthy_node_has_keys_that_are_governed_and_outlast_a_restart(arguments: list[str], tmp_path: Path) -> None:
    keys = tmp_path / "keys"
    with closing(Node(arguments=arguments)) as node, ThreadPoolExecutor() as pool:
        def is_healthy() -> bool:
            try:
                return requests.get(f"http://127.0.0.1:{node.admin_port}/healthz", timeout=PATIENCE).ok
            except requests.ConnectionError:
                return False

        start = pool.submit(node.start)
        until(lambda: start.done() or is_healthy())
        files = {file: file.read_text() for file in keys.glob("*")}
        start.result()
        assert is_healthy()
        assert len(files) == 7
        assert keys.stat().st_mode & 0o777 == 0o700
        assert {file.stat().st_mode & 0o777 for file in files} == {0o644}
        key = key_in(keys)
        assert refusals(key, "payments.orders") == [KafkaError.TOPIC_AUTHORIZATION_FAILED]
        assert key["clientConfig"]["sasl.password"] not in "".join(node.errors)

        node.restart(kill=True)
        assert "changes=0" in node.says("the declaration is applied")
        assert {file: file.read_text() for file in keys.iterdir()} == files
        assert refusals(key, "shop.carts") == []
        assert registry_status(key) == 200
        accounts = first_person(node).get("accounts").json()["items"]
        assert {each["email"]: (each["isPlatformAdmin"], each["isDisabled"]) for each in accounts} == {
            "ann@example.com": (True, False), "declaration@myelin.invalid": (False, True)}


@pytest.mark.long
def test_a_node_starts_from_a_file_with_every_section(own_node: Callable[..., Node], arguments: list[str], tmp_path: Path) -> None:
    schemas = {"value": {"text": json.dumps({"type": "record", "name": "Row", "fields": [{"name": "id", "type": "long"}]})}}
    query = "SELECT o.id FROM shop.orders o JOIN shop.customers_current c ON c.id = o.id"
    declared = {
        "tenants": ["shop", "risk"], "applications": ["shop.reports", "risk.reader"],
        "topics": [
            {"name": "shop.orders", "schemas": schemas},
            {"name": "shop.customers", "schemas": schemas, "table": {"current": True, "lagSeconds": 1}}],
        "derivedTopics": [{"name": "shop.known", "query": query}],
        "products": [{"name": "shop.sales", "description": "Sales", "topics": ["shop.orders"]}],
        "useCases": [{"name": "shop.reporting", "applications": ["shop.reports", "shop.known", "shop.out"]}],
        "access": [{"application": "risk.reader", "topic": "shop.known", "purpose": "Reports"}],
        "workers": [{"tenant": "shop", "url": "http://127.0.0.1:9", "user": "portal", "password": {"env": "ONLY_IN_PRODUCTION"}}],
        "connectors": [{"name": "shop.out", "config": {"connector.class": "JdbcSinkConnector", "topics": "shop.orders"}}]}
    (tmp_path / "portal.yaml").write_text(json.dumps(declared))
    node = own_node(arguments=arguments)
    assert "shop.out" in node.says("skips the declared connectors")
    assert first_person(node).get("tenants/shop/derived-topics/known").json()["query"] == query
    assert (tmp_path / "keys/risk.reader.json").exists()


def test_a_faulty_file_ends_the_start_with_all_causes(arguments: list[str], tmp_path: Path) -> None:
    (tmp_path / "portal.yaml").write_text(
        "tenant: [shop]\napplications: [reports]\ntopics:\n- name: shop.carts\n  partitions: many\n  schemas: {value: cart.avsc}\n")
    errors = failed_start(arguments=[*arguments[:3], str(tmp_path / "order.avsc")])
    assert re.findall(r"portal.yaml:(\d+): ", errors) == ["1", "2", "5", "6"]
    assert "the keys cannot be written" in errors


def test_settings_that_would_not_hold_a_key_to_its_grants_are_refused(arguments: list[str]) -> None:
    assert "more than is granted" in failed_start(arguments=arguments, settings={"allow.everyone.if.no.acl.found": "true"})


@pytest.mark.long
def test_impossible_changes_end_the_start_with_all_causes(arguments: list[str], tmp_path: Path) -> None:
    tagged = {"type": "record", "name": "User", "fields": [{"name": "email", "type": "string", "confluent:tags": ["PII"]}]}
    (tmp_path / "user.avsc").write_text(json.dumps(tagged))
    (tmp_path / "portal.yaml").write_text(
        "tenants: [shop]\napplications: [shop.Not_Valid]\ntopics:\n- nobody.carts\n- {name: shop.carts, settings: {no.such: 1}}\n"
        "- {name: shop.users, maskedFields: [], schemas: {value: user.avsc}}\n"
        "- {name: shop.guests, schemas: {value: user.avsc}}\n")
    assert sorted(re.findall(r"portal.yaml:(\d+): ", failed_start(arguments=arguments))) == ["2", "4", "5", "6"]
    assert not (tmp_path / "keys").exists()


@pytest.mark.long
def test_lost_keys_and_lost_data_lead_to_new_keys(own_node: Callable[..., Node], arguments: list[str], tmp_path: Path) -> None:
    keys = tmp_path / "keys"
    own_node(arguments=arguments).stop()
    node = own_node(arguments=arguments)
    old = key_in(keys)
    assert registry_status(old) == 200
    shutil.rmtree(keys)
    node.restart()
    assert (registry_status(old), registry_status(key_in(keys))) == (401, 200)


@pytest.mark.long
def test_each_network_of_the_compose_file_has_a_login(own_node: Callable[..., Node], arguments: list[str], tmp_path: Path) -> None:
    """The name localhost stands for the service, and --login-port names a port that a listener has."""
    compose = yaml.safe_load(re.search(r"```yaml\n(services:.*?)```", PAGE, re.S)[1])
    host, containers = free_ports(2)
    settings = {
        name.removeprefix("MYELIN_").lower().replace("_", "."): value.replace("//:", "//127.0.0.1:")
        .replace("myelin:", "localhost:").replace(":19092", f":{containers}").replace(":9092", f":{host}")
        for name, value in compose["services"]["myelin"]["environment"].items()}
    keys = tmp_path / "keys"
    keys.mkdir()
    keys.chmod(0o775)
    own_node(arguments=[*arguments, "--login-port", str(containers)], settings=settings)
    for folder, name in ((keys / "login", "127.0.0.1"), (keys / "login_containers", "localhost")):
        assert folder.stat().st_mode & 0o777 == 0o775
        key = key_in(folder)
        broker, = Producer(key["clientConfig"]).list_topics(timeout=PATIENCE).brokers.values()
        assert key["clientConfig"]["bootstrap.servers"] == f"{broker.host}:{broker.port}" == f"{name}:{broker.port}"
        assert f"bootstrap.servers={name}:{broker.port}\n" in (folder / "shop.reports.streams.properties").read_text()
        assert key["registryConfig"]["url"].startswith(f"http://{name}:")
        assert registry_status(key) == 200
        assert refusals(key, "payments.orders") == [KafkaError.TOPIC_AUTHORIZATION_FAILED]


@pytest.mark.long
def test_a_masked_grant_without_a_mask_gets_a_warning(own_node: Callable[..., Node], arguments: list[str], tmp_path: Path) -> None:
    (tmp_path / "portal.yaml").write_text(
        "{tenants: [payments, shop], applications: [shop.reports], topics: [{name: payments.orders, classification: personal}],"
        " access: [{application: shop.reports, topic: payments.orders, masked: true, purpose: Reports}]}")
    assert "may hide nothing" in own_node(arguments=arguments).says("the declaration needs attention")


@pytest.mark.long
def test_a_start_takes_no_mask_away(own_node: Callable[..., Node], arguments: list[str], tmp_path: Path) -> None:
    node = own_node(arguments=arguments)
    assert "needs attention" in node.says("A renamed field can escape its mask")
    (tmp_path / "portal.yaml").write_text(DECLARATION.replace("[email]", "[]"))
    node.restart()
    assert "needs attention" in node.says("topic payments.orders waits")
    assert first_person(node).get("topics/payments.orders").json()["maskedFields"] == ["email"]


@pytest.mark.long
def test_schemas_are_planned_applied_and_exported(own_node: Callable[..., Node], arguments: list[str], tmp_path: Path) -> None:
    node = own_node(arguments=arguments)
    ann = first_person(node)
    login = {"MYELIN_PORTAL": ann.address, "MYELIN_TOKEN": ann.session.headers["authorization"].removeprefix("Bearer ")}

    def tool(*words: str, status: int = 0) -> str:
        run = node.myelin(*words, check=False, environment=login)
        assert run.returncode == status, run.stdout + run.stderr
        return run.stdout + run.stderr

    exported = tmp_path / "exported.yaml"
    exported.write_text(tool("export", "payments", "shop"))
    assert tool("plan", "-f", str(exported)) == "nothing to do\n"
    copy = own_node(arguments=["--apply", str(exported)])
    assert len(requests.get(f"{copy.registry}/subjects", timeout=PATIENCE).json()) == 5

    file, schema = arguments[1], tmp_path / "order.avsc"
    first = schema.read_text()
    schema.write_text(first.replace('"long"', '"boolean"'))
    assert "value schema of payments.orders cannot follow version 1" in tool("apply", "-f", file, status=1)
    schema.write_text(first.replace('"long"', '"double"'))
    plan = tool("plan", "-f", file, status=3)
    assert plan.startswith("~ value schema of payments.orders\n") and re.search(r'\+ .*"double"', plan)
    assert tool("apply", "-f", file).endswith("1 change made\n")
    assert tool("plan", "-f", file) == "nothing to do\n"


@pytest.mark.long
def test_a_product_whose_owner_has_no_account_is_published(own_node: Callable[..., Node], arguments: list[str]) -> None:
    Path(arguments[1]).write_text("""
        tenants: [{name: payments, contact: Ann, members: {ann@example.com: admin}}, shop]
        applications: [shop.reports]
        topics: [{name: payments.orders, description: Orders, schemas: {value: {text: '"string"'}}}]
        products: [{name: payments.sales, description: Sales, topics: [orders], state: published, owner: ann@example.com}]
        access: [{application: shop.reports, product: payments.sales, purpose: Reports}]
        """)
    assert "changes=0" in own_node(arguments=arguments).restart().says("the declaration is applied")
    client = Producer(key_in(Path(arguments[3]))["clientConfig"])
    assert list(client.list_topics(timeout=PATIENCE).topics) == ["payments.orders"]
