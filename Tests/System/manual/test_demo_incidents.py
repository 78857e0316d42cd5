# SPDX-License-Identifier: Apache-2.0
"""Each incident of the tour's section "Be on call" is found from Home, and is fixed or explained in the portal."""

import json
from contextlib import closing
from datetime import timedelta

import pytest

from harness.portal.tenant_clients import answered
from harness.portal.visitor import Visitor
from harness.waiting import PATIENCE, until
from manual.running_demo import running_demo

FILE_TIME = timedelta(minutes=15)
# The source writes for three minutes, and is called silent after two more.
SILENCE_SECONDS = 360


@pytest.mark.long
def test_five_incidents_are_found_from_home() -> None:
    with running_demo("--incidents") as demo, closing(Visitor(demo.administrator.address)) as browser:
        def open_from_home(title: str, seconds: float = PATIENCE) -> None:
            """It takes two clicks if the row is behind "Show all"."""
            row = f"[...document.querySelectorAll('#attention li')].find(one => one.innerText.startsWith({json.dumps(title)}))"
            link = until(
                lambda: browser.visit("?attention=all") or browser.run(f"{row}?.querySelector('a').href"), title, browser.text,
                seconds=seconds)
            browser.screenshots("incidents-home")
            browser.open(link)

        browser.visit("")
        browser.continue_as("sara")
        sara = demo.person("sara")

        open_from_home("Logins as marketing.reports fail")
        assert "The password is wrong" in browser.text("#clients")

        open_from_home("marketing.segments is refused on fulfilment.orders")
        browser.fill("#purpose", "Group the customers")
        browser.click("=Ask for access")
        (request,) = answered(demo.person("mei").get("requests", params={"open": "true"}))["items"]
        answered(demo.person("mei").post(f"requests/{request['id']}/approve"))
        until(lambda: any(one["readTopics"] for one in answered(sara.get("clients", params={"user": "marketing.segments"}))["clients"]))

        open_from_home("marketing.tracker is throttled")
        assert "8.0 KiB/s for its team" in browser.text("#clients") and "click-tracker" in browser.text("#clients")

        open_from_home("Alert: marketing.late-coupons", PATIENCE + 60)
        browser.reload_until("groups/marketing.mailer", "Move to dead letters")
        assert "C-0004" in browser.text("#next-record")
        browser.click("=Move to dead letters")
        browser.wait_for("main", "Move the record")
        browser.click("=Move the record")
        assert "The record is in the dead-letter topic" in browser.text()
        assert ["ten" in letter["value"] for letter in answered(sara.get("topics/marketing.coupons.dlt/dead-letters"))["items"]] == [True]
        until(lambda: answered(sara.get("tenants/marketing/alerts/late-coupons"))["state"] == "ok", "the alert has ended")

        open_from_home("marketing.sign-ups has fallen silent", PATIENCE + SILENCE_SECONDS)
        assert "marketing.sign-up-form" in browser.text()
        browser.screenshots("incidents-silent")
