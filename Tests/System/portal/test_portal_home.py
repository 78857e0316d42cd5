# SPDX-License-Identifier: Apache-2.0
"""The map on Home against the lineage that the API gives the same people. Unit tests have the random companies."""

import re

from harness.portal.api import Account, Pages, Portal
from harness.portal.tenant_clients import Team, values
from harness.waiting import until

PORTAL_SETTINGS = {"myelin.usage.interval.ms": 200}
# Each flow's ends, and whether its volume shows.
Flows = dict[tuple[str, str], bool]


def lineages(account: Account, topics: list[str]) -> Flows:
    flows: Flows = {}
    for answer in (account.get(f"topics/{topic}/lineage", params={"depth": 10}) for topic in topics):
        for edge in answer.json()["graph"]["edges"] if answer.ok else []:
            ends = (edge["from"].partition(":")[2], edge["to"].partition(":")[2])
            flows[ends] = flows.get(ends, False) or "records" in edge
    return flows


def table(pages: Pages) -> Flows:
    rows = re.findall(r"<tr>(.*?)</tr>", pages.text("/?view=table").partition("<tbody>")[2], re.DOTALL)
    cells = [[re.sub(r"<[^>]*>", " ", cell).split()[0] for cell in re.findall(r"<t[dh][^>]*>(.*?)</t[dh]>", row, re.DOTALL)] for row in rows]
    return {(start, end): rate != "–" for start, end, rate, _ in cells}


def test_the_map_is_the_union_of_the_lineages_that_a_person_may_open(portal: Portal) -> None:
    shop, stock, board, rival = (Team(portal, name) for name in ("shop", "stock", "board", "rival"))
    topics = orders, counts = [shop.topic("orders"), stock.topic("counts")]
    till, counter, report, spy = shop.application("till"), stock.application("counter"), board.application("report"), rival.application("prices")
    assert not till.write(orders, values(5)) and not counter.write(counts, values(5))
    for owner, reader, topic in ((shop, counter, orders), (shop, spy, orders), (stock, report, counts)):
        owner.grant(reader, topic)
        reader.read(topic, 5, "main", partition=0)
    until(lambda: len(lineages(portal.administrator, topics)) == 5)

    assert lineages(board.account, topics) == {
        (till.name, orders): False, (orders, counter.name): False, (counter.name, counts): True, (counts, report.name): True}
    for account in (portal.administrator, shop.account, stock.account, board.account, rival.account, portal.account()):
        assert table(Pages(portal.address, account)) == lineages(account, topics), account.email

    pages = Pages(portal.address, board.account)
    for address in ("/", "/?view=teams", f"/?team={shop.name}", "/?domain=-"):
        assert shop.name in pages.text(address) and rival.name not in pages.text(address)
    assert "You can see no flows of this team" in pages.text(f"/?team={rival.name}")
    assert "You can see no flows of this team" in pages.text("/?team=nobody")
