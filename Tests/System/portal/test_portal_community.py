# SPDX-License-Identifier: Apache-2.0
"""Posts, the notices that they cause, and the one search. All people and texts are made up."""

import json
from contextlib import closing

import pytest

from harness.portal.api import PASSWORD, Account, Pages, Portal
from harness.portal.browser import NARROW, WIDE, Browser
from harness.portal.tenant_clients import Team, answered
from harness.waiting import until


def product(team, name, *fields, **more):
    """A draft with one topic, which lacks nothing to be published."""
    topic = team.topic(name, description=f"The {name} of the shop, one record each.", **more)
    schema = {"type": "record", "name": "Row", "fields": [{"name": field, "type": "long", "doc": "A number"} for field in fields]}
    answered(team.account.post(f"topics/{topic}/schemas/value/versions", {"schema": json.dumps(schema)}), 201)
    body = {"name": name, "description": f"All {name}, a second after they happen.", "topics": [topic]}
    return answered(team.account.post(f"tenants/{team.name}/products", body), 201)["name"]


def post(account, kind, title, body="Some text.", about=None, **more):
    more |= {"about": {"kind": "product", "name": about}} if about else {}
    return answered(account.post("posts", {"kind": kind, "title": title, "body": body} | more), 201)["id"]


def notices(account, post):
    return {notice["type"] for notice in answered(account.get("notices"))["items"] if notice["path"] == f"/posts/{post}"}


def hits(account, text, **query):
    return [(hit["kind"], hit["name"]) for hit in answered(account.get("search", params={"q": text} | query))["items"]]


def listed(account, **query):
    return [post["id"] for post in answered(account.get("posts", params=query))["items"]]


class Company:
    """`shop` has published its orders, which `parcels` may read."""

    def __init__(self, portal):
        self.portal, self.shop, self.parcels = portal, Team(portal, "shop"), Team(portal, "parcels")
        self.stranger = Account(portal.address, "mira@example.com", name="Mira Okafor")
        self.orders = product(self.shop, "orders", "amount", "customerPostcode")
        answered(self.shop.account.post(f"products/{self.orders}/publish"))
        wish = {"application": self.parcels.application("tracker").name, "purpose": "Labels"}
        request = answered(self.parcels.account.post(f"products/{self.orders}/access", wish), 202)["request"]
        answered(self.shop.account.post(f"requests/{request}/approve"))


@pytest.fixture(scope="module")
def company():
    with closing(Portal()) as portal:
        yield Company(portal)


def test_a_question_reaches_the_owner_and_its_answer_the_asker(company):
    owner, asker = company.shop.account, company.stranger
    question = post(asker, "question", "Are the amounts in cents?", "The schema says `long`.", about=company.orders)
    assert (notices(owner, question), notices(company.parcels.account, question)) == ({"post.question"}, set())
    assert question in listed(owner, show="unanswered")

    reply = answered(owner.post(f"posts/{question}/replies", {"body": "Yes, in **cents**."}), 201)["id"]
    assert notices(asker, question) == {"post.replied"}
    assert owner.post(f"posts/{question}/accept", {"reply": reply}).status_code == 403
    answered(asker.post(f"posts/{question}/accept", {"reply": reply}))
    found = answered(company.parcels.account.get(f"posts/{question}"))
    assert (found["accepted"], [one["body"] for one in found["replies"]]) == (reply, ["Yes, in **cents**."])
    assert question not in listed(owner, show="unanswered")


def test_an_announcement_reaches_readers_and_followers(company):
    follower, follow = company.portal.account(), f"me/follows/product/{company.orders}"
    assert follower.call("PUT", follow).status_code == 204
    news = post(company.shop.account, "announcement", "Orders gain a currency in March", about=company.orders)
    until(lambda: notices(company.parcels.account, news) == {"post.announcement"})
    assert (notices(follower, news), notices(company.stranger, news)) == ({"post.announcement"}, set())
    assert follower.call("DELETE", follow).status_code == 204
    assert not notices(follower, news) and not answered(follower.get("me/follows"))["items"]


