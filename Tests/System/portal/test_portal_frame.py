# SPDX-License-Identifier: Apache-2.0
"""What holds for all pages and forms of the portal. With `MYELIN_SCREENSHOTS=FOLDER` each page is photographed."""

import html
import json
import re
import struct
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from pathlib import Path

import pytest
import requests

from harness.portal.api import PASSWORD, Pages, Portal
from harness.portal.browser import LOOKS, NARROW, WIDE, Browser
from harness.portal.tenant_clients import Team, answered
from harness.today import this_month
from harness.waiting import until

TEMPLATES = Path(__file__).parents[3] / "Modules"
# The pages say record, application, team, consumer group, partition and webhook. Kafka's settings keep their names, and
# a program is software such as Debezium or the sample, never an application of a team.
GIVEN_UP = re.compile(
    r"(?<![.{])\b(events?|messages?|tenants?|(your|which|other|each) programs?|groups? of readers|readers side by side)\b(?!\.\w)",
    re.IGNORECASE)
ORDER = {"type": "object", "required": ["order"], "properties": {
    "order": {"type": "integer", "description": "The order’s number"}, "amount": {"type": "number", "description": "In euros"},
    "customer": {"type": "object", "description": "Who has paid", "properties": {
        "email": {"type": "string", "description": "For the invoice"}, "postcode": {"type": "string", "description": "For the parcel"}}}}}
PLAN = {"name": "basic", "rates": [
    {"meter": meter, "tiers": [{"from": 0, "price": price}]} for meter, price in (("bytesIn", "90000"), ("bytesOut", "50000"))]}


class Company:
    """`shop` writes orders. `parcels` reads them and is behind, and asks for the refunds too."""

    def __init__(self, portal):
        self.portal = portal
        self.shop, self.parcels = shop, parcels = Team(portal, "shop"), Team(portal, "parcels")
        answered(portal.administrator.call("PUT", f"prices/{this_month()}", {"plans": [PLAN]}))
        self.orders = shop.topic("orders", partitions=3, description="Every order once it is paid.", classification="personal")
        self.refunds = shop.topic("refunds", description="Money that went back to a customer, with the reason.")
        parcels.topic("sent", description="A parcel has left the warehouse.", classification="open")
        schema = answered(shop.account.post(
            f"topics/{self.orders}/schemas/value/versions", {"schema": json.dumps(ORDER), "format": "JSON"}), 201)
        writer, self.reader = shop.application("checkout"), parcels.application("tracker")
        shop.grant(self.reader, self.orders)
        answered(parcels.account.post(f"topics/{self.refunds}/access", {
            "application": self.reader.name, "operation": "read", "purpose": "Refunded orders are not sent."}), 202)

        def orders(numbers):
            return [{"key": f"order-{number}", "headers": {"source": "web"}, "value": struct.pack(">bI", 0, schema["id"]) + json.dumps({
                "order": number, "amount": number % 90 + 0.9,
                "customer": {"email": f"customer{number}@example.com", "postcode": "10115"}}).encode()} for number in numbers]

        assert not writer.write(self.orders, orders(range(4700, 4800)))
        self.reader.read(self.orders, 100, "tracking")
        writer.read(self.orders, 100, "invoices")
        assert not writer.write(self.orders, orders(range(4800, 4830)))
        self.share()
        until(lambda: any(user["groups"] for user in shop.get(f"topics/{self.orders}/lineage")["consumers"]))

    def share(self):
        """A published product, a use case that reads it, and an answered question about it."""
        shop, parcels = self.shop, self.parcels
        product = answered(shop.account.post(f"tenants/{shop.name}/products", {
            "name": "sales", "description": "What was sold, and to whom.", "domain": "Sales", "topics": [self.orders]}), 201)["name"]
        answered(shop.account.post(f"products/{product}/publish"))
        answered(parcels.account.post(f"tenants/{parcels.name}/use-cases", {
            "name": "tracking", "description": "Customers see where their parcel is.", "stage": "production",
            "value": {"kind": "save", "amountPerYear": 120_000}, "applications": [self.reader.name]}), 201)
        question = answered(shop.account.post("posts", {
            "kind": "question", "title": "Who needs the postcode?", "body": "We would like to drop `customer.postcode`.",
            "about": {"kind": "product", "name": product}}), 201)["id"]
        reply = answered(parcels.account.post(f"posts/{question}/replies", {"body": "We plan **tours** by it."}), 201)["id"]
        answered(shop.account.post(f"posts/{question}/accept", {"reply": reply}))


