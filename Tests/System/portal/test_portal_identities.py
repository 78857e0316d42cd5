# SPDX-License-Identifier: Apache-2.0
"""Applications log in with tokens and certificates to a cluster that takes no passwords."""

import json
import re
import subprocess
import sys
import time
from collections.abc import Iterator
from contextlib import closing
from html import unescape
from pathlib import Path

import pytest
import requests
from confluent_kafka.schema_registry import Schema, SchemaRegistryClient

from harness import links
from harness.inspection import scrape
from harness.logins import Librdkafka
from harness.portal.api import Account, Pages
from harness.portal.command_line import Tool
from harness.portal.identities import ENTRA, KUBERNETES, Company, completed, workload
from harness.portal.regions import SitePortal, notices
from harness.portal.tenant_clients import Application, Team, answered, values
from harness.portal.visitor import Visitor
from harness.today import this_month
from harness.waiting import PATIENCE, briefly, until

CARD = "4111-1111-1111-1111"


@pytest.fixture(scope="module")
def company(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Company]:
    with closing(Company(tmp_path_factory.mktemp("company"))) as company:
        yield company


@pytest.fixture(scope="module")
def portal(company: Company) -> Iterator[SitePortal]:
    with closing(company.site("eu-west")) as site:
        yield SitePortal(site.start())


@pytest.fixture(scope="module", autouse=True)
def root(portal: SitePortal) -> Account:
    return portal.account()


def create(account: Account, team: Team, name: str, status: int = 201, **identity: str) -> dict:
    return answered(account.post(f"tenants/{team.name}/applications", {"name": name, "identity": identity}), status)


def bound(site: links.Site, user: str) -> list[str]:
    return [one["subject"] for one in links.tool(site, "user", "identity", "list")["identities"] if one["user"] == user]


def is_served(application: Application, topic: str) -> bool:
    return application.write(topic, values(1)) == []


def test_the_approver_of_a_masked_grant_is_told_of_a_group_that_reads_in_full(portal: SitePortal, root: Account) -> None:
    shop, ads = Team(portal, "shop"), Team(portal, "ads")
    sales = shop.topic("sales", classification="personal", maskedFields=["card"])
    create(root, ads, "offers", issuer=ENTRA, subject=ads.name)
    wish = {"application": f"{ads.name}.offers", "masked": True, "purpose": "Sums"}
    request = answered(ads.account.post(f"topics/{sales}/access", wish), 202)["request"]

    def warnings(*command: str) -> str:
        portal.site.myelin(*command)
        return " ".join(answered(shop.account.get(f"requests/{request}")).get("warnings") or [])
    rule = ("--operation", "read", "--topic", sales)
    assert warnings("acl", "allow", "--role", sales, *rule) == ""
    assert "may read all if they name the group 'finance'" in warnings("role", "grant", sales, "--user-group", "finance")
    assert "the group 'analysts'" in warnings("acl", "allow", "--user-group", "analysts", *rule)


