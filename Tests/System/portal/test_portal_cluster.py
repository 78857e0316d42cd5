# SPDX-License-Identifier: Apache-2.0
"""The Cluster page, on a cluster of real processes."""

import re
from collections.abc import Callable

import pytest

from harness.cluster import Cluster
from harness.portal.api import Account, Pages
from harness.portal.tenant_clients import answered
from harness.waiting import until

TABS = ["/cluster", "/cluster/partitions", "/cluster/reassignments", "/cluster/links", "/cluster/settings"]


@pytest.mark.long
def test_the_page_shows_a_broker_that_stops_and_refuses_a_member(own_cluster: Callable[..., Cluster]) -> None:
    settings = {"myelin.portal.password.cost": 4, "myelin.balance.interval.ms": 1000, "myelin.balance.enable": "false"}
    cluster = own_cluster(brokers=3, portals=1, settings=settings)
    address = cluster.node("portal", 1)["portal"]
    admin, member = Account(address, "root@example.com"), Account(address, "ann@example.com")
    operator, stranger = Pages(address, admin), Pages(address, member)
    cluster.create("orders", partitions=3)

    def measured() -> bool:
        cluster.myelin("topic", "produce", "orders", input="paid\n")
        latest = answered(admin.get("cluster/history"))["latest"]
        return bool(latest.get("bytesInPerSecond", 0) > 0 and "produceP99Milliseconds" in latest)

    until(measured)
    assert "3 of 3 up" in operator.words("/cluster")
    for tab in TABS:
        assert operator.session.get(address + tab).status_code == 200, tab
        for headers in ({}, {"Refresh-Part": "cluster-state"}):
            assert stranger.session.get(address + tab, headers=headers).status_code == 403, tab
    assert member.get("cluster/history").status_code == 403

    # The first two brokers can create an internal topic before the third has joined.
    for topic in ("__audit", "__usage", "_portal", "_portal_usage"):
        cluster.until_in_sync(topic)
    token = re.findall(r'name="csrf" value="(\w+)"', stranger.text("/account"))[0]
    assert stranger.session.post(f"{address}/cluster/drain", data={"csrf": token, "broker": "3"}).status_code == 403
    token = re.findall(r'name="csrf" value="(\w+)"', operator.text("/account"))[0]
    for broker, refusal in (("3", "Add a broker first"), ("9", "broker of the cluster")):
        assert refusal in operator.session.post(f"{address}/cluster/drain", data={"csrf": token, "broker": broker}).text

    cluster.stop("broker", 3)
    until(lambda: "Broker 3 Down" in operator.words("/cluster") and "Broker 3 is fenced" in operator.words("/cluster"))
    assert "2 of 3 up" in operator.words("/cluster")
    until(
        lambda: re.search(r"Size orders 0 Under-replicated \d [\d, ]+ 3 ", operator.words("/cluster/partitions")),
        facts=lambda: operator.words("/cluster/partitions"))
    stopped = answered(admin.get("cluster"))["brokers"][2]
    assert not {"cpuPercent", "diskUsedPercent", "bytesInPerSecond"} & stopped.keys()