def test_drafts_and_hidden_posts_are_found_by_nobody_else(company):
    member, stranger, administrator = company.shop.account, company.stranger, company.portal.administrator
    draft = product(company.shop, "vouchers", "code")
    secret = post(member, "story", "Zebra discounts are coming", about=draft)
    rude = post(member, "story", "Zebra crossings are a nuisance")
    for each in (secret, rude):
        answered(member.post(f"posts/{each}/replies", {"body": "Quagga too."}), 201)
    answered(administrator.post(f"posts/{rude}/moderate", {"hidden": True, "pinned": True}))
    assert hits(member, "zebra") == hits(member, "quagga") == [("post", secret)]
    assert listed(administrator, show="hidden") == [rude]

    pages = Pages(company.portal.address, stranger)
    assert hits(stranger, "zebra") == hits(stranger, "quagga") == hits(stranger, draft, kind="product") == []
    assert not {secret, rude} & {id for show in ("latest", "pinned", "hidden") for id in listed(stranger, show=show)}
    assert {stranger.get(f"posts/{each}").status_code for each in (secret, rude)} == {404}
    assert stranger.get("posts", params={"about": "product", "name": draft}).status_code == 404
    assert not any("Zebra" in pages.text(page) for page in ("/", "/community", f"/posts/{secret}", "/search?q=zebra"))

    answered(member.post(f"products/{draft}/publish"))
    assert hits(stranger, "zebra") == [("post", secret)] and secret in listed(stranger)


def test_the_search_finds_every_kind_and_puts_names_first(company):
    shop, stranger = company.shop, company.stranger
    payroll = product(shop, "payroll", "employeeIban", classification="confidential")
    answered(shop.account.post(f"tenants/{shop.name}/use-cases", {
        "name": "routing", "description": "Plans tours by postcode.", "stage": "idea"}), 201)
    mention = post(stranger, "practice", "Choose keys that spread", "A postcode makes a poor key.")
    title = post(stranger, "story", "Which postcode buys most")
    until(lambda: hits(shop.account, "iban") == [("field", payroll)] and len(hits(stranger, "postcode")) == 4)
    assert hits(stranger, "iban") == []
    assert hits(stranger, "POSTC") == [
        ("post", title), ("field", company.orders), ("use-case", f"{shop.name}.routing"), ("post", mention)]
    assert {("product", company.orders), ("topic", company.orders)} <= set(hits(stranger, company.orders))
    assert hits(stranger, company.orders, kind="topic")[0] == ("topic", company.orders)
    documented = hits(stranger, "number", kind="field")
    assert ("field", company.orders) in documented and ("field", payroll) not in documented
    assert ("field", payroll) in hits(shop.account, "number")
    tracker = f"{company.parcels.name}.tracker"
    for words in ("track", tracker):
        assert hits(company.parcels.account, words, kind="application") == [("application", tracker)]
        assert hits(shop.account, words, kind="application") == []
    assert "pattern" in dict(hits(stranger, "outbox"))
    assert hits(stranger, '" OR * NEAR(') == hits(stranger, '\u0d4e"') == hits(stranger, "") == []


@pytest.mark.parametrize(("change", "field", "cause"), [
    ({"body": "x" * 17_000}, "body", "16384 bytes"), ({"body": "- " * 4_000}, "body", "deep"), ({"body": " \n"}, "body", "missing"),
    ({"title": "two\nlines"}, "title", "line breaks"), ({"place": "Room 4"}, "place", "event")])
def test_a_refusal_names_its_cause(company, change, field, cause):
    problem = answered(company.stranger.post("posts", {"kind": "story", "title": "A", "body": "B"} | change), 422)
    assert problem["field"] == field and cause in problem["detail"]


@pytest.mark.long
def test_an_account_cannot_write_without_end(company):
    # A refused edit counts too, and stores nothing.
    account = company.portal.account()
    answers = (account.call("PATCH", "posts/none", {"body": ">" * 20}) for _ in range(5_000))
    count, refusal = next((count, answer) for count, answer in enumerate(answers) if answer.status_code != 422)
    assert count >= 200 and refusal.status_code == 429 and int(refusal.headers["retry-after"]) > 0


