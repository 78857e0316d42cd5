# SPDX-License-Identifier: Apache-2.0
"""A team with a masked grant gets no masked value, from a Kafka client or from the portal."""

import base64
import json
import re
from contextlib import closing
from pathlib import Path
from typing import Any

import pytest

from harness.portal.api import Account, Pages, Portal
from harness.portal.tenant_clients import Team, answered, numbers
from harness.waiting import until

CARD = "card-4711"
PORTAL_SETTINGS = {"myelin.usage.interval.ms": 200, "group.initial.rebalance.delay.ms": 0, "myelin.audit.enable": "true"}


class Shop:
    """`tills` has a topic with one sale, whose card is masked. `ads` has an application."""

    def __init__(self, portal: Portal) -> None:
        self.portal, self.tills, self.ads = portal, Team(portal, "tills"), Team(portal, "ads")
        self.topic = self.tills.topic("sales", classification="personal", maskedFields=["card"])
        self.till, self.offers = self.tills.application("till"), self.ads.application("offers")
        self.sale = json.dumps({"cents": 250, "card": CARD})
        assert not self.till.write(self.topic, [{"key": "Frome", "value": self.sale}])

    def ask(self, status: int = 202, **more: Any) -> Any:
        wish = {"application": self.offers.name, "operation": "read", "purpose": "Sums"} | more
        return answered(self.ads.account.post(f"topics/{self.topic}/access", wish), status)

    def grant(self, **more: Any) -> str:
        request = self.ask(**more)["request"]
        answered(self.tills.account.post(f"requests/{request}/approve", {"masked": more.get("masked")}))
        return request

    def gets_card(self) -> bool:
        (record,) = self.offers.read(self.topic, 1, f"sums-{next(numbers)}", errors=[], partition=0)
        assert json.loads(record.value())["cents"] == 250
        return CARD.encode() in record.value()

    def operations(self) -> list[str]:
        rules = json.loads(self.portal.node.myelin("acl", "list", "--output", "json").stdout)["rules"]
        return [rule["operation"] for rule in rules if (rule["principal"], rule["resourceName"]) == (f"User:{self.offers.name}", self.topic)
                and rule["operation"].startswith("read")]

    def tool(self, account: Account, *arguments: str) -> str:
        token = account.session.headers["authorization"].removeprefix("Bearer ")
        return self.portal.node.myelin(*arguments, environment={"MYELIN_PORTAL": self.portal.address, "MYELIN_TOKEN": token}).stdout


@pytest.fixture
def shop(portal: Portal) -> Shop:
    return Shop(portal)