@pytest.mark.long
def test_a_team_without_passwords_is_masked_throttled_and_billed_across_a_failover(company: Company) -> None:
    with closing(company.site("eu-west")) as old, closing(company.site("eu-north")) as new:
        primary, standby = SitePortal(old.start()), SitePortal(new.start())
        root = primary.account()
        shop, ads = Team(primary, "shop"), Team(primary, "ads")
        sales, own = shop.topic("sales", classification="personal", maskedFields=["card"]), ads.topic("clicks")
        till = workload(shop, create(root, shop, "till", issuer=ENTRA, subject="6f1c", tokenUrl=company.token_url))
        assert till.write(sales, [{"value": json.dumps({"cents": 250, "card": CARD})}]) == []

        file = company.service_account("offers")
        asked = create(ads.account, ads, "offers", 202, issuer="k8s", subject="offers", tokenUrl=str(file))
        offers = workload(ads, asked)
        assert "sasl.password" not in asked["clientConfig"] and not Librdkafka(offers.config).asks()
        answered(root.post(f"requests/{asked['request']}/approve"))
        wish = {"application": offers.name, "masked": True, "purpose": "Sums"}
        answered(shop.account.post(f"requests/{answered(ads.account.post(f'topics/{sales}/access', wish), 202)['request']}/approve"))
        assert root.call("PUT", f"tenants/{ads.name}/quota", {"producedBytesPerSecond": 20_000}).ok
        # Entra's token for the same subject logs in under its own name, which has no rights.
        namesake = workload(ads, asked)
        namesake.config["oauth_cb"] = lambda _: (company.entra.token("offers", 3_600), time.time() + 3_600)

        def holds(site: links.Site, group: str) -> None:
            (record,) = offers.read(sales, 1, group, errors=[], partition=0)
            assert json.loads(record.value())["cents"] == 250 and CARD.encode() not in record.value()
            assert not is_served(namesake, own) and not Librdkafka(namesake.config).client.list_topics(timeout=PATIENCE).topics

            def is_throttled() -> bool:
                assert offers.write(own, [{"value": "x" * 30_000}]) == []
                series = rf'myelin_tenant_throttle_seconds_total{{tenant="{ads.name}",quota="producer_byte_rate"}} (\S+)'
                return any(float(found) > 0 for found in re.findall(series, scrape(site)))
            until(is_throttled, "the team is throttled")

            def meters() -> set[str]:
                answer = ads.account.get(f"tenants/{ads.name}/statements/{this_month()}")
                return {line["meter"] for line in answer.json().get("lines", []) if line["quantity"] > 0}
            until(lambda: {"bytesIn", "bytesOut"} <= meters(), "the bill has the traffic", facts=meters)

        holds(old, "before")
        # The drill tries the standby's listeners with the link's certificates.
        certificate = company.certificates.path("admin")
        trust = {
            "security.protocol": "PLAINTEXT", "ssl.ca.location": company.certificates.path("ca"),
            "ssl.certificate.location": certificate, "ssl.key.location": certificate}
        links.link(new, old, "dr", f"{sales},{own}", "--portal", "--source-config", str(old.properties(more=trust)))
        until(
            lambda: new.myelin("link", "drill", "dr", check=False).returncode == 0, "the drill passes",
            facts=lambda: new.myelin("link", "drill", "dr", check=False).stdout)
        old.kill()
        new.myelin("link", "failover", "dr", "--yes")
        standby.serve([shop, ads], [])
        settings = ads.get(f"applications/{offers.name}/settings")
        offers = workload(ads, settings)
        namesake.config["bootstrap.servers"] = settings["clientConfig"]["bootstrap.servers"]
        holds(new, "after")

        connected = Librdkafka(offers.config)
        assert connected.asks()
        assert ads.account.call("DELETE", f"applications/{offers.name}/identities/1").status_code == 204
        until(lambda: connected.client.poll(briefly(0.05)) is not None and connected.refusals, "the connection is closed, and its login refused")


def test_what_needs_a_password_is_refused_with_the_remedy(portal: SitePortal, root: Account, company: Company) -> None:
    team = Team(portal, "keys")
    topic, name = team.topic("orders"), create(root, team, "billing", issuer="entra", subject=team.name)["name"]
    for path, body, remedy in [
        (f"tenants/{team.name}/applications", {"name": "keyed"}, "--token-subject"),
        (f"applications/{name}/key", None, "app identity add"),
        (f"applications/{name}/keys", None, "app identity add"),
        (f"tenants/{team.name}/patterns/file-import", {"name": "import"}, "programs of a pattern"),
    ]:
        assert remedy in answered(team.account.post(path, body), 409)["detail"]
    assert [one["name"] for one in team.get(f"tenants/{team.name}/applications")["items"]] == [name]

    # The HTTP port takes a sender's key, so its settings name no Kafka listener.
    sender = answered(team.account.post(f"tenants/{team.name}/senders", {"name": "hook", "topic": topic}), 201)
    login = (sender["name"], sender["clientConfig"]["sasl.password"])
    assert "sasl.mechanism" not in sender["clientConfig"]
    assert requests.post(sender["eventsUrl"], json={"a": 1}, auth=login, verify=company.certificates.path("ca")).ok


