# SPDX-License-Identifier: Apache-2.0
"""How a link proves itself to its source, and what its login may do there."""

import json
import subprocess
import time
from contextlib import closing

import pytest

from harness import links
from harness.links import PASSWORD, Site, assert_same, until_trouble
from harness.node import BINARIES, clean_environment
from harness.ports import free_ports
from harness.protocol import cluster_wire, key_wire, wire
from harness.waiting import until

pytestmark = pytest.mark.without_portal

SESSION_SECONDS = 4
CARRIED_CALL, CLUSTER_INFO, QUOTA_LIST = 30_000, 0x0101, 0x0158


@pytest.fixture(scope="module")
def source():
    settings = {
        "connections.max.reauth.ms": SESSION_SECONDS * 1000, "sasl.enabled.mechanisms": "SCRAM-SHA-256,SCRAM-SHA-512,PLAIN"}
    with closing(Site("eu-west", secure=True, settings=settings)) as site:
        yield site.start()


@pytest.fixture
def filled(source, topic):
    links.create(source, topic)
    links.produce(source, topic, ["a"])
    return topic


def create(target, source, topic, file, *flags, address=None):
    return target.myelin(
        "link", "create", topic, "--source", address or source.link_address, "--source-config", str(file), "--topics", topic,
        *flags, check=False)


@pytest.mark.long
def test_a_file_of_a_java_client_works_and_outlasts_the_session(source, target, filled, tmp_path):
    authority = " \\\n  ".join((source.folder / "ca.pem").read_text().splitlines())
    file = tmp_path / "client.properties"
    file.write_text(
        "security.protocol=SASL_SSL\nsasl.mechanism=SCRAM-SHA-256\n"
        "sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required \\\n"
        f'  username="admin" password="{PASSWORD}";\nssl.truststore.type=PEM\nssl.truststore.certificates={authority}\n',
        encoding="utf-16", newline="\r\n")
    assert (result := create(target, source, filled, file)).returncode == 0, result.stderr
    assert_same(source, target, filled)
    time.sleep(SESSION_SECONDS)
    links.produce(source, filled, ["b"])
    assert_same(source, target, filled)
    assert links.mirror(target, filled, filled)["trouble"] is None


@pytest.mark.long
def test_a_refused_login_and_a_missing_right_stop_the_mirror_until_they_are_mended(source, target, filled):
    source.add_user("reader")
    rule = ("--user", "reader", "--operation", "read,describe-configs", "--topic", filled)
    source.myelin("acl", "allow", *rule)
    file = source.properties("reader", more={"sasl.mechanism": "PLAIN"})
    result = create(target, source, filled, file, "--without", "groups,acls,quotas,users,schemas")
    assert result.returncode == 0, result.stderr
    assert_same(source, target, filled)

    source.myelin("user", "remove", "reader", "--yes")
    assert PASSWORD not in str(until_trouble(target, filled, filled, "login-refused"))
    source.add_user("reader", "another password")
    source.myelin("acl", "remove", *rule, "--yes")
    source.properties("reader", "another password")
    until_trouble(target, filled, filled, "forbidden")
    links.produce(source, filled, ["b"])
    assert links.values(target, filled) == [b"a"]

    source.myelin("acl", "allow", *rule)
    assert_same(source, target, filled)
    until(lambda: links.mirror(target, filled, filled)["trouble"] is None, "the trouble is over")
    assert PASSWORD not in "".join(target.errors)


@pytest.mark.parametrize(("change", "reason"), [
    ({"sasl.password": "a wrong one"}, "Check the user and the password"),
    ({"ssl.ca.location": ""}, "certificate"),
    ({"ssl.ca.location": "/nowhere/ca.pem"}, "/nowhere/ca.pem cannot be read"),
    ({"security.protocol": "SASL_PLAINTEXT"}, "security.protocol"),
    ({"security.protocol": "SSL"}, "security.protocol"),
])
def test_a_link_with_wrong_properties_is_refused_with_the_cause(source, target, topic, change, reason):
    result = create(target, source, topic, source.properties(more=change))
    assert result.returncode != 0 and reason in result.stderr, result.stderr
    assert PASSWORD not in result.stderr and "a wrong one" not in result.stderr