@pytest.mark.parametrize("has_schema", [False, True])
def test_the_portal_shows_and_finds_no_more_than_the_broker_gives(shop: Shop, has_schema: bool) -> None:
    path, hidden = f"topics/{shop.topic}/records", base64.b64encode(shop.sale.encode()).decode()
    value = json.dumps({"cents": 250, "card": CARD, "copy": hidden}).encode()
    if has_schema:
        fields = [{"name": "pan", "aliases": ["card"], "type": "string"}, {"name": "copy", "type": "string"}]
        schema = {"schema": json.dumps({"type": "record", "name": "Sale", "fields": fields})}
        version = answered(shop.tills.account.post(f"topics/{shop.topic}/schemas/value/versions", schema), 201)
        value = version["id"].to_bytes(5) + b"".join(bytes([2 * len(text)]) + text.encode() for text in (CARD, hidden))
    headers = {
        "h": CARD, "note": "paid by CARD 4711", CARD: "name", "json": json.dumps({"ref": CARD}), "trace": "7f3a",
        "app.error.message": "4711 is short", "__connect.errors.topic": "gone", "__connect.errors.connector.name": CARD}
    sent = [(None, value), (json.dumps({"ref": CARD}), value), ("order-7", f"paid by {CARD}"), ("order-8", value)]
    assert not shop.till.write(shop.topic, [{"key": key, "value": value, "headers": headers} for key, value in sent])
    shop.grant(masked=True)
    given = {one.offset(): one for one in shop.offers.read(shop.topic, 5, "sums", errors=[], partition=0)}
    shown = {one["offset"]: one for one in shop.ads.get(path)["items"]}
    assert sorted(given) == [0, 1, 2, 3, 4] and (given[3].key(), given[3].headers()) == (None, [("myelin.withheld", b"true")])
    assert (shown[3]["key"], shown[3]["value"], shown[3].get("headers") or {}) == ("•••", "•••", {})
    for offset in (1, 2, 4):
        expected = {name: (text or b"").decode() or "•••" for name, text in given[offset].headers()}
        assert shown[offset]["headers"] == expected and (expected["h"], expected["trace"]) == ("•••", "7f3a")
        assert shown[offset].get("key") == (given[offset].key() and given[offset].key().decode())
    answers = [shop.ads.get(f"topics/{shop.topic}/dead-letters"), shown]
    texts = [json.dumps(answers), shop.ads.account.get(f"{path}/download?format=csv").text]
    assert not any(re.search(rf"(?i)card.?4711|{hidden[:32]}", text) for text in texts)
    for query in ({"contains": "4711"}, {"header": f"h={CARD}"}, {"header": CARD}, {"key": sent[1][0]}, {"contains": hidden}):
        assert shop.ads.get(path, **query)["items"] == [], query
    assert len(shop.ads.get(path, header="trace=7f3a")["items"]) == 3


def test_a_grant_is_masked_unless_both_sides_choose_otherwise(shop: Shop) -> None:
    owner, request = shop.tills.account, shop.ask()["request"]
    assert "masks" not in shop.ads.get(f"requests/{request}")
    assert re.search(rf"only in full\s+{shop.topic}: card", shop.tool(owner, "request", "describe", request))
    assert "has asked for masked access" in answered(owner.post(f"requests/{request}/approve", {"masked": False}), 409)["detail"]
    assert f"reads {shop.topic} without card" in shop.tool(owner, "request", "approve", request)
    assert shop.operations() == ["read-masked"] and not shop.gets_card()
    assert [one["masked"] for one in shop.tills.get(f"topics/{shop.topic}")["access"]] == [True]
    until(lambda: any("access=masked" in str(one) and request in str(one) for one in shop.portal.audit()))

    full = shop.tool(shop.ads.account, "request", "access", shop.offers.name, shop.topic, "--unmasked", "--purpose", "Fraud").split()[1]
    assert "in full, with card" in shop.tool(owner, "request", "approve", full, "--unmasked")
    assert shop.operations() == ["read"] and shop.gets_card()
    assert shop.ads.account.post(f"requests/{full}/mask").status_code == 403
    shop.tool(owner, "request", "mask", full)
    assert shop.operations() == ["read-masked"] and not shop.gets_card()

    # An operator's rule stays, and the portal says what it means.
    shop.portal.node.myelin("acl", "allow", "--user", shop.offers.name, "--operation", "read", "--topic", f"{shop.tills.name}.*")
    (warning,) = shop.tills.get(f"requests/{full}")["warnings"]
    assert f"in full: the cluster has the ACL 'allow read on topic {shop.tills.name}.*" in warning


def test_a_new_mask_applies_to_a_full_grant_unless_the_owner_confirms_it(shop: Shop) -> None:
    owner, request = shop.tills.account, shop.grant(masked=False)
    shop.tool(owner, "request", "unmask", request, "--field", "phone")
    answered(owner.call("PATCH", f"topics/{shop.topic}", {"maskedFields": ["card", "phone?"]}))
    assert shop.operations() == ["read"]
    answered(owner.call("PATCH", f"topics/{shop.topic}", {"maskedFields": ["card", "phone?", "name?"]}))
    assert shop.operations() == ["read-masked"] and not shop.gets_card()
    assert shop.ads.get(f"topics/{shop.topic}/records")["items"] and request in owner.get("notices").text
    page = f"/requests/{request}"
    Pages(shop.portal.address, owner).submit(page, f"{page}/unmask")
    assert shop.operations() == ["read"] and shop.gets_card()


