# SPDX-License-Identifier: Apache-2.0
"""How people get into the portal: a new node's first visit, the demo's buttons, and addresses of earlier releases."""

import json
import re
from collections.abc import Iterator
from contextlib import closing
from pathlib import Path

import pytest
import requests

from harness.node import Node
from harness.portal.api import PASSWORD, Account, Portal
from harness.portal.provider import SignInProvider
from harness.waiting import PATIENCE

# The pages of commit c476af8c. People have bookmarked them, and notices store them, so this list only grows.
RELEASED_PAGES = """
    / /account /accounts /accounts/:account /address /admin /admin/access-rules /admin/audit /admin/cost-centres
    /admin/default-quota /admin/personal-data /admin/policies /admin/policies/:policy/edit /admin/policies/new
    /admin/prices /admin/prices/billing /admin/prices/plan /admin/risks /admin/risks/:topic /admin/teams
    /admin/teams/:team/quota /adoption /adoption/checks/:check /adoption/figures/:figure
    /adoption/figures/:figure/goal /applications /applications/:application /applications/:application/program
    /applications/new /applications/new-sender /community /community/following /completeness /connectors
    /contracts/import /costs /costs/trial-balance /deleted-topics /derived-topics /derived-topics/new
    /erasures /erasures/:erasure /forgotten-password /groups /groups/:group /groups/:group/replay /idle /invitation
    /notices /password /patterns /patterns/:pattern /patterns/:pattern/edit /patterns/:pattern/files
    /patterns/:pattern/use /patterns/new /posts/:post /posts/:post/edit /posts/:post/replies/:reply /posts/new
    /prices /privacy-requests /privacy-requests/:privacy /privacy-requests/new /products /products/:product
    /products/:product/access /products/:product/contract /products/:product/edit /products/:product/table
    /products/:product/terms /products/gate /products/new /register /requests /requests/:request /search /sign-in
    /sinks /sinks/:sink /sql /sql/columns /start /teams /teams/:team /teams/:team/budget /teams/:team/connectors
    /teams/:team/connectors/:connector /teams/:team/connectors/:connector/database
    /teams/:team/connectors/:connector/offsets /teams/:team/connectors/:connector/settings /teams/:team/correction
    /teams/:team/costs /teams/:team/derived-topics/:derived /teams/:team/derived-topics/:derived/edit
    /teams/:team/edit /teams/:team/flink /teams/:team/flink/translate /teams/:team/from-postgresql
    /teams/:team/handover /teams/:team/idle
    /teams/:team/new-connector /teams/:team/plan /teams/:team/statements/:month /teams/:team/tokens
    /teams/:team/webhooks /teams/:team/worker /teams/new /topics /topics/:topic /topics/:topic/access
    /topics/:topic/arrival /topics/:topic/completeness /topics/:topic/copies /topics/:topic/dead-letters
    /topics/:topic/edit /topics/:topic/erasure /topics/:topic/groups /topics/:topic/lineage
    /topics/:topic/objectives /topics/:topic/promotion /topics/:topic/records
    /topics/:topic/records/:partition/:offset /topics/:topic/records/download /topics/:topic/records/new
    /topics/:topic/records/:partition/:offset/edit /topics/:topic/records/copy /topics/:topic/records/trace
    /groups/:group/dead-letter /topics/:topic/schemas/:part /topics/:topic/schemas/:part/change /topics/:topic/schemas/:part/rules
    /topics/:topic/table /topics/new /use-cases /use-cases/:name /use-cases/:name/edit /use-cases/new
""".split()
ANN, OMAR = "ann@fernhill.example", "omar@fernhill.example"


class Caller:
    """A browser without scripts, whose requests all have these headers."""

    def __init__(self, node: Node, **headers: str) -> None:
        self.address, self.headers, self.cookies = f"http://127.0.0.1:{node.portal_port}", headers, {}

    def send(self, path: str, **form: str) -> requests.Response:
        with requests.Session() as session:
            session.trust_env = False
            # The cookies are sent by hand, because the library would keep them from a request with another host.
            cookies = {"cookie": "; ".join(f"{name}={value}" for name, value in self.cookies.items())} if self.cookies else {}
            answer = session.request(
                "POST" if form else "GET", self.address + path, data=form, headers=self.headers | cookies,
                allow_redirects=False, timeout=PATIENCE)
        self.cookies |= dict(re.findall(r"\b(session|visitor)=(\w+)", answer.headers.get("set-cookie", "")))
        return answer

    def submit(self, page: str, action: str, **form: str) -> requests.Response:
        return self.send(action, csrf=re.findall(r'name="csrf" value="(\w+)"', self.send(page).text)[0], **form)

    def continue_as(self, email: str, page: str = "/sign-in") -> int:
        return self.submit(page, "/sign-in", person=email).status_code

    def offers(self, page: str = "/sign-in") -> list[str]:
        return re.findall(r'name="person" value="([^"]+)"', self.send(page).text)

    def email(self) -> str | None:
        return self.send("/api/v1/me").json().get("email")