def test_no_team_can_claim_the_identity_of_another(portal: SitePortal, root: Account, company: Company, tmp_path: Path) -> None:
    shop, other = Team(portal, "shop"), Team(portal, "other")
    prefix, admin = f"system:serviceaccount:{shop.name}:", Tool(portal, root, tmp_path)
    assert answered(shop.account.post(f"tenants/{shop.name}/delegations", {"issuer": "k8s", "prefix": prefix}), 403)
    admin("tenant", "delegation", "add", shop.name, "--issuer", "k8s", "--prefix", prefix)
    assert "overlaps" in admin("tenant", "delegation", "add", other.name, "--issuer", KUBERNETES, "--prefix", "system:", status=1)

    pipeline = shop.account.team_token(shop.name, "developer")
    subject = f"{prefix}billing"
    billing = workload(shop, create(pipeline, shop, "billing", issuer="k8s", subject=subject, tokenUrl=str(company.service_account(subject))))
    assert is_served(billing, shop.topic("orders"))
    request = create(pipeline, shop, "elsewhere", 202, issuer="entra", subject=subject)["request"]
    assert not pipeline.post(f"requests/{request}/approve").ok and not shop.account.post(f"requests/{request}/approve").ok

    assert "another team" in create(other.account, other, "thief", 409, issuer="k8s", subject=subject)["detail"]
    assert "is delegated to" in create(other.account, other, "thief", 409, issuer="k8s", subject=f"{prefix}next")["detail"]
    assert "administers the cluster" in create(other.account, other, "thief", 409, issuer="entra", subject="root")["detail"]
    assert f"entra ({ENTRA}), k8s" in create(other.account, other, "thief", 422, issuer="okta", subject="a")["detail"]
    assert other.get(f"tenants/{other.name}/applications")["items"] == []


@pytest.mark.long
def test_an_identity_is_one_teams_in_every_environment(company: Company) -> None:
    with (closing(company.site("eu-west")) as test,
          closing(company.site("eu-west", {"myelin.portal.environments": f"test={test.cluster}"})) as production):
        test.start()
        portal = SitePortal(production.start())
        root, shop, other = portal.account(), Team(portal, "shop"), Team(portal, "other")
        answered(root.post(f"tenants/{shop.name}/delegations", {"issuer": "k8s", "prefix": "shop:"}), 201)
        name = create(shop.account, shop, "billing", issuer="k8s", subject="shop:billing")["name"]
        wish = {"name": "billing", "environment": "test", "identity": {"issuer": "k8s", "subject": "shop:billing"}}
        assert "another team" in answered(root.post(f"tenants/{other.name}/applications", wish), 409)["detail"]
        request = answered(shop.account.post(f"tenants/{shop.name}/applications", wish), 202)["request"]
        answered(root.post(f"requests/{request}/approve"))
        assert bound(production, name) == bound(test, name) == ["shop:billing"]
        answered(shop.account.post(f"applications/{name}/revoke?environment=test"))
        assert (bound(production, name), bound(test, name)) == (["shop:billing"], [])


