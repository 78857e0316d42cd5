# SPDX-License-Identifier: Apache-2.0
"""A privacy request accounts for mirrors outside the portal's environments, and copes with many topics."""

import os
from collections.abc import Callable, Iterator
from contextlib import closing
from typing import Any

import pytest
from confluent_kafka.admin import AdminClient, NewTopic

from harness import links
from harness.links import Site
from harness.portal.api import Account, Portal
from harness.portal.tenant_clients import answered
from harness.producer import Producer
from harness.waiting import PATIENCE, until

BY_KEY = {"myelin.erasure.subject": "key"}
TOPICS = int(os.environ.get("MYELIN_PRIVACY_TOPICS", "10000"))


@pytest.fixture
def portal() -> Iterator[Portal]:
    with closing(Portal()) as portal:
        yield portal


def carry_out(officer: Account, kind: str, seconds: float = PATIENCE) -> dict[str, Any]:
    made = answered(officer.post("privacy-requests", {"kind": kind, "subjects": ["canary"]}), 202)
    return finished(officer, made["id"], seconds)


def finished(officer: Account, request: str, seconds: float = PATIENCE) -> dict[str, Any]:
    """The request, with the text of its report."""
    path = f"privacy-requests/{request}"
    until(lambda: answered(officer.get(path))["state"] != "running", facts=lambda: officer.get(path).text, seconds=seconds)
    return answered(officer.get(path)) | {"report": answered(officer.get(f"{path}/report"))["text"]}


def test_the_mirror_of_a_deleted_topic_keeps_the_certificate_back_until_it_is_gone(portal: Portal, own_site: Callable[..., Site]) -> None:
    home, far, officer = portal.node, own_site(), portal.privacy_officer()
    names = {"orders": BY_KEY, "visits": BY_KEY, "weather": {}}
    for name, settings in names.items():
        links.create(home, name, settings=settings)
        links.produce(home, name, [(b"canary", b"1"), (b"bob", b"2")])
    far.myelin("link", "create", "dr", "--source", home.bootstrap, "--topics", ",".join(names))
    for name in names:
        links.until_mirrored(home, far, name)
    there = f"in cluster {links.tool(far, 'link', 'list')['clusterId']}"
    home.myelin("topic", "delete", "visits", "weather", "--yes")
    # The new topic has no subject, which says nothing about the mirror of the old one.
    links.create(home, "visits")
    assert "mirror, formerly" in home.myelin("topic", "copies", "visits").stdout

    request = carry_out(officer, "erase")
    assert [one["name"] for one in request["verdict"]["checks"] if one["result"] != "passed"] == ["topics"], request["report"]
    assert f"The copy visits {there}." in request["report"] and "weather" not in request["report"]
    assert "'myelin link forget dr --deleted --topics visits'" in request["report"]
    assert (links.values(far, "orders"), links.values(far, "visits")) == ([b"2"], [b"1", b"2"])

    far.myelin("link", "alter", "dr", "--remove-topics", "visits")
    far.myelin("topic", "delete", "visits", "--yes")
    # A paused link announces nothing, so only --topics keeps its other mirrors known.
    far.myelin("link", "pause", "dr")
    home.myelin("link", "forget", "dr", "--deleted", "--topics", "visits", "--yes")
    known = links.tool(home, "link", "list")
    assert [[one["topic"] for one in known[kind]] for kind in ("copies", "formerCopies")] == [["orders"], ["weather"]]
    far.myelin("link", "resume", "dr")
    answered(officer.post(f"privacy-requests/{request['id']}/repeat"), 202)
    certificate = finished(officer, request["id"])["report"]
    assert certificate.startswith("Certificate of erasure") and f"visits {there}" not in certificate, certificate
    assert f"  orders {there}, read by the subject only, in its source's order: erased: subject 1\n" in certificate


@pytest.mark.long
def test_a_person_is_found_and_erased_among_ten_thousand_topics(portal: Portal) -> None:
    node, officer = portal.node, portal.privacy_officer()
    names = [f"topic-{number}" for number in range(TOPICS)]
    # More than a request orders at a time, and more than a cluster keeps of finished orders.
    named = names[::25]
    admin = AdminClient(links.quiet(node))
    for start in range(0, TOPICS, 500):
        batch = [NewTopic(name, 1, config=BY_KEY if name in named else {}) for name in names[start:start + 500]]
        for made in admin.create_topics(batch, request_timeout=PATIENCE, operation_timeout=PATIENCE).values():
            made.result()
    producer = Producer(links.quiet(node))
    for name in named:
        for key in ("canary", "bob"):
            producer.produce(name, key, key)
    assert producer.flush(PATIENCE) == 0

    for kind, result in (("find", "found: subject 1 (1 record)"), ("erase", "erased: subject 1"), ("find", "nothing found")):
        request = carry_out(officer, kind, seconds=10 * PATIENCE)
        assert (request["state"], request["progress"]["placeCount"]) == ("done", TOPICS), request["verdict"]
        assert request["report"].count(f", read by key: {result}\n") == len(named)
    assert f"records that the portal has read and decoded: {len(named)}\n" in request["report"]
    assert links.values(node, named[-1]) == [b"bob"]