@pytest.fixture(scope="module")
def company():
    settings = {"myelin.usage.interval.ms": 200, "group.initial.rebalance.delay.ms": 0, "myelin.audit.enable": "true"}
    with closing(Portal(**settings)) as portal:
        yield Company(portal)


@pytest.fixture(scope="module")
def browser():
    browser = Browser()
    browser.show(WIDE)
    yield browser
    browser.close()


def enter(browser, account):
    browser.fill("#email", account.email)
    browser.fill("#password", PASSWORD)
    browser.press("Enter", loads=True)


def visit(browser, company, account, path):
    browser.call("Network.clearBrowserCookies")
    browser.open(company.portal.address + path)
    enter(browser, account)


def route(path):
    """The path without its query, and with a star for each step that is a name or a number."""
    path = re.sub(r"^(/posts|/patterns)/(?!new\b)[^/]+", r"\1/*", re.sub(r"/replies/[^/]+", "/replies/*", path))
    return re.sub(r"/[^/]*[\d.@%][^/]*|(?<=^/requests)/[^/]+", "/*", re.split("[?#]", path)[0])


def crawl(pages):
    """The HTML of the first page of each route that links lead to, by its address."""
    found, routes, waiting = {}, set(), [("/", "the sign-in"), ("/search?q=s", "the header")]
    for path, origin in waiting:
        if route(path) in routes:
            continue
        routes.add(route(path))
        answer = pages.session.get(pages.address + path)
        assert answer.status_code == 200, f"{origin} links to {path}: {answer.status_code}"
        if answer.headers["content-type"].startswith("text/html"):
            found[path] = answer.text
            waiting += [(html.unescape(link), path) for link in re.findall(r'<a [^>]*href="(/(?!docs/)[^"#]*)', answer.text)]
    return found


@pytest.fixture(scope="module")
def site(company):
    """Each page as a developer sees it, and as an administrator does if that has other headings. By person and route."""
    address, seen, visitor = company.portal.address, set(), requests.Session()
    visitor.trust_env = False
    site = {("visitor", path): visitor.get(address + path).text for path in ("/sign-in", "/register", "/forgotten-password")}
    for person, account in (("developer", company.shop.account), ("administrator", company.portal.administrator)):
        for path, text in crawl(Pages(address, account)).items():
            if (look := (route(path), *re.findall("<h2>([^<]*)", text))) not in seen:
                seen.add(look)
                site[person, route(path)] = text
    assert {"/topics/*", "/groups/*", "/teams/*/costs", "/cluster", "/help", "/products/*", "/posts/*"} <= {path for _, path in site}
    return site


def words_given_up(markup):
    """Code and the user's own text may say anything."""
    text = re.sub(r"<(pre|code|textarea)\b.*?</\1>|<[^>]*>|\{\{.*?\}\}", " ", markup, flags=re.DOTALL)
    return [" ".join(text[max(0, found.start() - 30):found.end() + 30].split()) for found in GIVEN_UP.finditer(text)]


@pytest.mark.long
def test_one_word_stands_for_one_thing(site):
    # The help and the audit log quote the names that the API has.
    texts = {path + " " + person: text for (person, path), text in site.items() if path not in ("/help", "/admin/audit")}
    # In the community an event is a meeting, and in a pattern the business fact that a record tells of.
    with_events = ("/community", "/posts", "/patterns", "/search")
    texts = {name: re.sub(r"\b[Ee]vents?\b", "", text) if name.startswith(with_events) else text for name, text in texts.items()}
    texts |= {file.name: file.read_text() for file in TEMPLATES.rglob("Templates/*.mustache")}
    assert words_given_up("<p>Send an <b>event</b></p><pre>message</pre>") == ["Send an event"]
    found = [f"{name}: {words}" for name, text in texts.items() for words in words_given_up(text)]
    assert not found, "\n".join(found)


def links(text: str, name: str) -> dict[str, str]:
    """The addresses in the page's <nav> that has this name, by their labels."""
    nav = re.search(rf'<nav [^>]*aria-label="{name}".*?</nav>', text, re.DOTALL)
    found = re.findall(r'<a href="([^"]*)"[^>]*>(.*?)</a>', nav[0] if nav else "")
    return {re.sub("<span.*|<[^>]*>", "", label).strip(): address for address, label in found}


