# SPDX-License-Identifier: Apache-2.0
"""Links to scripted sources that have the versions, logins and refusals of Event Hubs and Confluent Cloud."""

import json
import subprocess
from collections.abc import Callable, Iterator
from contextlib import ExitStack, closing
from dataclasses import replace
from pathlib import Path

import pytest
from confluent_kafka.admin import AdminClient, ConfigResource

from harness import links
from harness.links import Site, assert_same
from harness.protocol.wire import FETCH, int32, int64
from harness.queues import work
from harness.waiting import PATIENCE, briefly, until
from links.scripted_source import CONFLUENT_CLOUD, EVENT_HUBS, SECRET, Profile, ScriptedSource, TokenEndpoint

pytestmark = pytest.mark.without_portal

CONNECTION_STRING = (
    "security.protocol=SASL_PLAINTEXT\nsasl.mechanism=PLAIN\n"
    "sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required "
    f'username="$ConnectionString" password="Endpoint=sb://shop.example/;SharedAccessKey={SECRET}=";\n')
DESCRIBE_SHARE_GROUP_OFFSETS = 90
Script = Callable[[Profile], ScriptedSource]
Create = Callable[..., subprocess.CompletedProcess[str]]


@pytest.fixture(scope="module")
def tokens(tmp_path_factory: pytest.TempPathFactory) -> Iterator[TokenEndpoint]:
    with closing(TokenEndpoint(tmp_path_factory.mktemp("tokens"))) as endpoint:
        yield endpoint


@pytest.fixture
def script(source: Site, target: Site, tokens: TokenEndpoint, topic: str) -> Iterator[Script]:
    """Gives the source a profile and a topic with transactions and a group."""
    links.create(source, topic)
    producer = links.transactional(source, topic)
    links.transact(producer, topic, "ab", commit=False)
    links.transact(producer, topic, "cd", commit=True)
    links.commit(source, topic, topic, {0: 4})
    with ExitStack() as proxies:
        yield lambda profile: proxies.enter_context(closing(ScriptedSource(source, profile, tokens)))
        target.myelin("link", "pause", topic, check=False)


@pytest.fixture
def create(source: Site, target: Site, topic: str, tmp_path: Path) -> Create:
    def run(properties: str, *flags: str) -> subprocess.CompletedProcess[str]:
        (file := tmp_path / "client.properties").write_text(properties)
        return target.myelin(
            "link", "create", topic, "--source", source.link_address, "--source-config", str(file), "--topics", topic, *flags,
            check=False)
    return run


def oauth(tokens: TokenEndpoint, secret: str = SECRET, pool: str = "pool-1") -> str:
    return (
        f"security.protocol=SASL_PLAINTEXT\nsasl.mechanism=OAUTHBEARER\nsasl.oauthbearer.token.endpoint.url={tokens.url}/token\n"
        "sasl.jaas.config=org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required "
        f"clientId='link' clientSecret='{secret}' scope='kafka read' ssl.truststore.location='{tokens.certificate}' "
        f"extension_logicalCluster='lkc-1' extension_identityPoolId='{pool}';\n")


def passed_checks(target: Site, link: str) -> set[str]:
    drill = target.myelin("link", "drill", link, "--output", "json", check=False)
    assert drill.returncode != 0 and drill.stdout and SECRET not in drill.stdout, drill.stderr
    return {check["name"] for check in json.loads(drill.stdout)["verdict"]["checks"] if check["result"] == "passed"}


@pytest.mark.parametrize("fetch", [(4, 6), (4, 4)])
@pytest.mark.long
def test_event_hubs_is_mirrored_and_what_it_does_not_tell_never_passes(
    source: Site, target: Site, topic: str, script: Script, create: Create, fetch: tuple[int, int],
) -> None:
    service = script(replace(EVENT_HUBS, versions={**(EVENT_HUBS.versions or {}), FETCH: fetch}))
    assert (result := create(CONNECTION_STRING)).returncode == 0, result.stderr
    assert_same(source, target, topic)
    until(lambda: links.committed(target, topic, topic) == {0: 4}, "the group's offset follows")
    assert passed_checks(target, topic) & {"records", "groups", "topics", "access", "quotas", "users"} == {"records", "groups"}
    # The source does not tell its retention, so the mirror must not apply its own.
    admin = AdminClient(target.client)
    (settings,) = admin.describe_configs([ConfigResource("topic", topic)]).values()
    assert settings.result(PATIENCE)["retention.ms"].value == "-1"
    assert not service.violations


