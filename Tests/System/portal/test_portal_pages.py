# SPDX-License-Identifier: Apache-2.0
"""People use the portal's pages in a browser, and run what the pages show them."""

import subprocess
from contextlib import closing
from pathlib import Path
from urllib.parse import unquote

import pytest

from harness.node import BINARIES, clean_environment, free_ports
from harness.portal.api import PASSWORD, Portal
from harness.portal.browser import Browser
from harness.portal.first_steps import register, run, sign_in, snippet, start

# The pages look at the platform through the eyes of teams: its administrator is somebody else.
PORTAL_SETTINGS = {"group.initial.rebalance.delay.ms": 100}


@pytest.fixture
def open_browser():
    """Opens browsers that know nothing of one another."""
    browsers = []

    def open_one(**options):
        browsers.append(Browser(**options))
        browsers[-1].show(1280)
        return browsers[-1]

    yield open_one
    for browser in browsers:
        browser.close()


def test_a_stranger_sends_a_first_record_and_shares_the_topic(portal, open_browser, tmp_path):
    ann = open_browser()
    register(ann, portal, "Ann")

    # The form answers while one types, and proposes what it would take.
    start(ann, "shop", "Orders!", "billing")
    ann.wait_for("#topic-help", "small letters")
    assert ann.run("document.querySelector('#topic').ariaInvalid") == "true"
    ann.click("=Take")
    assert ann.run("document.querySelector('#topic').value") == "orders"
    assert "Creates the topic shop.orders" in ann.text("#summary")
    ann.click("=Create all three")

    # What the page shows runs as it stands, and the page notices the record.
    assert "Waiting for the first record" in ann.text("#arrival")
    password = ann.run("document.querySelector('.warning code').textContent")
    for language in ("curl", "kcat", "Python"):
        done = run(snippet(ann, language), language, tmp_path)
        assert done.returncode == 0, done.stderr
        ann.wait_for("#arrival", 'Your record has arrived: {"store"')
    ann.click("=Go to shop.orders")
    assert ann.text(".latest-records").count("Rome") == 3
    ann.click("=Home")
    assert "Nothing waits for you" in ann.text()

    # Another team finds the topic and asks for it.
    ben = open_browser()
    register(ben, portal, "Ben")
    start(ben, "parcels", "sent", "sender")
    ben.click("=Create all three")
    secret = ben.run("document.querySelector('.warning code').textContent")
    ben.fill("[type=search]", "orders")
    ben.press("Enter", loads=True)
    ben.click("=shop.orders")
    assert "Rome" not in ben.text()
    ben.click("=Ask for access")
    ben.fill("#purpose", "Parcels leave as soon as an order is paid.")
    ben.click("=Ask for access")
    assert "pending" in ben.text()

    # Its owner decides.
    ann.open(portal.address)
    ann.click("=Review request")
    assert "as soon as an order is paid" in ann.text()
    ann.fill("#reason", "Of course.")
    ann.click("=Approve")
    assert "Of course." in ann.text()

    ben.open(f"{portal.address}/topics/shop.orders/connect")
    program = snippet(ben, "Python", "read") + "; break"
    done = run(program, "Python", tmp_path, PASSWORD=secret)
    assert "Rome" in done.stdout, done.stderr
    assert secret != password
    assert not ann.errors and not ben.errors


@pytest.mark.long
def test_pages_work_without_scripts(portal, open_browser, tmp_path):
    cleo = open_browser(scripts=False)
    register(cleo, portal, "Cleo")
    start(cleo, "Press", "news", "editor")
    cleo.click("=Create all three")
    assert "small letters" in cleo.text("#team-help")
    cleo.fill("#team", "press")
    cleo.click("=Create all three")
    assert run(snippet(cleo, "kcat"), "kcat", tmp_path).returncode == 0
    cleo.click("=Go to press.news")
    assert "Rome" in cleo.text()


@pytest.mark.long
def test_a_topic_outside_the_usual_bounds_is_decided_on(portal, open_browser):
    portal.node.myelin("policy", "set", "sizes", "partitions=1..12", "--topics", "lab.*")
    somebody, browser = portal.account(), open_browser()
    somebody.post("tenants", {"name": "lab"})
    sign_in(browser, portal, somebody.email)
    browser.open(f"{portal.address}/topics/new")
    browser.fill("#name", "samples")
    browser.wait_for("#summary", "Creates lab.samples at once")
    browser.fill("#partitions", "50")
    browser.wait_for("#partitions-help", "12")
    browser.wait_for("#summary", "administrators are asked")
    browser.fill("#reason", "Fifty instruments write at once.")
    browser.click("=Create the topic")
    assert "lab asks for the topic lab.samples" in browser.text()

    administrator = open_browser()
    sign_in(administrator, portal, portal.administrator.email)
    administrator.click("=Review request")
    administrator.click("=Approve")
    browser.open(f"{portal.address}/topics/lab.samples")
    assert "50" in browser.text(".facts")

    # And topics that were made without the portal get an owner.
    portal.node.myelin("topic", "create", "clicks")
    administrator.open(f"{portal.address}/topics/clicks")
    administrator.click("=Assign an owner", loads=False)
    administrator.fill("#team", "lab")
    administrator.click("=Save")
    assert "Team lab" in administrator.text()