def test_the_menu_and_its_tabs_show_what_the_viewer_may_open(company: Company) -> None:
    address = company.portal.address
    member, administrator = Pages(address, company.shop.account), Pages(address, company.portal.administrator)
    sections = [
        "Home", "Topics", "Products", "Schemas", "SQL", "Applications", "Connectors", "Cluster", "Governance", "Insights",
        "Community", "Help"]
    assert list(links(administrator.text("/"), "Main")) == sections
    assert list(links(member.text("/"), "Main")) == [section for section in sections if section != "Cluster"]
    assert re.search('Governance <span class="count" aria-label="[1-9] waiting"', member.text("/"))

    assert list(links(member.text("/teams"), "Sections")) == ["Teams", "Requests"]
    assert list(links(member.text("/costs"), "Sections")) == ["Costs", "Adoption", "Use cases"]
    governance = links(administrator.text("/requests"), "Sections")
    assert list(governance) == ["Teams", "Requests", "Quotas", "Accounts", "Policies", "ACLs", "Audit log"]
    assert links(member.text("/"), "Main")["Governance"] == "/requests"
    assert links(Pages(address, company.parcels.account).text("/"), "Main")["Governance"] == "/teams"
    assert 'aria-current="page">Privacy<' in administrator.text("/erasures")
    for tab, path in governance.items():
        text = administrator.text(path)
        assert links(text, "Sections") == governance and f'aria-current="page">{tab}<' in text, path

    # A page below a tab has breadcrumbs in place of the tabs.
    quota = administrator.text(f"/admin/teams/{company.shop.name}/quota")
    assert links(quota, "Breadcrumbs") == {"Quotas": "/admin/teams"} and not links(quota, "Sections")


def unused(pages: Pages) -> dict[str, str]:
    """The addresses of the pages that the menu leaves out, by their labels."""
    panel = pages.text("/help").partition("More features")[2].partition("</table>")[0]
    return {label: address for address, label in re.findall(r'<a [^>]*href="([^"]*)"[^>]*>(?:<[^>]*>)*([^<]*)', panel)}


def test_an_unused_page_is_in_the_search_and_joins_the_menu_with_its_first_use(company: Company) -> None:
    account = company.portal.administrator
    administrator, member = Pages(company.portal.address, account), Pages(company.portal.address, company.shop.account)
    assert {"Derived topics", "Access reviews", "Use cases", "Cost centres"} & unused(member).keys() == {"Derived topics", "Access reviews"}
    assert {"Privacy", "Directory", "Cost centres", "Reassignments", "Cluster links"} <= unused(administrator).keys()
    for label, path in unused(administrator).items():
        assert f'aria-current="page">{label}<' in administrator.text(path)
        assert path in [hit["path"] for hit in answered(account.get("search", params={"q": label, "kind": "page"}))["items"]]
    assert not answered(company.shop.account.get("search", params={"q": "cost centres", "kind": "page"}))["items"]

    assert "Cost centres" not in links(administrator.text("/costs"), "Sections")
    answered(account.call("PUT", "cost-centres/200", {"name": "Supply chain"}))
    assert "Cost centres" in links(administrator.text("/costs"), "Sections")


def test_pages_are_drawn_in_the_font_that_the_portal_serves(company: Company, browser: Browser) -> None:
    browser.open(company.portal.address + "/help")
    assert browser.run("document.fonts.ready.then(fonts => [...fonts].map(font => [font.family, font.status]))") == [["Inter", "loaded"]]


def test_the_slash_key_leads_to_the_search_also_in_a_closed_menu(company: Company, browser: Browser) -> None:
    visit(browser, company, company.shop.account, "/topics/new")
    for width in (NARROW, WIDE):
        browser.show(width)
        browser.run("document.activeElement.blur()")
        browser.press("/")
        assert browser.run("[document.activeElement.name, document.activeElement.value]") == ["q", ""]
        browser.press("Escape")
    browser.fill("#description", "in")
    browser.press("/")
    assert value(browser, "#description") == "in/"


# The test fires the page's long timers itself, and sees what the page asks for.
HAND_CLOCK = """
    const [realTimeout, realFetch] = [setTimeout, fetch]
    Object.assign(window, {timers: [], asked: []})
    window.setTimeout = (act, delay) => delay < 1000 ? realTimeout(act, delay) : timers.push({act, delay})
    window.fetch = (address, options) => (asked.push(options.headers["Refresh-Part"]), realFetch(address, options))
    window.tick = () => (timers.splice(0).forEach(timer => timer.act()), new Promise(done => realTimeout(done)))
"""