def test_the_name_in_the_certificate_is_checked_unless_the_file_says_otherwise(source, target, filled):
    # Another way to write 127.0.0.1, which the certificate does not have.
    address = source.link_address.replace("127.0.0.1", "127.1")
    assert "mismatch" in create(target, source, filled, source.properties(), "--dry-run", address=address).stderr
    file = source.properties(more={"ssl.endpoint.identification.algorithm": "none"})
    assert (result := create(target, source, filled, file, "--dry-run", address=address)).returncode == 0, result.stderr


@pytest.mark.long
def test_a_drill_names_a_standby_that_the_clients_of_its_source_cannot_use(source: Site, target: Site, filled: str) -> None:
    def flaws(standby: Site) -> list[str]:
        drill = json.loads(standby.myelin("link", "drill", "clients", "--output", "json", check=False).stdout)
        return [flaw["name"] for check in drill["verdict"]["checks"] if check["name"] == "listeners" for flaw in check["flaws"]]

    with closing(Site("eu-north", secure=True).start()) as stranger:
        for standby in (target, stranger):
            links.link(standby, source, "clients", filled, "--without", "acls,users")
        assert "listener:SASL_SSL" in flaws(target)
        assert "listener:SASL_SSL/certificate" in flaws(stranger)
        assert links.tool(stranger, "link", "failover", "clients", "--yes")["completeTime"]


def test_the_rpc_port_is_not_taken_for_a_kafka_port(target, topic):
    result = target.myelin("link", "create", topic, "--source", target.cluster, "--topics", topic, check=False)
    assert result.returncode != 0 and "Kafka port" in result.stderr, result.stderr


def test_a_kafka_port_serves_only_the_calls_of_links_and_only_with_their_rights(own_node):
    (port,) = free_ports(1)
    address = f"127.0.0.1:{port}"
    node = own_node(settings={
        "listeners": f"SASL_PLAINTEXT://{address}", "authorizer.class.name": "StandardAuthorizer", "super.users": "User:ANONYMOUS"})
    node.myelin("user", "create", "ann", "--password-file", "-", input=PASSWORD)

    def body(method):
        return wire.int16(method) + wire.int32(30_000) + wire.byte_string(b"")

    def refusal(connection, method):
        answer = connection.ask(CARRIED_CALL, 0, body(method))
        return answer.int8() and answer.take(answer.int32())

    with cluster_wire.connect(address) as stranger:
        stranger.send(stranger.request(CARRIED_CALL, 0, body(QUOTA_LIST)))
        assert stranger.is_closed_by_node()
    with key_wire.log_in({"bootstrap.servers": address, "sasl.username": "ann", "sasl.password": PASSWORD}) as ann:
        assert b"User:ann may not" in refusal(ann, QUOTA_LIST)
        node.myelin("acl", "allow", "--user", "ann", "--operation", "all", "--whole-cluster")
        assert not refusal(ann, QUOTA_LIST)
        assert b"does not serve" in refusal(ann, CLUSTER_INFO)
    until(lambda: "QuotaList" in node.myelin("audit", "tail", "--output", "json", check=False).stdout, "the refusal is audited")


def test_a_link_copies_revocations_but_none_that_would_cut_off_a_node(own_site, topic):
    source, target = own_site("eu-west", secure=True), own_site("eu-north", secure=True)
    links.create(source, topic)
    links.link(target, source, "dr", topic)
    # The source revokes two certificates that the standby accepts, as it can where both share a CA.
    subprocess.run([BINARIES / "myelin", "certs", "issue", "shop", "--dir", target.folder], check=True, env=clean_environment())
    for name in ("broker", "shop"):
        source.myelin("certs", "revoke", "-", "--cut-off-nodes", "--dir", str(source.folder), input=(target.folder / f"{name}.pem").read_text())
    until(lambda: links.tool(target, "certs", "revoked")["revocations"], "the link copies a revocation")
    assert [one["subject"] for one in links.tool(target, "certs", "revoked")["revocations"]] == ["CN=shop"]
    proof = {"MYELIN_CA": str(target.folder / "ca.pem"), "MYELIN_CERTIFICATE": str(target.folder / "shop.pem")}
    assert "revoked" in target.myelin("topic", "list", environment=proof, check=False).stderr
    assert "on which a broker of this cluster depends" in " ".join(target.myelin("link", "drill", "dr", check=False).stdout.split())