@pytest.fixture(scope="module")
def demo(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Node]:
    """A node that is started as the demo's is. Mei has another password, and Eve is not a person of the demo."""
    people = [{"name": name, "role": "leads tills"} for name in ("Ann Lee", "Omar Haddad", "Mei Tanaka")]
    file = tmp_path_factory.mktemp("demo") / "people.json"
    file.write_text(json.dumps({"password": PASSWORD, "people": people}))
    with closing(Node(settings={"myelin.portal.password.cost": 4}, arguments=[f"--demo-people={file}"])) as node:
        node.start()
        address = Caller(node).address
        for email in (ANN, OMAR, "eve@fernhill.example", "ann@example.com"):
            Account(address, email)
        mei = {"name": "Mei Tanaka", "email": "mei@fernhill.example", "password": PASSWORD[::-1]}
        assert Account(address).post("accounts", mei).ok
        yield node


def test_every_released_page_is_still_served(demo: Node) -> None:
    """`manual/test_demo.py` opens each page that is served."""
    def shape(path: str) -> str:
        return re.sub(r":\w+", ":", path)

    served = {shape(page) for page in Caller(demo).send("/api/v1/openapi.json").json()["x-myelin-pages"]}
    assert [page for page in RELEASED_PAGES if f"GET {shape(page)}" not in served] == []


def test_a_visitor_of_the_demo_changes_the_person_with_one_click(demo: Node) -> None:
    visitor = Caller(demo)
    assert "Continue as Ann" in visitor.send("/sign-in").text
    assert visitor.continue_as(ANN) == 303 and visitor.email() == ANN
    assert OMAR in visitor.offers("/teams")
    assert PASSWORD not in visitor.send("/teams").text + visitor.send("/sign-in").text

    earlier = Caller(demo)
    earlier.cookies = dict(visitor.cookies)
    del visitor.cookies["visitor"]
    assert visitor.continue_as(OMAR, page="/teams") == 303 and visitor.email() == OMAR
    assert earlier.email() is None


@pytest.mark.parametrize("email", ["mei@fernhill.example", "eve@fernhill.example", "ann@example.com"])
def test_the_click_opens_only_the_demos_people_with_the_demos_password(demo: Node, email: str) -> None:
    visitor = Caller(demo)
    assert visitor.continue_as(email) == 403 and visitor.email() is None


def test_the_click_needs_the_token_of_its_page(demo: Node) -> None:
    visitor = Caller(demo)
    visitor.send("/sign-in")
    assert visitor.send("/sign-in", person=ANN, csrf="wrong").status_code == 403 and visitor.email() is None
    visitor.continue_as(ANN)
    assert visitor.send("/sign-in", person=OMAR, csrf="wrong").status_code == 403 and visitor.email() == ANN


@pytest.mark.parametrize("header, value", [
    ("host", "other.example"), ("host", "127.0.0.1.other.example"), ("host", "localhost.other.example:8080"),
    ("x-forwarded-for", "192.0.2.1"), ("forwarded", "for=192.0.2.1")])
def test_another_host_name_or_a_proxy_needs_the_password(demo: Node, header: str, value: str) -> None:
    visitor = Caller(demo, **{header: value})
    assert visitor.offers() == [] and visitor.continue_as(ANN) == 403
    assert visitor.submit("/sign-in", "/sign-in", email=OMAR, password=PASSWORD).status_code == 303
    assert visitor.offers("/teams") == []
    assert visitor.continue_as(ANN, page="/account") == 403 and visitor.email() == OMAR


