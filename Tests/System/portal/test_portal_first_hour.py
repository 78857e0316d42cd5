# SPDX-License-Identifier: Apache-2.0
"""A new team does six first jobs on a fresh node, with nothing but the texts that the pages hand out."""

from collections.abc import Iterator
from contextlib import closing, contextmanager
from pathlib import Path

import pytest

from harness.portal.api import Portal
from harness.portal.first_steps import register, run, snippet, start
from harness.portal.visitor import Visitor
from harness.waiting import until

STEP_COUNT_MAX = 16
EMAIL = "ann@example.com"


class Person(Visitor):
    """Notes each step: a form that is sent, a program that is run, or a page that is opened for its answer.

    Typing into a form, and following the link that leads to it, belong to that form's step.
    """

    def __init__(self, address: str, steps: list[str], folder: Path) -> None:
        super().__init__(address)
        self.steps = steps
        self.folder = folder

    def click(self, name: str, loads: bool = True) -> None:
        if self.run(f"{self._find(name)}.matches('form button')"):
            self.steps.append(name)
        super().click(name, loads)

    def run_program(self, program: str, language: str, **environment: str) -> str:
        self.steps.append(language)
        done = run(program, language, self.folder, **environment)
        assert done.returncode == 0, done.stderr
        return done.stdout

    def look_at(self, link: str) -> None:
        self.steps.append(link)
        super().click(link)


@contextmanager
def fresh_node() -> Iterator[Portal]:
    settings = {"group.initial.rebalance.delay.ms": 100, "myelin.usage.interval.ms": 1000}
    with closing(Portal(has_administrator=False, **settings)) as portal:
        yield portal


@pytest.mark.long
def test_six_first_jobs_take_few_steps(tmp_path: Path) -> None:
    steps: list[str] = []
    with (fresh_node() as portal, closing(Person(portal.address, steps, tmp_path)) as ann,
          closing(Person(portal.address, steps, tmp_path)) as ben):
        send_two_events(ann, portal)
        ask_for_the_sum(ann)
        derive_a_topic(ann)
        publish_with_a_mask(ann)
        read_as_another_team(ben, ann, portal)
        see_the_cost(ann)
        assert not ann.errors and not ben.errors
    assert len(steps) <= STEP_COUNT_MAX, steps


def send_two_events(ann: Person, portal: Portal) -> None:
    register(ann, portal, "Ann")
    start(ann, "shop", "orders", "web")
    ann.click("=Create all three")
    ann.run_program(snippet(ann, "Python"), "Python")
    ann.wait_for("#arrival", EMAIL)
    ann.run_program(snippet(ann, "curl"), "curl")
    ann.screenshots("first-hour-key")


def ask_for_the_sum(ann: Person) -> None:
    ann.click("=Query it with SQL")
    ann.click("=Run")
    cells = ann.run("[...document.querySelector('.result tbody').querySelectorAll('td')].map(one => one.innerText)")
    # Each of the two samples has written 12.5.
    assert (cells[0], float(cells[1]), len(cells)) == ("Rome", 25, 2), ann.text()
    ann.screenshots("first-hour-answer")


def derive_a_topic(ann: Person) -> None:
    ann.fill("#query", "SELECT store, total FROM shop.orders WHERE total > 10")
    ann.click("=Create derived topic")
    ann.fill("#name", "large")
    ann.click("=Create derived topic")
    ann.click("=Records")
    until(lambda: ann.visit("topics/shop.large/records") or "2 records" in ann.text(), "the derived records", ann.text)


def publish_with_a_mask(ann: Person) -> None:
    ann.visit("topics/shop.orders")
    ann.screenshots("first-hour-topic")
    ann.click("=Publish as a product")
    ann.fill("#description", "Every paid order")
    ann.fill("#contact", "#shop")
    for field, meaning in (("store", "Where it was sold"), ("total", "In euros"), ("email", "The customer's address")):
        ann.fill(f"#about-{field}", meaning)
    ann.click("=Mask email", loads=False)
    ann.examine("first-hour-publish")
    ann.click("form.sheet button")
    assert "Published." in ann.text("body") and "In euros" in ann.text(), ann.text()


def read_as_another_team(ben: Person, ann: Person, portal: Portal) -> None:
    register(ben, portal, "Ben")
    start(ben, "reports", "totals", "daily")
    ben.click("=Create all three")
    key = ben.text(".warning code")
    ben.click("=Products")
    ben.click("=shop.orders")
    ben.click("=Ask for access")
    ben.fill("#purpose", "Daily totals")
    ben.click("form.sheet button")

    ann.click("=Home")
    ann.click("=Review request")
    ann.click("=Approve")

    ben.visit("products/shop.orders")
    ben.click("=Connect a client")
    # The records are plain JSON from before the schema.
    printed = ben.run_program(snippet(ben, "Python", "read") + "; break", "Python", PASSWORD=key)
    assert "Rome" in printed and EMAIL not in printed


def see_the_cost(ann: Person) -> None:
    ann.look_at("=Insights")
    assert "shop" in ann.text() and "USD" in ann.text(), ann.text()
