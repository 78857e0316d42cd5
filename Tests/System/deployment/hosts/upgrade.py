# SPDX-License-Identifier: Apache-2.0
"""An upgrade from the last release's package, playbook and folder, which first goes back once, and another while a broker is down."""

import re

from harness import manual

from .operator import M1, M2, M3, Operator, restarts
from .packages import CURRENT, NEXT, RELEASED
from .tenant import Tenant, install_with_stores


def upgrade(operator: Operator, brokers: list[int]) -> list[str]:
    """Checks that the nodes restart in turn, of the brokers only these. Returns the events before that."""
    active = operator.ask("cluster controllers")["controllerId"]
    operator.follow("deploy.md", "Upgrading")
    expected = restarts(
        *(f"m{n}.example.org myelin-controller" for n in sorted((1, 2, 3), key=lambda number: number == active)),
        *(f"m{n}.example.org myelin-broker@{n}" for n in brokers), f"{M2} myelin-lake", f"{M1} myelin-portal")
    events = operator.events()
    assert events[-len(expected):] == expected, events
    return events[:-len(expected)]


def there_and_back(operator: Operator, tenant: Tenant) -> None:
    """Before finalizing, the same steps install the last release again."""
    released = operator.run("myelin --version")
    with tenant.writing("trial-"):
        operator.placeholders["VERSION"] = lambda: CURRENT
        assert upgrade(operator, brokers=[1, 2, 3]) == []
        operator.placeholders["VERSION"] = lambda: RELEASED
        operator.run(f"apt-get install -y --allow-downgrades ./myelin_{RELEASED}_amd64.deb")
        assert upgrade(operator, brokers=[1, 2, 3]) == []
    assert operator.run("myelin --version") == released
    tenant.check_all()


def from_the_release(operator: Operator, tenant: Tenant) -> None:
    operator.placeholders["VERSION"] = lambda: CURRENT
    released = operator.run("myelin --version")
    with tenant.writing("upgrade-"):
        assert upgrade(operator, brokers=[1, 2, 3]) == []
        assert operator.run("myelin --version") != released
        for command in manual.commands("upgrade.md", "Finalize"):
            operator.type(command.replace("--finalize", "--finalize --yes"))
        # The new tool must also accept the release's folder. Its settings lack what is now built in, so all nodes restart.
        operator.follow("deploy.md", "Changing the cluster")
        operator.follow("upgrade.md", "May a node stop?")
    operator.run("myelin topic create unowned")
    described = operator.ask("topic describe unowned")["topics"][0]
    assert described["replicationFactor"] == 3, described
    operator.run("myelin tier flush shop.orders")
    tenant.check_all()


def while_a_broker_is_down(operator: Operator, tenant: Tenant) -> None:
    """The playbook is first kept from m3, whose broker it would start."""
    operator.placeholders["VERSION"] = lambda: NEXT
    playbook = manual.commands("deploy.md", "Upgrading")[1].replace("VERSION", NEXT)
    operator.events()
    with tenant.writing("degraded-"):
        operator.run(f"ssh {M3} 'kill -9 $(systemctl show --property=MainPID --value myelin-broker@3)'")
        refusal = operator.run(f"{playbook} --limit {M1},{M2} -e myelin_timeout=5", fails=True)
        assert re.search("may not stop now: .*broker 3 (is fenced|does not answer)", refusal), refusal
        assert operator.events() == []
        operator.run("myelin cluster ok-to-stop --broker 2", fails=True)
        operator.run("myelin cluster ok-to-stop --broker 3 --wait")
        assert upgrade(operator, brokers=[1, 2]) == [f"start {M3} myelin-broker@3"]
    tenant.check_all()


def story(operator: Operator) -> None:
    operator.placeholders["VERSION"] = lambda: RELEASED
    tenant = install_with_stores(operator)
    there_and_back(operator, tenant)
    from_the_release(operator, tenant)
    while_a_broker_is_down(operator, tenant)