@pytest.mark.long
def test_keys_tokens_members_and_passwords_are_changed(portal, open_browser, tmp_path):
    person, browser = portal.account(), open_browser()
    person.post("tenants", {"name": "ward"})
    person.post("tenants/ward/topics", {"name": "beds"})
    person.post("tenants/ward/applications", {"name": "monitor"})
    sign_in(browser, portal, person.email)

    browser.open(f"{portal.address}/applications/ward.monitor")
    browser.click("=Replace its key", loads=False)
    browser.click("=Create the new key")
    program = snippet(browser, "kcat")
    assert run(program, "kcat", tmp_path).returncode == 0
    browser.open(f"{portal.address}/applications/ward.monitor")
    browser.click("=Revoke its key", loads=False)
    browser.click("=Revoke the key")
    assert "has no key" in browser.text()
    assert run(program, "kcat", tmp_path).returncode != 0

    browser.open(f"{portal.address}/teams/ward")
    browser.fill("#email", "colleague@example.com")
    browser.click("=Add member")
    assert browser.run("document.querySelector('[aria-label=\"Role of colleague@example.com\"]').value") == "developer"
    browser.click("form[action*=remove][action*=colleague] button")
    assert "colleague@example.com" not in browser.text()
    browser.click("=Webhooks")
    browser.fill("#url", "https://hooks.example.com/ward")
    browser.click("form[action$=webhooks] button")
    assert "shown this once" in browser.text()
    browser.click("=Remove")
    assert "hooks.example.com" not in browser.text()

    browser.open(f"{portal.address}/account")
    browser.fill("#label", "ci")
    browser.click("=Create token")
    person.session.headers["authorization"] = f"Bearer {browser.text('.warning code')}"
    assert person.get("requests").status_code == 200
    browser.click("=Revoke")
    browser.click("=Change password", loads=False)
    browser.fill("#password", "not this one")
    browser.fill("#newPassword", PASSWORD[::-1])
    browser.click("=Save password")
    assert "The old password is wrong." in browser.text()
    browser.click("=Sign out")
    assert "Sign in" in browser.text("h1")
    assert not [one for one in browser.errors if "status of 422" not in str(one)]


@pytest.mark.long
def test_the_programs_trust_the_cluster_by_the_certificate_that_the_page_gives(open_browser, tmp_path):
    for arguments in (["init"], ["issue", "broker", "--node", "broker", "--cluster", "test", "--host", "127.0.0.1"]):
        subprocess.run(
            [str(BINARIES / "myelin"), "certs", *arguments, "--dir", str(tmp_path)], check=True, capture_output=True,
            env=clean_environment())
    plain, safe = free_ports(2)
    with closing(Portal(**{
            "listeners": f"PLAINTEXT://127.0.0.1:{plain},SAFE://127.0.0.1:{safe}",
            "listener.security.protocol.map": "PLAINTEXT:PLAINTEXT,SAFE:SASL_SSL", "super.users": "User:ANONYMOUS",
            "authorizer.class.name": "StandardAuthorizer", "ssl.keystore.location": str(tmp_path / "broker.pem"),
            "ssl.truststore.location": str(tmp_path / "ca.pem")})) as portal:
        dora = open_browser()
        register(dora, portal, "Dora")
        start(dora, "bank", "accounts", "ledger")
        dora.click("=Create all three")
        folder = tmp_path / "programs"
        folder.mkdir()
        link = dora.run("document.querySelector('a[download]').href")
        (folder / "myelin-ca.pem").write_text(unquote(link.split(",")[1]))
        for language in ("kcat", "Python"):
            done = run(snippet(dora, language), language, folder)
            assert done.returncode == 0 and not done.stderr, done.stderr
        dora.wait_for("#arrival", 'Your record has arrived: {"store"')


# Longer than it should be, and full of what means something to browsers, templates and readers from right to left.
TEXT = "<script>document.title = 'run'</script> {{csrf}} \" onfocus=\"x '\u202eabc " + 900 * "x"


@pytest.mark.long
def test_every_page_is_for_everybody(portal, open_browser):
    owner, other = portal.account(), portal.account()
    owner.post("tenants", {"name": "long", "contact": TEXT[:190]})
    owner.post("tenants/long/applications", {"name": "writer"})
    owner.post("tenants/long/topics", {"name": "texts." + 40 * "t", "description": TEXT})
    topic = "long.texts." + 40 * "t"
    other.post("tenants", {"name": "asking"})
    other.post("tenants/asking/applications", {"name": "reader"})
    asked = other.post(f"topics/{topic}/access", {"application": "asking.reader", "operation": "read", "purpose": TEXT})
    assert asked.status_code == 202, asked.text

    browser = open_browser()
    sign_in(browser, portal, owner.email)
    check = (Path(__file__).parents[1] / "harness/portal/accessibility.js").read_text()
    pages = {
        "": "", "start": "", "topics": TEXT, "topics?search=nothing": "", "topics/new": "", f"topics/{topic}": TEXT,
        f"topics/{topic}/edit": "", f"topics/{topic}/partitions": "", f"topics/{topic}/connect": "", "schemas": "",
        "applications": "", "applications/new": "", "applications/long.writer": "", "requests": "",
        f"requests/{asked.json()['request']}": TEXT, "teams": "", "teams/new": "", "teams/long": TEXT[:190], "account": "",
        "nowhere": "",
    }
    for page, text in pages.items():
        browser.open(f"{portal.address}/{page}")
        for width, dark in ((360, False), (1280, True)):
            browser.show(width, dark)
            assert browser.run(check) == [], f"/{page}, {width} pixels wide, {'dark' if dark else 'light'}"
        assert text in browser.run("document.body.textContent"), page
        assert browser.run("document.title") != "run"
    assert not [one for one in browser.errors if "404" not in str(one)]