def test_revoking_deleting_and_moving_end_the_bindings(portal: SitePortal, root: Account, tmp_path: Path) -> None:
    team, heir = Team(portal, "ends"), Team(portal, "heir")
    admin, member = Tool(portal, root, tmp_path), Tool(portal, team.account, tmp_path)
    revoked, deleted, moved = (f"{team.name}.{name}" for name in ("revoked", "deleted", "moved"))
    for name in (revoked, deleted, moved):
        admin("app", "create", name, "--token-subject", f"id-{name}", "--issuer", "ENTRA")
        assert bound(portal.site, name) == [f"id-{name}"]
    request = member.json("app", "identity", "add", revoked, "--token-subject", "later", "--issuer", "k8s")["request"]
    assert f"request {request} is open" in member("app", "identity", "list", revoked)

    said = member("app", "revoke", revoked, "--yes")
    assert said == f"revoked identity 1 (token 'id-{revoked}' of {ENTRA}), request {request} of {revoked}\n"
    assert root.post(f"requests/{request}/approve").status_code == 409
    member("app", "delete", deleted, "--yes")
    admin("app", "move", moved, "--to", heir.name)
    assert [bound(portal.site, name) for name in (revoked, deleted, moved)] == [[], [], []]
    # The role of its team also reserves its name.
    (role,) = (one for one in links.tool(portal.site, "role", "list")["roles"] if one["name"] == f"myelin-team-{heir.name}")
    assert f"{heir.name}.moved" in role["users"]
    for name in (deleted, moved):
        admin("app", "identity", "add", f"{heir.name}.moved", "--token-subject", f"id-{name}", "--issuer", "entra")


def test_a_token_with_the_name_of_an_application_does_not_outlast_its_identity(
    portal: SitePortal, root: Account, company: Company,
) -> None:
    team = Team(portal, "namesake")
    name, topic = f"{team.name}.billing", team.topic("orders")
    namesake = workload(team, create(root, team, "billing", issuer="entra", subject=name, tokenUrl=company.token_url))
    assert is_served(namesake, topic)
    answered(team.account.post(f"applications/{name}/revoke"))
    assert not Librdkafka(namesake.config).asks()
    assert team.account.call("DELETE", f"applications/{name}").ok
    assert name not in portal.site.myelin("role", "list", "-o", "json").stdout


def test_a_token_with_the_name_of_an_application_is_refused_while_its_identity_is_not_approved(
    portal: SitePortal, root: Account, company: Company,
) -> None:
    team = Team(portal, "waits")
    name, pages = f"{team.name}.billing", Pages(portal.address, team.account)
    asked = create(team.account, team, "billing", 202, issuer="entra", subject=name, tokenUrl=company.token_url)
    namesake = workload(team, asked)
    assert not Librdkafka(namesake.config).asks()
    answered(root.post(f"requests/{asked['request']}/reject", {"reason": "Not ours"}))
    assert not Librdkafka(namesake.config).asks()

    create(team.account, team, "other", 202, issuer="entra", subject=f"{team.name}-other")
    assert "and cannot log in" in pages.text(f"/applications/{team.name}.other")


def test_the_page_of_an_application_has_the_certificate_of_the_cluster(portal: SitePortal, root: Account) -> None:
    team = Team(portal, "trust")
    key = create(root, team, "billing", issuer="entra", subject=team.name)
    page = unescape(Pages(portal.address, team.account).text(f"/applications/{key['name']}"))
    assert "ssl.ca.location" in page and key["clientConfig"]["ssl.ca.pem"].strip() in page


def test_a_group_of_an_unknown_issuer_is_pointed_out(portal: SitePortal) -> None:
    myelin, rule = portal.site.myelin, ("--operation", "read", "--topic", "typos", "--dry-run")
    assert myelin("acl", "deny", "--user-group", "k8s::shop", "--user-group", "staff", *rule).stderr == ""
    assert "k8s::NAME" in myelin("acl", "allow", "--user-group", "K8s::shop", *rule).stderr
    assert "k8s::NAME" in myelin("role", "grant", "typos", "--user-group", "entra::staff", "--dry-run").stderr
    refused = myelin("acl", "deny", "--user-group", "K8s::shop", *rule, check=False)
    assert refused.returncode == 1 and "every token" in refused.stderr


