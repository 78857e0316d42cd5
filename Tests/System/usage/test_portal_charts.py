# SPDX-License-Identifier: Apache-2.0
"""Traffic and lag are drawn by the minute, under the fixed tabs of a product."""

import json
from typing import Any

import pytest

from harness.portal.api import Portal
from harness.portal.browser import NARROW, WIDE
from harness.portal.command_line import tool
from harness.portal.products import described_topic, published
from harness.portal.tenant_clients import Team
from harness.waiting import PATIENCE, until

PORTAL_SETTINGS = {"myelin.usage.interval.ms": 200, "group.initial.rebalance.delay.ms": 0}
TABS = "[...document.querySelectorAll('main > .tabs a')]"


@pytest.mark.long
def test_a_product_has_the_fixed_tabs_and_its_charts_have_the_minutes_of_the_api(portal: Portal, browser: Any) -> None:
    tills = Team(portal, "tills")
    topic, record = described_topic(tills, "orders")
    product, till = published(tills, "sales", [topic]), tills.application("till")
    assert not till.write(topic, [record] * 37)
    till.read(topic, 10, "sums")

    browser.sign_in(tills.account)
    browser.visit(f"products/{product}")
    assert browser.run(f"{TABS}.map(tab => tab.text)") == [
        "Overview", "Records", "Schema", "Consumers", "Partitions", "Lineage", "Access", "Settings"]
    for tab, page in (("Schema", "Contract"), ("Access", "Terms"), ("Settings", "Erasure")):
        browser.click(f"={tab}")
        browser.click(f"={page}")
        assert browser.text("main > .tabs [aria-current]") == tab and browser.run("document.title").startswith(page)
    browser.show(NARROW)
    assert len(set(browser.run(f"{TABS}.map(tab => tab.offsetTop)"))) == 1
    browser.show(WIDE)

    # A minute appears when it is over.
    group = f"groups/{tills.name}.sums"
    until(lambda: sum(one["records"] for one in tills.get(f"topics/{topic}/traffic")["items"]) == 37, seconds=60 + PATIENCE)
    until(lambda: len(tills.get(f"{group}/history", period="hours")["items"]) > 1, seconds=60 + PATIENCE)
    samples = json.loads(tool(portal, tills.account, "topic", "traffic", topic, "--output", "json").stdout)["samples"]
    assert sum(one["records"] for one in samples) == 37
    traffic, lag = ("Written", f"{round(max(one['records'] for one in samples) / 60, 2)} records/s at most"), ("Lag", "at most")
    pages = {"product": (f"products/{product}", traffic), "group": (group, lag),
             "consumers": (f"topics/{topic}/groups", lag), "topic": (f"topics/{topic}", traffic)}
    for name, (path, (title, figure)) in pages.items():
        browser.reload_until(path, title)
        assert figure in browser.run("document.querySelector('.plot .drawn').ariaLabel")
        browser.screenshots(f"chart-{name}")
    browser.check()
    browser.click("=7 d")
    assert browser.text("#period [aria-current]") == "7 d" and "records/s at most" in browser.run("document.querySelector('.plot .drawn').ariaLabel")