def test_an_operators_mask_holds_when_the_command_returns(shop: Shop) -> None:
    def mask(fields: str) -> list[str]:
        shop.portal.node.myelin("topic", "alter", shop.topic, "--set", f"myelin.masked.fields={fields}")
        return shop.operations()
    owner, request = shop.tills.account, shop.grant(masked=False)
    shop.tool(owner, "request", "unmask", request, "--field", "phone")
    assert mask("card,phone?") == ["read"]
    assert mask("card,phone?,name?") == ["read-masked"] and not shop.gets_card()
    until(lambda: shop.tills.get(f"requests/{request}")["masked"], "the portal has masked the grant too")
    assert shop.operations() == ["read-masked"]


def test_a_mask_that_matches_no_field_of_the_records_is_refused(shop: Shop) -> None:
    topic, owner = shop.tills.topic("refunds"), shop.tills.account
    value = {"card_number": CARD, "note": json.dumps({"pin": 1}), "tags": [{"key": "phone", "value": "5"}]}
    assert not shop.till.write(topic, [{"value": json.dumps(value), "key": '{"who": 1}', "headers": {"ce_subject": "ann"}}])
    refusal = answered(owner.call("PATCH", f"topics/{topic}", {"maskedFields": ["card"]}), 422)
    assert "no field matches 'card' (nearest: card_number)" in refusal["detail"]
    answered(owner.call("PATCH", f"topics/{topic}", {"maskedFields": ["cardNumber", "note.pin", "phone", "who", "subject", "iban?"]}))


def test_masked_readers_wait_until_each_mask_has_matched_a_field(shop: Shop) -> None:
    wrong = shop.tills.topic("refunds", maskedFields=["crad"])
    right = shop.tills.topic("returns", maskedFields=["card"])
    for shop.topic in (wrong, right):
        assert "once each of its masks has matched" in shop.tills.get(f"requests/{shop.grant()}")["warnings"][0]
        assert shop.operations() == []
        assert not shop.till.write(shop.topic, [{"value": shop.sale}])
    until(lambda: shop.operations() == ["read-masked"], "the first record has matched the mask")
    assert not shop.gets_card()

    shop.topic = wrong
    until(lambda: "no field matches 'crad' (nearest: card)" in shop.tills.account.get("notices").text, "the owner is told")
    assert shop.operations() == [] and shop.ads.account.get(f"topics/{wrong}/records").status_code == 409
    request = shop.ask(application=None)["request"]
    assert "no field matches 'crad'" in answered(shop.tills.account.post(f"requests/{request}/approve"), 409)["detail"]


@pytest.mark.long
def test_the_forms_propose_masked(shop: Shop) -> None:
    asker, decider = Pages(shop.portal.address, shop.ads.account), Pages(shop.portal.address, shop.tills.account)
    assert re.search(r'name="operation"[^>]*>\s*<option value="read"[^>]*>Read records, without', asker.text(f"/topics/{shop.topic}/access"))
    page = f"/requests/{shop.ask(masked=False)['request']}"
    assert '<option value="true" selected>Masked' in decider.text(page) and f"card in {shop.topic}" in decider.text(page)
    assert f"card in {shop.topic}" not in asker.text(page)
    assert "It had asked for full access" in decider.submit(page, f"{page}/approve", masked="true")
    assert shop.operations() == ["read-masked"]