def test_the_portal_suspends_a_removed_binding_and_ends_a_foreign_one(portal: SitePortal, root: Account, tmp_path: Path) -> None:
    team, site, file = Team(portal, "drift"), portal.site, tmp_path / "team.yaml"
    identity = {"issuer": "entra", "subject": "drift:ours"}
    answered(root.post(f"tenants/{team.name}/delegations", {"issuer": "entra", "prefix": "drift:"}), 201)
    name = create(team.account, team, "billing", **identity)["name"]
    site.myelin("user", "identity", "add", f"{team.name}.by-hand", "--token-subject", "by-hand", "--issuer", ENTRA)
    site.myelin("user", "identity", "add", name, "--token-subject", "theirs", "--issuer", ENTRA)
    site.myelin("user", "identity", "remove", name, "--token-subject", "drift:ours", "--issuer", ENTRA)
    until(lambda: notices(team, "identity.repaired") and notices(team, "identity.suspended"), "both are noticed")
    assert bound(site, f"{team.name}.by-hand") == ["by-hand"]

    file.write_text(json.dumps({"applications": [{"name": name, "identities": [identity]}]}))
    assert "suspended" in Tool(portal, root, tmp_path)("apply", "-f", str(file))
    assert "suspended" in answered(team.account.post(f"applications/{name}/identities", identity), 409)["detail"]
    assert bound(site, name) == []
    answered(root.post(f"applications/{name}/identities", identity), 201)
    assert bound(site, name) == ["drift:ours"] and not notices(team, "identity.suspended")


def test_a_certificate_and_a_token_log_in_to_kafka_and_the_registry(
    portal: SitePortal, root: Account, company: Company, monkeypatch: pytest.MonkeyPatch, tmp_path: Path,
) -> None:
    team = Team(portal, "proofs")
    name, topic = f"{team.name}.billing", team.topic("orders")
    company.certificates.issue("billing")
    monkeypatch.chdir(tmp_path)
    Path(company.certificates.path("billing")).rename(f"{name}.pem")
    assert is_served(workload(team, create(root, team, "billing", kind="certificate", subject=" cn = billing")), topic)

    trust = {"ssl.ca.location": company.certificates.path("ca")}
    assert SchemaRegistryClient(team.get(f"applications/{name}/settings")["registryConfig"] | trust).get_subjects() == []

    wish = {"issuer": "entra", "subject": team.name, "tokenUrl": company.token_url}
    key = answered(root.post(f"applications/{name}/identities", wish), 201)
    assert team.get(f"applications/{name}/settings", identity=1)["clientConfig"]["security.protocol"] == "SSL"
    monkeypatch.setenv("AUTHLIB_INSECURE_TRANSPORT", "1")
    registry = SchemaRegistryClient(completed(key["registryConfig"], team.name) | trust)
    assert registry.register_schema(f"{topic}-value", Schema('"string"', "AVRO"))


@pytest.mark.long
def test_files_declare_identities(portal: SitePortal, root: Account, tmp_path: Path) -> None:
    team, file = Team(portal, "files"), tmp_path / "team.yaml"
    tool, name = Tool(portal, team.account, tmp_path), f"{team.name}.billing"
    answered(root.post(f"tenants/{team.name}/delegations", {"issuer": "k8s", "prefix": f"{team.name}:"}), 201)
    identities = [{"issuer": "k8s", "subject": f"{team.name}:billing"}, {"kind": "certificate", "subject": f"CN={team.name}, O=Shop"}]
    file.write_text(json.dumps({"applications": [{"name": name, "identities": identities}]}))

    def actions(verb: str, status: int = 0) -> list[str]:
        return [change["action"] for change in tool.json(verb, "-f", str(file), status=status)["changes"]]
    assert actions("plan", 3) == actions("apply") == ["create", "create", "ask"]
    assert actions("apply") == ["wait"]
    answered(root.post(f"requests/{team.get(f'applications/{name}')['identities'][1]['request']}/approve"))
    assert actions("plan") == [] and bound(portal.site, name) == [f"CN={team.name},O=Shop", f"{team.name}:billing"]
    file.write_text(tool("export", team.name))
    assert KUBERNETES in file.read_text() and tool.json("plan", "-f", str(file), "--undeclared")["undeclared"] == []
    file.write_text(file.read_text().replace(KUBERNETES, "okta"))
    assert "'issuer' is not known to the cluster" in tool("plan", "-f", str(file), status=1)
    file.write_text(json.dumps({"tenants": [team.name], "applications": [{"name": name, "identities": identities[:1]}]}) + "\n")
    tool("apply", "-f", str(file), "--prune", "--yes")
    assert bound(portal.site, name) == [f"{team.name}:billing"]