@pytest.fixture
def live_page(company: Company) -> Iterator[Browser]:
    """A consumer group's page, whose timers stand still."""
    with closing(Browser()) as browser:
        browser.call("Page.addScriptToEvaluateOnNewDocument", source=HAND_CLOCK)
        visit(browser, company, company.parcels.account, f"/groups/{company.parcels.name}.tracking")
        yield browser


def refresh(browser: Browser) -> int:
    """Lets each live part refresh once, and returns the longest wait until the next time, in milliseconds."""
    browser.run("tick()")
    until(lambda: browser.run("timers.length == document.querySelectorAll('[data-refresh]').length"))
    return browser.run("Math.max(...timers.map(timer => timer.delay))")


def test_a_hidden_or_paused_page_asks_for_nothing(live_page: Browser) -> None:
    browser = live_page
    parts = browser.run("[...document.querySelectorAll('[data-refresh]')].map(part => part.id)")
    window = browser.call("Browser.getWindowForTarget")["windowId"]
    browser.call("Browser.setWindowBounds", windowId=window, bounds={"windowState": "minimized"})
    until(lambda: browser.run("document.hidden"))
    assert parts and browser.run("tick().then(() => [asked, timers])") == [[], []]
    browser.call("Browser.setWindowBounds", windowId=window, bounds={"windowState": "normal"})
    until(lambda: browser.run("timers.length") == len(parts))
    assert browser.run("asked.splice(0)") == parts

    browser.run("main.insertAdjacentHTML('beforeend', '<input id=pause type=checkbox data-pause checked>')")
    assert browser.run("tick().then(() => [asked, timers])") == [[], []]
    browser.click("#pause", loads=False)
    until(lambda: browser.run("asked") == parts)


def test_a_live_page_backs_off_and_says_when_it_is_stale_or_signed_out(live_page: Browser) -> None:
    browser = live_page
    usual = refresh(browser)
    part = browser.run("fetch(location, {headers: {'Refresh-Part': 'lag'}}).then(answer => answer.text())")
    assert 'id="lag"' in part and 'id="menu"' not in part

    browser.call("Network.enable")
    browser.call("Network.setBlockedURLs", urls=["*"])
    assert [refresh(browser) for _ in range(4)] == [2 * usual, 4 * usual, 60_000, 60_000]
    assert "could not be refreshed" in browser.text("#staleness")
    browser.call("Network.setBlockedURLs", urls=[])
    assert refresh(browser) == usual and browser.run("document.querySelector('#staleness, .stale') === null")

    browser.call("Network.clearBrowserCookies")
    browser.run("tick()")
    browser.wait_for("#staleness", "Your session has ended")
    assert browser.run("timers") == []


def test_a_refresh_keeps_focus_scroll_and_what_is_open(company: Company, browser: Browser) -> None:
    def part(*rows: str, figure: int) -> str:
        items = "".join(f"<li id={row}><a href=/{row}>{row} {figure}</a></li>" for row in rows)
        return json.dumps(f"<ul>{items}</ul><details><summary>More</summary><pre class=code>{figure}{900 * 'x'}</pre></details>")

    browser.open(f"{company.portal.address}/help")
    browser.run(f"""main.innerHTML = {part("a", "b", "c", figure=1)}
        window.link = b.firstChild
        link.focus()
        main.querySelector("details").open = true
        main.querySelector("pre").scrollLeft = 50
        patch(main, Object.assign(main.cloneNode(), {{innerHTML: {part("d", "c", "b", figure=2)}}}))""")
    assert browser.text("main ul").split("\n") == ["d 2", "c 2", "b 2"] and browser.text("main pre").startswith("2")
    assert browser.run("[document.activeElement === link, main.querySelector('[open] pre').scrollLeft]") == [True, 50]


def show(browser, text):
    """Puts a page into the open document, so that axe-core loads once. Eight rows of a list stand for all."""
    browser.run(f"""document.body = new DOMParser().parseFromString({json.dumps(text)}, "text/html").body
        document.querySelectorAll(":is(tbody, ol) > :nth-child(n + 9)").forEach(row => row.remove())
        addCopyButtons(document)""")