def test_confluent_cloud_is_mirrored_across_tokens_and_throttling(
    source: Site, target: Site, topic: str, tokens: TokenEndpoint, script: Script, create: Create,
) -> None:
    service = script(CONFLUENT_CLOUD)
    assert (result := create(oauth(tokens))).returncode == 0, result.stderr
    assert_same(source, target, topic)
    assert passed_checks(target, topic) & {"records", "topics", "access", "quotas", "users"} == {"records", "topics"}

    # The first token is revoked. Its successors expire soon, and each session with them.
    service.throttle_ms, tokens.seconds = 200, briefly(2)
    tokens.expiries.clear()
    source.proxy.cut()
    source.proxy.heal()
    until(lambda: len(service.accepted_tokens) >= 3 and service.throttled_count >= 3, "the link has renewed its token twice")
    service.throttle_ms = 0

    tokens.is_down = True
    target.says("cannot renew its token")
    trouble = links.until_trouble(target, topic, topic, "token endpoint")
    tokens.is_down, tokens.seconds = False, 2 * PATIENCE
    links.produce(source, topic, "e")
    assert_same(source, target, topic)
    assert not service.violations and SECRET not in f"{trouble} {target.errors}"


def test_a_drained_queue_of_kafka_is_no_loss_although_its_start_offset_trails(
    source: Site, target: Site, topic: str, script: Script, create: Create,
) -> None:
    jobs = f"{topic}-jobs"
    links.create(source, jobs)
    source.myelin("config", "alter", "--group", jobs, "--set", "share.auto.offset.reset=earliest")
    links.produce(source, jobs, "01234")
    work(source, jobs, jobs, 5)
    service = script(Profile("PLAIN"))
    # Kafka stores the start of partition 0 as it was before the last acknowledgement, and tells a lag of 0.
    service.replacements[DESCRIBE_SHARE_GROUP_OFFSETS] = (int32(0) + int64(5), int32(0) + int64(3))
    result = create(CONNECTION_STRING, "--topics", jobs, "--without", "acls,quotas,users,schemas")
    assert result.returncode == 0, result.stderr
    target.myelin("link", "promote", topic, "--producers-stopped", "--yes")
    links.produce(target, jobs, "5")
    assert list(work(target, jobs, jobs, 1)) == [5] and service.replaced_count > 0


def test_link_create_names_the_true_cause(tokens: TokenEndpoint, script: Script, create: Create) -> None:
    def refusal(properties: str) -> str:
        result = create(properties)
        assert result.returncode != 0 and SECRET not in result.stderr, result.stderr
        return " ".join(result.stderr.split())

    service = script(CONFLUENT_CLOUD)
    assert "401 (invalid_client)" in refusal(oauth(tokens, secret=f"not-{SECRET}"))
    assert "refuses the token of client link" in refusal(oauth(tokens, pool="pool-2"))
    assert "has a placeholder" in refusal(oauth(tokens, secret="${file:/secrets:link}"))
    assert "have a prefix" in refusal("".join(f"old.{line}\n" for line in oauth(tokens).splitlines()))
    service.versions[FETCH] = (0, 3)
    assert "serves Fetch only in versions 0 to 3" in refusal(oauth(tokens))


def test_a_myelin_source_below_the_lowest_level_is_refused(source: Site, topic: str, create: Create) -> None:
    links.create(source, topic)
    with closing(ScriptedSource(source, Profile("PLAIN", level=13))):
        result = create(CONNECTION_STRING)
    assert result.returncode == 1 and "has level 13" in result.stderr and "--finalize" in result.stderr, result.stderr
