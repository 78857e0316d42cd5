# SPDX-License-Identifier: Apache-2.0
"""A privacy officer finds, exports and erases people in all topics and environments at once."""

import hashlib
import json
import re
from collections.abc import Iterator
from contextlib import closing
from pathlib import Path

import pytest

from harness.erasure import finished, request_privacy
from harness.portal.api import Account, Pages
from harness.portal.regions import LinkedPortal, notices, until_copied
from harness.portal.tenant_clients import Team, answered
from harness.producer import Producer
from harness.waiting import PATIENCE, until

BY_KEY = {"myelin.erasure.subject": "key"}
SALE = {"type": "record", "name": "Sale", "fields": [{"name": "card", "type": "string"}, {"name": "cents", "type": "long"}]}


@pytest.fixture(scope="module")
def portal() -> Iterator[LinkedPortal]:
    with closing(LinkedPortal()) as portal:
        yield portal.link()


@pytest.fixture(scope="module")
def officer(portal: LinkedPortal) -> Account:
    return portal.privacy_officer()


def test_find_export_and_erase_agree_and_a_possible_hit_keeps_the_certificate_back(portal: LinkedPortal, officer: Account) -> None:
    shop, reports = Team(portal, "shop"), Team(portal, "reports")
    orders, notes = shop.topic("everywhere", settings=BY_KEY), shop.topic("notes", classification="personal")
    sales = shop.topic("sales", maskedFields=["card"], settings={"myelin.erasure.subject": "field:card"}, partitions=2)
    weather, sums = shop.topic("weather"), reports.topic("sums")
    answered(shop.account.post(f"topics/{sales}/schemas/value/versions", {"schema": json.dumps(SALE)}), 201)
    for card in ("canary-1", "bob"):
        assert shop.account.post(f"topics/{sales}/records", {"value": json.dumps({"card": card, "cents": 4711})}).ok
    till, daily = shop.application("till"), reports.application("daily")
    assert not till.write(orders, [{"key": key, "value": "paid"} for key in ("canary-1", "bob", "canary-2")])
    aborting = Producer(till.config | {"transactional.id": f"{shop.name}.tx"})
    aborting.init_transactions(PATIENCE)
    aborting.begin_transaction()
    aborting.produce(orders, key="canary-2", value="never paid")
    assert aborting.flush(PATIENCE) == 0
    aborting.abort_transaction(PATIENCE)
    assert not till.write(notes, [{"value": '{"about": "canary-2"}'}]) + till.write(weather, [{"key": "canary-1", "value": "1"}])
    shop.grant(daily, orders)
    daily.read(orders, 3, "daily")
    assert not daily.write(sums, [{"value": "1"}])
    until(lambda: sums in shop.account.get(f"topics/{orders}/impact").text)
    until_copied(shop, orders)

    people = "canary-1", "canary-nobody", "canary-2"
    find, export = (request_privacy(officer, kind, *people) for kind in ("find", "export"))
    found = finished(officer, find)
    home = next(environment for environment, topic in found["places"] if topic == sales)
    seen = {place: (one["reason"], one["found"], one["possible"]) for place, one in found["places"].items()}
    assert seen == {
        (home, orders): ("named", [1, 3], []), ("overseas", orders): ("copy", [1, 3], []), (home, sales): ("named", [1], []),
        (home, notes): ("personal", [], [3]), (home, sums): ("derived", [], []), (home, weather): ("everywhere", [], [1])}
    assert (found["state"], found["notFound"]) == ("incomplete", [2])

    finished(officer, export)
    download = f"privacy-requests/{export}/export"
    assert officer.read_only().get(download).status_code == 403
    lines = [json.loads(line) for line in officer.get(download).text.splitlines()]
    assert [(one["topic"], one["subjects"], one["value"], one["isAborted"]) for one in lines if one["environment"] == home] == [
        (orders, [1], "paid", False), (orders, [3], "paid", False), (orders, [3], "never paid", True),
        (sales, [1], {"card": "canary-1", "cents": 4711}, False)]

    erase = request_privacy(officer, "erase", *people, reference="PRIVACY-2")
    erased = finished(officer, erase)
    assert (erased["state"], erased["isCertified"], erased["result"]) == ("incomplete", False, "unknown"), erased
    assert [one["name"] for one in erased["verdict"]["checks"] if one["result"] != "passed"] == ["possible"], erased
    assert "NOT CERTIFIED" in answered(officer.get(f"privacy-requests/{erase}/report"))["text"]
    assert {place for place, one in erased["places"].items() if "order" in one} == {(home, orders), (home, sales)}
    assert len(shop.get(f"topics/{notes}/records")["items"]) == 1
    assert all(json.loads(line)["isGone"] for line in officer.get(download).text.splitlines())

    assert shop.account.call("PATCH", f"topics/{notes}", {"settings": {"myelin.erasure.subject": "field:about"}}).ok
    assert shop.account.call("PATCH", f"topics/{weather}", {"settings": BY_KEY}).ok
    answered(officer.post(f"privacy-requests/{erase}/repeat"), 202)
    erased = finished(officer, erase)
    assert erased["isCertified"] and erased["notFound"] == [2], erased
    assert {place: one["erased"] for place, one in erased["places"].items()} == {
        place: found + possible for place, (_, found, possible) in seen.items()}
    counts = {place: one.get("erasedRecords", 0) for place, one in erased["places"].items()}
    assert [counts[home, topic] for topic in (orders, sales, notes, sums)] == [3, 1, 1, 0]
    assert erased["summary"].startswith(f"Erased {sum(counts.values())} records from {orders} in ")
    assert erased["summary"] in Pages(portal.address, officer).text(f"/privacy-requests/{erase}").partition("<h2>Request")[0]
    assert erased["summary"] in portal.tool(officer, "privacy", "show", erase).stdout
    certificate = portal.tool(officer, "privacy", "report", erase).stdout
    assert certificate.startswith("Certificate of erasure") and hashlib.sha256(certificate.encode()).hexdigest() == erased["reportHash"]
    assert [len(shop.get(f"topics/{topic}/records")["items"]) for topic in (orders, sales, notes, weather)] == [1, 1, 0, 0]

    until(lambda: notices(reports, "erasure.ordered") and notices(shop, "erasure.certified"))
    assert any("is certified" in one["text"] for one in answered(officer.get("notices"))["items"])
    assert len(answered(officer.get("erasures"))["items"]) >= 5
    until(lambda: erased["reportHash"] in json.dumps(portal.audit()))
    audit = json.dumps(portal.audit())
    assert "GET /api/v1/privacy-requests/{privacy}/export" in audit
    rows = portal.node.myelin("topic", "consume", "_portal", "--from", "earliest").stdout
    assert "PRIVACY-2" in rows and "canary" not in rows + audit + certificate + "".join(portal.node.errors)