@pytest.mark.parametrize("settings", [{"myelin.portal.host": "0.0.0.0"}, {"myelin.portal.address": "http://portal.example"}, None])
def test_the_demos_data_needs_the_password_on_any_other_node(demo: Node, settings: dict[str, str] | None) -> None:
    """Either other machines can reach the portal, or the kept data folder is started without the demo."""
    demo.stop()
    with closing(Node(demo.data, settings, arguments=demo.arguments if settings else [])) as node:
        node.start()
        visitor = Caller(node)
        assert visitor.offers() == [] and visitor.continue_as(ANN) == 403 and visitor.email() is None
        assert visitor.submit("/sign-in", "/sign-in", email=ANN, password=PASSWORD).status_code == 303
        node.stop()
    demo.start()


def test_a_new_node_opens_with_registration_and_then_the_first_steps(tmp_path: Path) -> None:
    with closing(Portal(tmp_path, has_administrator=False)) as portal:
        first, second = Caller(portal.node), Caller(portal.node)
        entrance = first.send("/").headers["location"]
        assert entrance.startswith("/register") and "becomes the platform’s administrator" in first.send(entrance).text
        assert first.submit(entrance, "/register", name="Ann", email=ANN, password=PASSWORD).headers["location"] == "/"
        assert first.send("/api/v1/me").json()["isPlatformAdmin"]
        assert re.search(r'href="/start">Begin<', first.send("/").text)

        assert second.send("/").headers["location"].startswith("/sign-in")
        assert "administrator" not in second.send("/register").text


REMOTE = [{"host": "portal.example"}, {"x-forwarded-for": "192.0.2.1"}]


def register(portal: Portal, email: str, headers: dict[str, str] | None = None, **more: str) -> requests.Response:
    return Account(portal.address).post("accounts", {"name": "Ann", "email": email, "password": PASSWORD} | more, headers=headers)


def test_through_a_proxy_the_first_administrator_needs_the_code_from_the_log() -> None:
    with closing(Portal(has_administrator=False)) as portal:
        for headers in REMOTE:
            assert 'name="setupCode"' in Account(portal.address).session.get(f"{portal.address}/register", headers=headers).text
            for guess in ({}, {"setupCode": ""}, {"setupCode": "x" * 24}):
                refusal = register(portal, OMAR, headers, **guess)
                assert refusal.status_code == 403 and "setup code" in refusal.text
                assert ("is wrong" in refusal.text) == bool(guess)
        assert "_portal" not in portal.node.kcat("-L").stdout
        code = re.search(r"code\W+(\w{24})\b", portal.node.says("register with this setup code"))[1]
        assert register(portal, ANN, REMOTE[0], setupCode=code).json()["isPlatformAdmin"]
        assert "registration is closed" in register(portal, OMAR, REMOTE[0], setupCode=code).text
        assert not register(portal, OMAR).json()["isPlatformAdmin"]

        omar = Account(portal.address, OMAR)
        assert omar.post("tenants", {"name": "shop"}).ok and omar.call("PUT", "tenants/shop/members/zed@example.com", {"role": "viewer"}).ok
        link = omar.post("tenants/shop/members/zed@example.com/invitation").json()
        assert "myelin portal add" in link["advice"]
        assert "myelin portal add" in Account(portal.address).session.get(link["url"], headers=REMOTE[1]).text


@pytest.mark.long
def test_the_code_of_the_tool_outlasts_a_restart_and_the_setting_of_an_earlier_installer_names_nobody() -> None:
    with closing(Portal(has_administrator=False)) as portal:
        code = portal.node.myelin("portal", "setup-code").stdout.strip()
        portal.node.settings |= {
            "myelin.portal.address": "http://portal.example", "myelin.portal.registration": "false", "myelin.portal.first.admin": ANN}
        portal.node.restart()
        assert register(portal, ANN).status_code == 403
        assert register(portal, OMAR, setupCode=code).json()["isPlatformAdmin"]


@pytest.mark.long
def test_beside_sso_only_the_first_administrator_registers(tmp_path: Path) -> None:
    with closing(SignInProvider(tmp_path)) as provider, closing(Portal(has_administrator=False, **provider.settings)) as portal:
        browser = provider.sign_in(portal.address, "early@example.com")
        assert not browser.get(f"{portal.address}/api/v1/me").json()["isPlatformAdmin"]
        assert register(portal, ANN).json()["isPlatformAdmin"]
        assert "registration is closed" in register(portal, OMAR).text
