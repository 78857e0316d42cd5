# SPDX-License-Identifier: Apache-2.0
"""Tools that manage topics and users through Kafka's admin API leave the portal's protection and keys alone."""

import json
import threading
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing, contextmanager

import pytest
from confluent_kafka import KafkaError, KafkaException, TopicPartition
from confluent_kafka.admin import (
    AdminClient,
    ScramCredentialInfo,
    ScramMechanism,
    UserScramCredentialDeletion,
    UserScramCredentialUpsertion,
)

from harness import links
from harness.portal.api import Portal
from harness.portal.tenant_clients import Application, Team, answered
from harness.topic_operators import described, strimzi, terraform
from harness.waiting import PATIENCE, briefly, until

pytestmark = pytest.mark.filterwarnings("ignore:alter_configs has been deprecated")

CARD = "card-4711"
MASKS = "myelin.masked.fields"
DAY = {"retention.ms": "86400000"}

Tool = Callable[[AdminClient, str, dict[str, str]], set[str]]


class Shop:
    """A topic with one sale, whose card is masked, and another team's application with a masked grant."""

    def __init__(self, portal: Portal, settings: dict[str, str] | None = None) -> None:
        team, ads = Team(portal, "shop"), Team(portal, "ads")
        self.topic = team.topic("sales", classification="personal", maskedFields=["card"], settings=settings or {})
        self.till, self.reader = team.application("till"), ads.application("offers")
        assert not self.till.write(self.topic, [{"value": json.dumps({"cents": 250, "card": CARD})}])
        wish = {"application": self.reader.name, "operation": "read", "purpose": "Sums", "masked": True}
        request = answered(ads.account.post(f"topics/{self.topic}/access", wish), 202)["request"]
        answered(team.account.post(f"requests/{request}/approve"))


def super_user(portal: Portal) -> AdminClient:
    return AdminClient({"bootstrap.servers": portal.node.bootstrap})


@contextmanager
def masked_reads(reader: Application, topic: str) -> Iterator[None]:
    """Reads the sale again and again, from before the block until after it."""
    values: list[bytes] = []
    is_done = threading.Event()

    def read() -> None:
        with closing(reader.consumer(topic, "again", partition=0)) as consumer:
            while not is_done.is_set():
                if (record := consumer.poll(briefly(0.05))) is not None and not record.error():
                    values.append(record.value())
                    consumer.seek(TopicPartition(topic, 0, 0))

    with ThreadPoolExecutor(1) as pool:
        reading = pool.submit(read)
        try:
            until(lambda: values or reading.done(), "the first read")
            yield
            count = len(values)
            until(lambda: len(values) > count + 1 or reading.done(), "a fetch after the last round")
        finally:
            is_done.set()
        reading.result()
    assert all(json.loads(value)["cents"] == 250 and CARD.encode() not in value for value in values)


@pytest.mark.parametrize("tool", [strimzi, terraform])
@pytest.mark.parametrize("is_super_user", [True, False])
def test_a_tool_settles_in_its_second_round_beside_a_masked_reader(portal: Portal, tool: Tool, is_super_user: bool) -> None:
    # The portal denies a team's keys the settings of a topic that has an erasure subject.
    shop = Shop(portal, {"myelin.erasure.subject": "key"} if is_super_user else {})
    admin = super_user(portal) if is_super_user else AdminClient(shop.till.config)
    held = {name: entry.value for name, entry in described(admin, shop.topic).items() if name.startswith("myelin.")}
    with masked_reads(shop.reader, shop.topic):
        assert tool(admin, shop.topic, DAY) == {"retention.ms"}
        assert not tool(admin, shop.topic, DAY)
        # A file may repeat the mask, and drop it again.
        for file in (DAY | {MASKS: "card"}, DAY):
            tool(admin, shop.topic, file)
            assert not tool(admin, shop.topic, file)
        with pytest.raises(KafkaException, match="which the portal" if is_super_user else "needs Alter on the cluster"):
            tool(admin, shop.topic, DAY | {MASKS: "cents"})
    assert held.items() <= {name: entry.value for name, entry in described(admin, shop.topic).items()}.items()


@pytest.mark.parametrize("tool", [strimzi, terraform])
def test_a_file_manages_the_masks_that_it_has_set(portal: Portal, tool: Tool, topic: str) -> None:
    admin = super_user(portal)
    links.create(portal.node, topic, settings={MASKS: "card"})
    assert not tool(admin, topic, {MASKS: "card"})
    assert tool(admin, topic, {MASKS: "card,phone"}) == {MASKS}
    assert not tool(admin, topic, {MASKS: "card,phone"})


@pytest.mark.parametrize("tool", [strimzi, terraform])
def test_a_mirror_gets_the_held_settings_and_holds_them(own_site: Callable[..., links.Site], tool: Tool) -> None:
    source, target = own_site("eu-west"), own_site("eu-north")
    protection = {MASKS: "card", "myelin.residency": "eu-*", "myelin.erasure.subject": "key", "myelin.owner": "shop"}
    source.myelin("topic", "create", "sales", *(f"--set={name}={value}" for name, value in protection.items()))
    links.link(target, source, "dr", "sales")
    target.myelin("link", "promote", "dr", "--yes")
    admin = AdminClient(target.client)
    assert tool(admin, "sales", DAY) == {"retention.ms"} and not tool(admin, "sales", DAY)
    assert {name: described(admin, "sales")[name].value for name in protection} == protection


def test_kafkas_api_neither_deletes_nor_replaces_a_key_of_the_portal(portal: Portal) -> None:
    shop, admin, mechanism = Shop(portal), super_user(portal), ScramMechanism.SCRAM_SHA_512

    def refusals(user: str) -> list[int | None]:
        changes = (
            UserScramCredentialUpsertion(user, ScramCredentialInfo(mechanism, 4096), b"made up"),
            UserScramCredentialDeletion(user, mechanism))
        errors = [admin.alter_user_scram_credentials([change])[user].exception(PATIENCE) for change in changes]
        return [error.args[0].code() if error else None for error in errors]

    assert refusals(shop.till.name) == [KafkaError.POLICY_VIOLATION] * 2
    assert refusals("ann") == [None, None]
    assert not shop.till.write(shop.topic, [{"value": "{}"}])
    second = UserScramCredentialUpsertion(shop.till.name, ScramCredentialInfo(ScramMechanism.SCRAM_SHA_256, 4096), b"made up")
    assert "holds its keys" in str(admin.alter_user_scram_credentials([second])[shop.till.name].exception(PATIENCE))


def test_a_rotation_also_ends_a_password_that_the_user_had_for_the_other_mechanism(portal: Portal) -> None:
    shop, admin = Team(portal, "shop"), super_user(portal)
    user = shop.application("till").name
    portal.node.myelin("user", "password", user, "--generate")
    assert shop.account.post(f"applications/{user}/key").ok
    found = admin.describe_user_scram_credentials([user])[user].result(PATIENCE)
    assert [one.mechanism for one in found.scram_credential_infos] == [ScramMechanism.SCRAM_SHA_512]
