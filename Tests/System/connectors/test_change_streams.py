# SPDX-License-Identifier: Apache-2.0
"""The checks of Tests/System/interop/change-streams, on the records that it has captured."""

import pytest

from harness import captured
from harness.change_stream import UNALTERED_COUNT, ChangeStream, Party
from harness.lake.workers import PROMPT
from harness.portal.api import Portal
from harness.portal.tenant_clients import Team
from harness.producer import Producer
from harness.programs import create

PORTAL_SETTINGS = PROMPT


@pytest.mark.long
@pytest.mark.parametrize("form", captured.FORMS)
def test_a_captured_table_is_queried_shared_masked_and_erased(portal: Portal, form: str) -> None:
    shop, reports = Team(portal, "shop"), Team(portal, "reports")
    owner, topic = Party(shop.account, shop.name, "cdc", "debezium"), f"{shop.name}.cdc.public.customers"
    stream = ChangeStream(form, topic, owner, Party(reports.account, reports.name, "sinks", "connect"))
    create(owner.client, topic, {"myelin.owner": shop.name})
    captured.replay(form, topic, owner.client, owner.key["registryConfig"], slice(UNALTERED_COUNT))
    stream.keep_table()
    captured.replay(form, topic, owner.client, owner.key["registryConfig"], slice(UNALTERED_COUNT, None))
    stream.check_table(captured.database())
    stream.share_masked()
    stream.erase()
    if form != "avro":
        key, value, _ = captured.Capture.load(form).records[0]
        producer = Producer(owner.client)
        producer.produce(topic, value.replace(b'"email"', b'"contact"'), key)
        assert producer.flush() == 0
        stream.check_renaming()
