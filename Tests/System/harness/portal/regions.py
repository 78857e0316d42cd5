# SPDX-License-Identifier: Apache-2.0
"""A portal whose environment `overseas` has a link from its own cluster."""

from harness import links
from harness.node import Node
from harness.portal.api import PASSWORD, Account, Portal
from harness.portal.tenant_clients import Application, answered
from harness.waiting import until

OVERSEAS = "?environment=overseas"
SETTINGS = {"myelin.usage.interval.ms": 200, "group.initial.rebalance.delay.ms": 0}


class LinkedPortal(Portal):
    """The link `home` begins with the topics that end in `.everywhere`."""

    def __init__(self):
        self.overseas = Node(settings=SETTINGS | {"myelin.region": "us-east"})
        self.overseas.start()
        try:
            super().__init__(**SETTINGS, **{
                "myelin.region": "eu-west", "myelin.audit.enable": "true",
                "myelin.portal.environments": f"overseas={self.overseas.cluster}"})
        except BaseException:
            self.overseas.close()
            raise

    def link(self):
        self.overseas.myelin("link", "create", "home", "--source", self.node.bootstrap, "--topics", "*.everywhere")
        return self

    def close(self):
        super().close()
        self.overseas.close()

    def tool(self, account, *arguments, **options):
        token = account.session.headers["authorization"].removeprefix("Bearer ")
        return self.node.myelin(*arguments, environment={"MYELIN_PORTAL": self.address, "MYELIN_TOKEN": token}, **options)

    def mirrors(self):
        return {one["topic"] for one in links.status(self.overseas, "home")["mirrors"]}


def copies(team, topic):
    return team.get(f"topics/{topic}/copies")["copies"]


def until_copied(team, topic):
    """Waits until the portal knows the topic's mirror and its owner, and the mirror has caught up."""
    until(lambda: [(one["state"], one.get("lagRecords")) for one in copies(team, topic)] == [("copying", 0)])
    until(lambda: team.account.get(f"topics/{topic}{OVERSEAS}").json().get("tenant") == team.name)


def reader_overseas(team, owner, topic):
    """An application of `team` that may read the topic's mirror in full."""
    wish = {"name": "abroad", "environment": "overseas"}
    application = Application(team, answered(team.account.post(f"tenants/{team.name}/applications", wish), 201))
    wish = {"application": application.name, "operation": "read", "purpose": "Reports", "masked": False}
    request = answered(team.account.post(f"topics/{topic}/access{OVERSEAS}", wish), 202)["request"]
    answered(owner.account.post(f"requests/{request}/approve", {"masked": False}))
    return application


def notices(team, kind):
    return [one for one in team.get("notices")["items"] if one["type"] == kind]


class SitePortal:
    """The portal of a site. Its first account is the platform's administrator."""

    def __init__(self, site):
        self.site, self.address, self.count = site, f"http://127.0.0.1:{site.portal_port}", 0

    def account(self):
        self.count += 1
        return Account(self.address, f"person-{self.count}@example.com")

    def refusal(self):
        """Why nobody can sign in; None if the portal serves."""
        answer = Account(self.address).post("tokens", {"email": "nobody@example.com", "password": PASSWORD})
        return answer.json()["detail"] if answer.status_code == 503 else None

    def until_refuses(self, text):
        until(lambda: text in (self.refusal() or ""), f"the portal says {text!r}", facts=self.refusal)

    def serve(self, teams, applications):
        """Waits for the portal, and points people and programs at it, with the tokens and keys that they have."""
        until(lambda: self.refusal() is None, "the portal serves", facts=self.refusal)
        for team in teams:
            team.account.url = f"{self.address}/api/v1"
        for application in applications:
            port = (self.site.data / "portal" / "login.port").read_text().strip()
            application.config["bootstrap.servers"] = f"127.0.0.1:{port}"