def test_no_feature_of_the_portal_gives_a_masked_reader_the_card(shop: Shop) -> None:
    dead, inbox, ads = shop.tills.topic("dead", maskedFields=["card"]), shop.ads.topic("inbox"), shop.ads.account
    assert not shop.till.write(dead, [{"value": shop.sale, "headers": {"myelin.dead.letter.topic": inbox}}])
    shop.grant(masked=True)
    wish = {"application": shop.offers.name, "operation": "read", "purpose": "Sums", "masked": True}
    answered(shop.tills.account.post(f"requests/{answered(ads.post(f'topics/{dead}/access', wish), 202)['request']}/approve"))
    pages = Pages(shop.portal.address, ads)
    for topic in (shop.topic, dead):
        texts = [ads.get(f"topics/{topic}/{path}").text for path in ("records", "records/download", "records/0/0", "dead-letters")]
        texts += [pages.text(f"/topics/{topic}{tab}") for tab in ("", "/records")]
        texts.append(ads.get(f"topics/{topic}/records/frames?ranges=0:0-1").content.decode(errors="replace"))
        assert all("250" in text and CARD not in text for text in texts)
        assert not shop.ads.get(f"topics/{topic}/records", contains=CARD)["items"]
    assert ads.post(f"topics/{dead}/dead-letters/resend", {"letters": [{"partition": 0, "offset": 0}]}).status_code == 403


def test_a_file_gets_a_masked_grant_for_a_product_and_renews_it_so(shop: Shop, tmp_path: Path) -> None:
    owner, file, product = shop.tills.account, tmp_path / "access.yaml", f"{shop.tills.name}.all"
    answered(shop.portal.administrator.call("PUT", "product-gate", {"factors": []}))
    answered(owner.post(f"tenants/{shop.tills.name}/products", {"name": "all", "topics": [shop.topic]}), 201)
    answered(owner.post(f"products/{product}/publish"))
    for terms in ({"expires": "2098-12-31"}, {"expires": "2099-12-31"}):
        file.write_text(json.dumps({"access": [{"application": shop.offers.name, "product": product, "purpose": "Sums"} | terms]}))
        shop.tool(shop.ads.account, "apply", "-f", str(file))
        (request,) = shop.tills.get("requests", open="true")["items"]
        answered(owner.post(f"requests/{request['id']}/approve"))
        assert shop.operations() == ["read-masked"]
    assert "masked: true" in shop.tool(shop.ads.account, "export", shop.ads.name)
    assert [one["masked"] for one in shop.tills.get(f"products/{product}")["readers"]] == [True]


@pytest.mark.long
def test_a_topic_shows_where_its_data_is(shop: Shop) -> None:
    dead, sums = shop.tills.topic("dead"), shop.ads.topic("sums")
    answered(shop.tills.account.call("PATCH", f"topics/{shop.topic}", {"settings": {"myelin.schema.dead.letter.topic": dead}}))
    shop.grant(masked=False)
    assert shop.gets_card() and not shop.offers.write(sums, [{"value": "250"}])
    until(lambda: len(shop.tills.get(f"topics/{shop.topic}/places")["places"]) == 3)
    places = shop.tills.get(f"topics/{shop.topic}/places")["places"]
    assert [(one["topic"], one["kind"], one["protection"]["classification"], len(one["warnings"])) for one in places] == [
        (shop.topic, "topic", "personal", 0), (dead, "dead-letters", "personal", 0), (sums, "inferred", "internal", 1)]
    assert f"warning: {sums}: It lacks" in shop.tool(shop.tills.account, "topic", "places", shop.topic)
    assert f"{sums} may hold its data, and is less protected" in Pages(shop.portal.address, shop.tills.account).text(f"/topics/{shop.topic}")
    seen = shop.portal.account().get(f"topics/{shop.topic}/places").text
    assert dead in seen and sums not in seen and "card" not in seen


def test_a_cluster_that_only_rehearses_its_acls_gets_no_masked_grant() -> None:
    with closing(Portal(**{"myelin.authorizer.rehearsal": "true"})) as portal:
        shop = Shop(portal)
        assert "only rehearses its ACLs" in shop.ask(409)["detail"]
        request = shop.ask(masked=False)["request"]
        assert "cannot enforce a masked grant" in shop.tills.get(f"requests/{request}")["warnings"][0]
        assert shop.tills.account.post(f"requests/{request}/approve").status_code == 409