@pytest.mark.long
@pytest.mark.parametrize(("width", "dark", "options"), LOOKS, ids=["narrow and dark", "wide and light"])
def test_axe_finds_nothing_and_nothing_scrolls_sideways(company, site, browser, width, dark, options):
    browser.open(f"{company.portal.address}/help")
    browser.show(width, dark)
    show(browser, f"<h1>Faulty</h1><p id=pale>Pale</p><pre class=tag>{500 * 'x'}</pre>")
    browser.run("pale.style.opacity = 0.2")
    assert re.search("color-contrast.*scrolls sideways", " ".join(browser.findings(options)))

    found = []
    for (person, path), text in site.items():
        show(browser, text)
        found += [f"{path} as {person}: {one}" for one in browser.findings(options)]
        if width == WIDE:
            # It ends wide and light.
            browser.screenshots(person + path.replace("*", "x").replace("/", "-"))
    assert not found, "\n".join(found)


def value(browser, field):
    return browser.run(f"document.querySelector('{field}').value")


def test_a_form_outlasts_the_sign_in(company, browser):
    account, purpose = company.shop.account, "Größe & <weight>,\nfor the invoice"
    visit(browser, company, account, f"/topics/{company.parcels.name}.sent/access")
    browser.fill("#purpose", purpose)
    browser.call("Network.clearBrowserCookies")
    browser.click("main form .actions button")
    enter(browser, account)
    assert "sign-in had ended" in browser.text("#setback") and value(browser, "#purpose") == purpose
    browser.click("main form .actions button")
    assert "Größe & <weight>" in browser.text() and "/requests/" in browser.run("location.pathname")


def test_a_refused_action_comes_back_open_and_filled(company, browser):
    topic = company.shop.topic("drafts")
    visit(browser, company, company.shop.account, f"/topics/{topic}/edit")
    browser.click("=Delete the topic", loads=False)
    # The browser would not send a wrong name.
    browser.run("document.querySelector('[name=confirm]').form.noValidate = true")
    browser.fill("[name=confirm]", "drafts")
    browser.press("Enter", loads=True)
    assert f"Type {topic} to confirm" in browser.text("form[action*='/delete'] #setback")
    assert browser.run("[document.activeElement.name, document.activeElement.value]") == ["confirm", "drafts"]
    browser.fill("[name=confirm]", f" {topic} ")
    browser.press("Enter", loads=True)
    assert company.shop.account.get(f"topics/{topic}").status_code == 404


def test_a_form_that_is_too_long_says_so_and_keeps_its_text(company, browser):
    path = f"/topics/{company.orders}/access"
    visit(browser, company, company.parcels.account, path)
    browser.run("document.querySelector('#purpose').value = 'long '.repeat(16000)")
    browser.click("main form .actions button", loads=False)
    browser.wait_for("#purpose-help", "too long: it has 80,000 characters")
    assert len(value(browser, "#purpose")) == 80_000

    # Without the script the portal says it, in a page.
    answer = Pages(company.portal.address, company.parcels.account).session.post(
        company.portal.address + path, data={"purpose": 80_000 * "x"})
    assert answer.status_code == 413 and "<h1>Form too large</h1>" in answer.text
    assert company.parcels.account.post(path[1:], {"purpose": 80_000 * "x"}).json()["status"] == 413


def test_a_form_is_carried_out_once(company):
    pages = Pages(company.portal.address, company.shop.account)

    def send(token):
        form = {"csrf": token, "team": company.shop.name, "name": " till "}
        return pages.session.post(f"{pages.address}/applications/new", data=form).text

    def token():
        return re.search(r'name="csrf" value="(\w+)"', pages.text("/applications/new"))[1]

    first = token()
    with ThreadPoolExecutor() as pool:
        answers = [*pool.map(send, 3 * [first]), send(first)]
    assert len({re.search("<main.*", answer, re.DOTALL)[0] for answer in answers}) == 1
    assert f"{company.shop.name}.till is ready" in answers[0]
    # The same values on a page that was opened anew are another form.
    assert "exists already" in send(token())


def test_a_form_in_latin_1_is_refused(company):
    pages = Pages(company.portal.address, company.shop.account)
    token = re.search(r'name="csrf" value="(\w+)"', pages.text("/topics/new"))[1]
    for text in (b"M%FCller", b"M\xfcller"):
        form = f"csrf={token}&team={company.shop.name}&name=latin&description=".encode() + text
        answer = pages.session.post(f"{pages.address}/topics/new", data=form)
        assert answer.status_code == 400 and "not valid UTF-8" in answer.text


def test_enter_sends_the_form_and_takes_no_proposal(company, browser):
    visit(browser, company, company.shop.account, "/topics/new")
    browser.fill("#name", "Returns!")
    browser.wait_for("#name-help", "Take")
    browser.press("Enter", loads=True)
    assert value(browser, "#name") == "Returns!"
    browser.click("=Take")
    assert value(browser, "#name") == "returns"
