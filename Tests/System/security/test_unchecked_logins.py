# SPDX-License-Identifier: Apache-2.0
"""A token that cannot be checked is not called wrong on any port, and the issuer's keys outlast a restart."""

from contextlib import closing
from pathlib import Path

import requests

from harness import logins
from harness.inspection import scrape
from harness.portal.api import Account
from harness.protocol import wire
from harness.token_node import TokenNode
from harness.tokens import Provider
from harness.waiting import PATIENCE, briefly, until

PORTAL = "http://127.0.0.1"


def test_a_token_may_be_tried_again_until_the_keys_are_read_and_then_they_are_kept(tmp_path: Path) -> None:
    provider = Provider(tmp_path)
    token, rotated = (provider.token("billing", aud=["kafka", PORTAL], key_name=name) for name in (None, "next"))
    node = TokenNode({
        "sasl.oauthbearer.jwks.endpoint.url": provider.url, "sasl.oauthbearer.expected.audience": "kafka",
        "myelin.portal.address": PORTAL, "myelin.portal.pipeline.issuers": "ci=https://id.example",
        "myelin.portal.pipeline.jwks": f"ci={provider.url}"})

    def broker(token: str) -> list[int | None]:
        """The answers of the Kafka listener, the registry and HTTP produce."""
        options = {"headers": {"Authorization": f"Bearer {token}"}, "timeout": PATIENCE}
        with wire.Connection(node.port) as connection:
            return [
                logins.present_token(connection, token), requests.get(f"{node.registry}/subjects", **options).status_code,
                requests.post(f"{node.registry}/topics/orders/events", json={}, **options).status_code]

    def portal(token: str) -> set[tuple[int, bool]]:
        """The answers of the API, the catalog and the MCP server, and whether they have verified the subject."""
        caller = Account(f"http://127.0.0.1:{node.portal_port}").with_token(token)
        answers = [
            caller.get("me"), caller.session.get(f"{caller.address}/iceberg/v1/config"),
            caller.session.post(caller.mcp_url, json={"jsonrpc": "2.0", "id": 1, "method": "tools/list"})]
        return {(answer.status_code, "bound to no team" in answer.text) for answer in answers}

    def unchecked_logins() -> int:
        return sum(int(line.split()[-1]) for line in scrape(node).splitlines() if 'outcome="keys_unavailable"' in line)

    # The subject has no rights.
    unchecked, checked = ([None, 503, 503], {(503, False)}), ([0, 200, 403], {(401, True)})
    with closing(node):
        provider.key_set.unlink()
        node.start()
        assert (broker(token), portal(token)) == unchecked
        client, before = logins.Librdkafka(node.login(token)), unchecked_logins()

        def has_tried_again() -> bool:
            client.client.poll(briefly(0.02))
            return unchecked_logins() >= before + 2
        until(has_tried_again, "librdkafka tries again")
        provider.publish()
        assert not client.refusals and client.asks()
        until(lambda: (broker(token), portal(token)) == checked, "the keys are read")

        with wire.Connection(node.port) as connection:
            assert logins.present_token(connection, token) == 0
            provider.key_set.unlink()
            assert logins.present_token(connection, rotated) is None

        node.restart()
        assert (broker(token), portal(token)) == checked
        assert (broker(rotated), portal(rotated)) == unchecked
