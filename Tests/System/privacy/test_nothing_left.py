# SPDX-License-Identifier: Apache-2.0
"""An erasure passes only if nothing is left: no dead letter, no other letter case, and no older value of a key."""

import json
from collections.abc import Callable, Iterator
from contextlib import closing
from pathlib import Path

import pytest

from harness import links
from harness.erasure import BY_KEY, SETTINGS, erase_and_wait, finished, holders, request_privacy
from harness.links import Site
from harness.portal.api import Portal
from harness.portal.tenant_clients import Team
from harness.waiting import until

BY_HOLDER = {"myelin.erasure.subject": "field:holder"}
TIERED = {"remote.storage.enable": "true", "local.retention.ms": "1", "retention.ms": "-1"}


@pytest.fixture(scope="module")
def portal() -> Iterator[Portal]:
    with closing(Portal()) as portal:
        yield portal


def seat(number: int, holder: str) -> tuple[bytes, bytes]:
    return b"seat-%d" % number, json.dumps({"holder": holder}).encode()


def test_a_programs_dead_letters_inherit_masks_and_erasures_by_their_headers(portal: Portal) -> None:
    shop, other = Team(portal, "shop"), Team(portal, "other")
    orders, letters, foreign = shop.topic("orders", maskedFields=["card"], settings=BY_KEY), shop.topic("dlq"), other.topic("dlq")
    letter = {"value": '{"card": 4711}', "headers": {"__connect.errors.topic": orders}}
    assert not shop.application("job").write(letters, [letter | {"key": "dora"}, letter | {"key": "emil"}, {"key": "emil", "value": "1"}])
    until(lambda: shop.get(f"topics/{letters}")["maskedFields"] == ["card"])
    assert erase_and_wait(portal.node, orders, "dora")["verdict"]["result"] == "passed"
    # The record without the header may be about somebody else.
    assert erase_and_wait(portal.node, orders, "emil")["verdict"]["result"] == "unknown"
    assert links.values(portal.node, letters) == [b"1"]

    # A producer that may not read the origin declares nothing, so only the last scan finds its letter.
    assert not other.application("job").write(foreign, [letter | {"key": "fred"}, letter | {"key": "gina"}])
    assert foreign not in portal.node.myelin("topic", "copies", orders).stdout
    officer = portal.privacy_officer()
    erased = finished(officer, request_privacy(officer, "erase", "fred"))
    assert erased["isCertified"] and len(links.values(portal.node, foreign)) == 1, erased


def test_other_letter_case_keeps_the_certificate_back_until_each_spelling_is_erased(portal: Portal) -> None:
    shop, officer = Team(portal, "shop"), portal.privacy_officer()
    topic, spellings = shop.topic("orders", settings=BY_KEY), ["Ann@example.com", "ann@example.com", "ann@EXAMPLE.com"]
    assert not shop.application("till").write(topic, [{"key": key, "value": "1"} for key in spellings])
    erased = finished(officer, request_privacy(officer, "erase", spellings[0]))
    doubts = {check["name"]: json.dumps(check) for check in erased["verdict"]["checks"] if check["result"] != "passed"}
    assert erased["result"] == "unknown" and list(doubts) == ["possible", "orders"], erased
    assert topic in doubts["possible"] and "partition 0, offset 1" in doubts["possible"]
    assert finished(officer, request_privacy(officer, "erase", *spellings))["isCertified"] and not shop.get(f"topics/{topic}/records")["items"]


def test_the_older_value_of_an_erased_key_leaves_the_tier_and_a_mirror_that_lags(own_site: Callable[..., Site], tmp_path: Path) -> None:
    home, far = own_site(settings=SETTINGS | {"myelin.store.url": f"file://{tmp_path}/store"}), own_site()
    links.create(home, "seats", 1, BY_HOLDER | TIERED | {"cleanup.policy": "compact", "min.compaction.lag.ms": "86400000"})
    links.produce(home, "seats", [seat(1, "seller-bob"), seat(2, "cy")])
    home.myelin("tier", "flush", "seats")
    far.myelin("link", "create", "dr", "--source", home.bootstrap, "--topics", "seats")
    links.until_mirrored(home, far, "seats")
    far.myelin("link", "pause", "dr")
    links.produce(home, "seats", [seat(1, "ann")])
    assert holders(tmp_path / "store", b"seller-bob")

    order = links.tool(home, "erase", "start", "--topic", "seats", "--subject", "ann", "--yes")["id"]
    far.myelin("link", "resume", "dr")
    assert links.tool(home, "erase", "status", order, "--wait")["verdict"]["result"] == "passed"
    assert links.values(home, "seats") == links.values(far, "seats") == [seat(2, "cy")[1]]
    assert not holders(tmp_path / "store", b"seller-bob")