@pytest.mark.long
def test_the_tool_writes_and_searches(company, tmp_path):
    def tool(*arguments, account=company.stranger):
        token = account.session.headers["authorization"].split()[1]
        environment = {"MYELIN_PORTAL": company.portal.address, "MYELIN_TOKEN": token}
        return company.portal.node.myelin(*arguments, environment=environment).stdout

    (tmp_path / "text.md").write_bytes("\ufeffAre gift cards among them?\r\n".encode())
    question = json.loads(tool(
        "post", "create", "question", "Gift cards", "--about", f"topic:{company.orders}", "--file", str(tmp_path / "text.md"),
        "--output", "json"))["id"]
    reply = json.loads(tool("post", "reply", question, "--body", "No.", "--output", "json"))["id"]
    tool("post", "edit", question, "--reply", reply, "--body", "Not yet.")
    tool("post", "accept", question, reply)
    tool("post", "moderate", question, "--pinned", account=company.portal.administrator)
    shown = tool("post", "show", question)
    assert "question, answered, pinned" in shown and "  Are gift cards among them?" in shown and "  Not yet." in shown
    tool("post", "follow", f"post:{question}")
    assert all(question in tool(*command) for command in (("post", "following"), ("post", "list"), ("search", "gift", "card")))
    tool("post", "delete", question, "--yes")
    assert "nothing was found" in tool("search", "gift") and "you follow nothing" in tool("post", "following")


@pytest.mark.long
def test_a_person_asks_in_the_browser(company):
    owner, administrator = company.shop.account, company.portal.administrator
    post(owner, "event", "Office hour: schemas that last", "Bring a schema.", startsAt="2099-03-05T14:00Z", place="Room 4")
    pinned = post(owner, "practice", "Name topics after facts", "Write `orders-paid`, not `send-invoice`: a fact has many readers.")
    answered(administrator.post(f"posts/{pinned}/moderate", {"pinned": True}))
    text = ("# What I see\n\nSome orders come **twice** <img src=x onerror=alert(1)>, see [this](javascript:alert(1)) and "
            "![the chart](https://charts.example/late.png).\n\n| order | copies |\n|---|--:|\n| 4711 | 2 |\n\n"
            "```\nenable.auto.commit=true\n```")
    with closing(Browser()) as browser:
        def look(name):
            browser.check()
            browser.screenshots(f"community-{name}")

        browser.show(WIDE)
        browser.open(f"{company.portal.address}/products/{company.orders}")
        browser.fill("#email", company.stranger.email)
        browser.fill("#password", PASSWORD)
        browser.press("Enter", loads=True)
        browser.click("=Follow")
        assert "Unfollow" in browser.text("#discussion")
        browser.screenshots("community-product")
        browser.click("=Post a question")
        browser.fill("#title", "Why do some orders come twice?")
        browser.fill("#body", text)
        browser.wait_for("#preview strong", "twice")
        look("new")
        browser.click("main form .actions button")
        question = browser.run("location.pathname").removeprefix("/posts/")
        assert "<img src=x onerror=alert(1)>" in browser.text("#post") and browser.text("#post h2") == "What I see"
        assert browser.run("[...document.querySelectorAll('.prose :is(a, img)')].map(one => one.href)") == [
            "https://charts.example/late.png"]

        answered(owner.post(f"posts/{question}/replies", {"body": "Your consumer commits before it has written."}), 201)
        browser.fill("#body", "Thanks, that was it.")
        browser.click("main .sheet .actions button")
        browser.click("=Accept as the answer")
        assert "commits before" in browser.text(".accepted")
        look("post")
        browser.click("#post .actions a")
        browser.fill("#title", "Why do orders come twice?")
        browser.press("Enter", loads=True)
        assert browser.text("h1") == "Why do orders come twice?" and "edited" in browser.text("#post")

        browser.show(NARROW)
        browser.click("=Menu", loads=False)
        browser.screenshots("community-menu")
        browser.click("=Community")
        assert browser.text(".posts a") == "Name topics after facts" and "5 March 2099, 14:00 UTC" in browser.text()
        look("list")
        browser.show(WIDE)
        browser.fill("header [name=q]", "orders")
        browser.press("Enter", loads=True)
        assert browser.text(".posts a") == company.orders
        look("search")
        browser.click("=Home")
        assert "has replied to" in browser.text() and "Office hour" in browser.text()
        look("home")
        assert not browser.errors