@pytest.mark.long
@pytest.mark.parametrize("has_schema", [False, True])
def test_the_sample_program_runs_with_a_token_file(
    portal: SitePortal, root: Account, company: Company, tmp_path: Path, has_schema: bool,
) -> None:
    team = Team(portal, "sample")
    topic = team.topic("orders")
    if has_schema:
        schema = {"type": "record", "name": "Order", "fields": [{"name": "store", "type": "string"}]}
        (tmp_path / "order.avsc").write_text(json.dumps(schema))
        portal.site.myelin("schema", "register", f"{topic}-value", str(tmp_path / "order.avsc"))
    key = create(root, team, "pod", issuer="k8s", subject=team.name, tokenUrl=str(company.service_account(team.name)))
    page = Pages(portal.address, team.account).text(f"/applications/{key['name']}/identities/1")
    programs = dict(re.findall(r'<pre class="code" tabindex="0" aria-label="([^"]+)" translate="no">(.*?)</pre>', page, re.S))
    assert list(programs) == (["Python"] if has_schema else ["Python", "Java"]) and "PASSWORD" not in page
    (tmp_path / "myelin-ca.pem").write_text(key["clientConfig"]["ssl.ca.pem"])
    subprocess.run([sys.executable, "-c", unescape(programs["Python"])], cwd=tmp_path, check=True, timeout=PATIENCE)
    value = workload(team, key).read(topic, 1, "reader", partition=0)[0].value()
    assert value.startswith(b"\0") if has_schema else b"Rome" in value


@pytest.mark.long
def test_people_ask_for_approve_and_end_an_identity_in_the_browser(portal: SitePortal, root: Account) -> None:
    team = Team(portal, "pages")
    name = f"{team.name}.billing"
    team.topic("orders")
    with closing(Visitor()) as visitor:
        visitor.sign_in(team.account)
        visitor.visit("applications/new")
        for field, text in {"name": "billing", "subject": "<b>6f1c</b>"}.items():
            visitor.fill(f"#{field}", text)
        visitor.click("=Create it and show its settings")
        assert "is missing" in visitor.text().lower() and KUBERNETES in visitor.text()
        visitor.examine("identity-form")
        visitor.choose("#issuer", "entra")
        visitor.click("=Create it and show its settings")
        assert "until a platform administrator approves it" in visitor.text()
        visitor.examine("identity-settings")

        visitor.sign_in(root)
        visitor.visit(f"requests/{team.get(f'applications/{name}')['identities'][0]['request']}")
        assert "<b>6f1c</b>" in visitor.text()
        visitor.examine("identity-request")
        visitor.click("=Approve")
        assert bound(portal.site, name) == ["<b>6f1c</b>"]
        visitor.visit(f"teams/{team.name}/delegations")
        visitor.fill("#issuer", "k8s")
        visitor.fill("#prefix", f"{team.name}:")
        visitor.click("=Delegate prefix")
        assert KUBERNETES in visitor.text()
        visitor.examine("identity-delegations")

        visitor.sign_in(team.account)
        visitor.visit(f"applications/{name}")
        visitor.click("=Add an identity")
        visitor.choose("#issuer", "k8s")
        visitor.fill("#subject", f"{team.name}:billing")
        visitor.click("=Add identity")
        visitor.visit(f"applications/{name}")
        visitor.examine("identity-application")
        visitor.click("=End identity 1", loads=False)
        visitor.click("=End identity 1 now")
        assert bound(portal.site, name) == [f"{team.name}:billing"]