@pytest.mark.long
def test_the_tool_names_the_lines_that_were_not_found_and_saves_an_export(portal: LinkedPortal, officer: Account, tmp_path: Path) -> None:
    shop = Team(portal, "shop")
    topic, people, saved = shop.topic("orders", settings=BY_KEY), tmp_path / "people.csv", tmp_path / "records.jsonl"
    assert not shop.application("till").write(topic, [{"key": "dora", "value": "x" * 100_000}] * 30)
    people.write_text("city;customer\r\nRome;dora\r\nOslo;emil\r\n")
    arguments = "--subjects-file", str(people), "--column", "customer"
    assert "would erase the records of 2 people" in portal.tool(officer, "privacy", "erase", *arguments, "--dry-run").stdout
    assert portal.tool(shop.account, "privacy", "find", *arguments, check=False).returncode == 1
    done = portal.tool(officer, "privacy", "export", *arguments, "--wait", "--output", "json")
    request = json.loads(done.stdout)["id"]
    assert "not found: line 3" in done.stderr
    portal.tool(officer, "privacy", "download", request, "--to", str(saved))
    assert [json.loads(line)["offset"] for line in saved.read_text().splitlines()] == list(range(30))
    assert request in portal.tool(officer, "privacy", "list", "--state", "done").stdout
    assert "/export" in portal.tool(officer, "privacy", "audit", "--resource", f"privacy*:{request}").stdout


@pytest.mark.long
def test_a_former_mirror_in_an_environment_is_erased_there_and_certified() -> None:
    with closing(LinkedPortal()) as portal:
        shop, officer = Team(portal.link(), "shop"), portal.privacy_officer()
        orders = shop.topic("everywhere", settings=BY_KEY)
        assert not shop.application("till").write(orders, [{"key": "gina", "value": "paid"}])
        until_copied(shop, orders)
        portal.overseas.myelin("link", "delete", "home", "--yes")
        erased = finished(officer, request_privacy(officer, "erase", "gina"))
        assert erased["isCertified"] and erased["places"]["overseas", orders]["erased"] == [1], erased


@pytest.mark.long
def test_the_search_leads_to_the_pages_and_their_form_makes_a_request(portal: LinkedPortal, officer: Account) -> None:
    for word in ("privacy", "erasure", "GDPR"):
        for account, paths in ((officer, {"/privacy-requests", "/erasures"}), (portal.account(), {"/erasures"})):
            assert {hit["path"] for hit in answered(account.get("search", params={"q": word, "kind": "page"}))["items"]} == paths
    pages, form = Pages(portal.address, officer), "/privacy-requests/new"
    assert "Type erase to confirm" in pages.submit(form, form, kind="erase", subjects="fred")
    assert "Line 1" in pages.submit(form, form, kind="find", subjects="4.00638E+12")
    request = re.search(r"Privacy request (\w{12})", pages.submit(form, form, kind="find", subjects="fred"))[1]
    assert finished(officer, request)["state"] == "done"
    assert "No record of these people" in pages.text(f"/privacy-requests/{request}")
    assert request in pages.text("/privacy-requests") and "POST /privacy-requests/new" in pages.text("/admin/audit")
    assert "Teams and quotas" not in pages.text("/admin/audit") + pages.text("/admin")
