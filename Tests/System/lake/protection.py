# SPDX-License-Identifier: Apache-2.0
"""Masked readers and erasures, for the tests of what derived topics inherit."""

from harness import links
from harness.erasure import awaited
from harness.portal.api import Portal
from harness.portal.tenant_clients import Application, Team, answered
from lake.derived import Row, committed

SUBJECT = "myelin.erasure.subject"


def masked_reader(portal: Portal, owner: Team, *topics: str) -> Application:
    reader = Team(portal, "ads").application("reader")
    for topic in topics:
        wish = {"application": reader.name, "operation": "read", "masked": True, "purpose": "Reports"}
        request = answered(reader.team.account.post(f"topics/{topic}/access", wish), 202)["request"]
        answered(owner.account.post(f"requests/{request}/approve"))
    return reader


def content(reader: Application, topic: str) -> str:
    return str([(record.key(), record.value(), record.headers()) for record in committed(reader, topic)])


def start_erasure(portal: Portal, topic: str, subject: str) -> str:
    return links.tool(portal.node, "erase", "start", "--topic", topic, "--subject", subject, "--yes")["id"]


def status(portal: Portal, order: str) -> Row:
    return links.tool(portal.node, "erase", "status", order)


def gaps(portal: Portal, order: str) -> list[str]:
    return [check["name"] for check in awaited(portal.node, "status", order)["verdict"]["checks"] if check["result"] != "passed"]


def erase(portal: Portal, topic: str, subject: str) -> list[str]:
    """Returns the gaps of the certificate."""
    return gaps(portal, start_erasure(portal, topic, subject))
