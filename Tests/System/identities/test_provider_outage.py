# SPDX-License-Identifier: Apache-2.0
"""Kafka's Java consumer, which gives up on a refused login, reads on through restarts while its provider is down."""

import subprocess
from collections.abc import Callable
from contextlib import ExitStack, closing
from pathlib import Path

from confluent_kafka.admin import AdminClient

from harness import links
from harness.cluster import STEADY, Cluster
from harness.tokens import KeyServer, Provider
from harness.waiting import PATIENCE, until

BROKERS, PARTITIONS = (1, 2, 3), 3


def test_a_java_consumer_reads_through_rolling_restarts_while_the_provider_is_down(tmp_path: Path, java_command: Callable) -> None:
    provider, written, output, errors = Provider(tmp_path), set(), tmp_path / "output", tmp_path / "errors"
    with ExitStack() as stack:
        server = stack.enter_context(closing(KeyServer(provider, tmp_path)))
        cluster = stack.enter_context(closing(Cluster(controllers=1, secure=True, settings=STEADY | {
            "sasl.oauthbearer.jwks.endpoint.url": f"{server.url}/keys", "sasl.oauthbearer.expected.audience": "kafka",
            "myelin.oauth.jwks.truststores": f"default={server.certificate}"})))
        cluster.start().myelin("topic", "create", "orders", "--partitions", str(PARTITIONS))
        cluster.myelin("acl", "allow", "--user", "billing", "--consume", "--topic", "orders", "--group", "billing")
        (token := tmp_path / "token").write_text(provider.token("billing", seconds=3_600))
        (properties := tmp_path / "client.properties").write_text("\n".join([
            f"bootstrap.servers={cluster.bootstrap}", "security.protocol=SASL_SSL", "ssl.truststore.type=PEM",
            f"ssl.truststore.location={cluster.client['ssl.ca.location']}", "sasl.mechanism=OAUTHBEARER",
            "sasl.jaas.config=org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required;",
            "sasl.login.callback.handler.class=org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginCallbackHandler",
            f"sasl.oauthbearer.token.endpoint.url={token.as_uri()}", "group.id=billing", "auto.offset.reset=earliest"]))
        command = java_command(
            properties, "follow", "orders", options=f"-Dorg.apache.kafka.sasl.oauthbearer.allowed.urls={token.as_uri()}")
        consumer = stack.enter_context(subprocess.Popen(
            command, stdout=stack.enter_context(output.open("w")), stderr=stack.enter_context(errors.open("w"))))
        stack.callback(consumer.kill)

        def while_consumer_runs(condition: Callable[[], bool], what: str) -> None:
            def holds() -> bool:
                assert consumer.poll() is None, errors.read_text()
                return condition()
            until(holds, what, errors.read_text)

        def reads_new_records() -> None:
            for partition in range(PARTITIONS):
                written.add(value := str(len(written)))
                links.produce(cluster, "orders", [value], partition)
            while_consumer_runs(lambda: set(output.read_text().split()) == written, "the consumer has read every record")

        def is_in_sync() -> bool:
            partitions = AdminClient(links.quiet(cluster)).list_topics("orders", PATIENCE).topics["orders"].partitions
            return [len(partition.isrs) for partition in partitions.values()] == [len(BROKERS)] * PARTITIONS

        def restart(broker: int, keeps_keys: bool = True) -> None:
            cluster.stop("broker", broker)
            if not keeps_keys:
                (Path(cluster.node("broker", broker)["data"]) / "token-keys-default.json").unlink()
            cluster.begin("broker", broker)
            until(is_in_sync, "every replica is in sync")

        reads_new_records()
        server.is_down = True
        for broker in BROKERS:
            restart(broker)
            reads_new_records()

        # Brokers with new disks have no keys, so the consumer has to wait for the provider.
        for broker in BROKERS:
            restart(broker, keeps_keys=False)
        while_consumer_runs(lambda: "keys_unavailable" in cluster.myelin("audit", "search").stdout, "a login cannot be checked")
        server.is_down = False
        reads_new_records()
