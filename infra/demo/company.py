# SPDX-License-Identifier: Apache-2.0
"""Builds up the company of retailer.yaml, day by day. Each step is a call of the API by the person whose job it is."""

import time
from datetime import UTC, datetime, timedelta
from decimal import Decimal
from pathlib import Path
from typing import Any

import requests
import yaml

FOLDER = Path(__file__).resolve().parent
RETAILER = yaml.safe_load((FOLDER / "retailer.yaml").read_text())
CALL_SECONDS_MAX = 60


def email(name: str) -> str:
    return f"{name.split()[0].lower()}@fernhill.example"


def day(days_from_now: int) -> str:
    return (datetime.now(UTC) + timedelta(days=days_from_now)).date().isoformat()


def joined(name: str) -> int:
    """How many days ago the team joined that `name`, such as `tills.sales`, belongs to."""
    return RETAILER["teams"][name.partition(".")[0]]["daysAgo"]


def is_derived(name: str) -> bool:
    """Whether a topic or a product needs the query of a derived topic."""
    return any(topic in RETAILER["derivedTopics"] for topic in RETAILER["products"].get(name, {}).get("topics", [name]))


def began(name: str) -> int:
    """How many days ago a team, or a thing of it, was created."""
    return 0 if is_derived(name) else joined(name)


class Person:
    def __init__(self, portal: str, name: str, password: str, is_new: bool) -> None:
        self.api, self.session = f"{portal}/api/v1", requests.Session()
        self.session.trust_env = False
        login = {"email": email(name), "password": password}
        if is_new:
            self.call("POST", "accounts", login | {"name": name})
        self.session.headers["authorization"] = f"Bearer {self.call('POST', 'tokens', login)['token']}"

    def call(self, method: str, path: str, body: Any = None) -> Any:
        deadline = time.monotonic() + CALL_SECONDS_MAX
        while True:
            answer = self.session.request(method, f"{self.api}/{path}", json=body, timeout=CALL_SECONDS_MAX)
            # A portal that has only just started asks its callers to come back.
            if "retry-after" not in answer.headers or time.monotonic() > deadline:
                break
            time.sleep(int(answer.headers["retry-after"]))
        if not answer.ok:
            raise RuntimeError(f"the portal refused {method} {path}: {answer.text}")
        return answer.json() if answer.content else None


class Company:
    def __init__(self, password: str) -> None:
        self.password = password
        self.people: dict[str, Person] = {}
        # By application.
        self.keys: dict[str, Any] = {}
        self.days_ago = 0
        self.has_duckdb = True

    def work(self, portal: str, days_ago: int, moment: datetime) -> None:
        """Does what was done on one day. `moment` is the portal's time."""
        self.days_ago = days_ago
        is_first_day = not self.people
        # The first account is the platform's administrator.
        names = [RETAILER["administrator"]]
        names += [name for team in RETAILER["teams"].values() if team["daysAgo"] >= days_ago for name in team["people"]]
        newcomers = [name for name in dict.fromkeys(names) if name not in self.people]
        self.people = {name: Person(portal, name, self.password, is_new=name in newcomers) for name in dict.fromkeys(names)}
        for name in newcomers:
            link = self.administrator.call("POST", f"accounts/{email(name)}/proof-link")
            self.people[name].call("POST", "me/proof", {"code": link["code"]})
        if is_first_day:
            self.set_up_platform(moment)
        for name, team in self.due("teams").items():
            self.found_team(name, team)
        if days_ago == 0:
            self.derive_topics()
        self.describe_topics()
        self.offer_products()
        for name, use_case in self.due("useCases").items():
            self.create("use-cases", name, use_case)
            self.administrator.call("PUT", f"use-cases/{name}/confirmation", use_case["value"])
        if days_ago == 0:
            self.finish()
        for post in RETAILER["posts"]:
            if post.get("daysAgo", 0) == days_ago and self.has(post.get("about", "")):
                self.write(post)

    @property
    def administrator(self) -> Person:
        return self.people[RETAILER["administrator"]]

    def has(self, name: str) -> bool:
        return self.has_duckdb or not is_derived(name)

    def due(self, section: str) -> dict[str, Any]:
        """The entries that are created on this day."""
        return {name: entry for name, entry in RETAILER[section].items() if began(name) == self.days_ago and self.has(name)}

    def lead(self, name: str) -> Person:
        """The first person of the team that `name`, such as `tills.sales`, belongs to."""
        return self.people[RETAILER["teams"][name.partition(".")[0]]["people"][0]]

    def create(self, kind: str, name: str, body: dict[str, Any]) -> Any:
        team, _, short = name.partition(".")
        return self.lead(name).call("POST", f"tenants/{team}/{kind}", body | {"name": short})

    def set_up_platform(self, moment: datetime) -> None:
        call = self.administrator.call
        plans = call("GET", "prices")["versions"][-1]["plans"]
        for tier in (tier for plan in plans for rate in plan["rates"] for tier in rate["tiers"]):
            tier["price"] = str(Decimal(tier["price"]) * RETAILER["priceFactor"])
        call("PUT", f"prices/{moment:%Y-%m}", {"plans": plans})
        call("PUT", "default-quota", RETAILER["quota"])
        for code, name in RETAILER["costCentres"].items():
            call("PUT", f"cost-centres/{code}", {"name": name})
        for name, policy in RETAILER["policies"].items():
            call("PUT", f"policies/{name}", policy)
        for figure, goal in RETAILER["goals"].items():
            call("PUT", f"adoption/goals/{figure}", without(goal, "days") | {"by": day(goal["days"])})

    def found_team(self, name: str, team: dict[str, Any]) -> None:
        call = self.lead(name).call
        call("POST", "tenants", {"name": name, "contact": f"#{name}", "costCentre": team["costCentre"]})
        for person in team["people"][1:]:
            call("PUT", f"tenants/{name}/members/{email(person)}", {"role": "developer"})
        if "budget" in team:
            call("PUT", f"tenants/{name}/budget", {"amount": team["budget"]})
        for topic, body in team.get("topics", {}).items():
            self.create("topics", f"{name}.{topic}", body)
        for application in team["applications"]:
            self.keys[f"{name}.{application}"] = self.create("applications", f"{name}.{application}", {})

    def derive_topics(self) -> None:
        try:
            for name, derived in RETAILER["derivedTopics"].items():
                self.create("derived-topics", name, derived)
        except RuntimeError as refusal:
            if "Install DuckDB" not in str(refusal):
                raise
            self.has_duckdb = False
            print("DuckDB is not installed, so the demo has no live totals, tables or SQL.", flush=True)

    def describe_topics(self) -> None:
        for part, pattern in {"value": "schemas/*.avsc", "key": "schemas/keys/*.avsc"}.items():
            for file in sorted(file for file in FOLDER.glob(pattern) if joined(file.stem) == self.days_ago):
                schema = {"format": "AVRO", "schema": file.read_text()}
                self.lead(file.stem).call("POST", f"topics/{file.stem}/schemas/{part}/versions", schema)
        for topic, rules in self.due("validation").items():
            self.lead(topic).call("PATCH", f"topics/{topic}/schemas/value", rules)
        for topic, objectives in self.due("objectives").items():
            self.lead(topic).call("PUT", f"topics/{topic}/objectives", objectives)

    def offer_products(self) -> None:
        for name, product in self.due("products").items():
            self.create("products", name, without(product, "isDraft", "successor", "table"))
            if not product.get("isDraft"):
                self.lead(name).call("POST", f"products/{name}/publish")
        for wish in RETAILER["access"]:
            days_ago = 0 if wish.get("isOpen") else min(began(wish["application"]), began(wish["product"]))
            if days_ago != self.days_ago or not self.has(wish["product"]):
                continue
            path = f"products/{wish['product']}/access"
            request = self.lead(wish["application"]).call("POST", path, without(wish, "product", "isOpen"))["request"]
            if not wish.get("isOpen"):
                self.lead(wish["product"]).call("POST", f"requests/{request}/approve", {"masked": wish.get("masked")})

    def finish(self) -> None:
        """Today's work. An older table would report the made-up records as missing."""
        for topic, table in RETAILER["tables"].items():
            self.lead(topic).call("PUT", f"topics/{topic}/table", table)
        for name, product in RETAILER["products"].items():
            if "table" in product:
                self.lead(name).call("PUT", f"products/{name}/table", product["table"])
            if "successor" in product:
                self.lead(name).call("POST", f"products/{name}/deprecate", {"until": day(90), "successor": product["successor"]})
        self.administrator.call("POST", "access-reviews", {"due": day(21)})

    def write(self, post: dict[str, Any]) -> None:
        author, body = self.people[post["by"]], without(post, "by", "replies", "daysAgo", "isPinned")
        if "about" in post:
            body["about"] = {"kind": "product", "name": post["about"]}
        path = f"posts/{author.call('POST', 'posts', body)['id']}"
        if post.get("isPinned"):
            self.administrator.call("POST", f"{path}/moderate", {"pinned": True})
        for reply in post.get("replies", []):
            written = self.people[reply["by"]].call("POST", f"{path}/replies", {"body": reply["body"]})
            if reply.get("isAccepted"):
                author.call("POST", f"{path}/accept", {"reply": written["id"]})


def without(body: dict[str, Any], *names: str) -> dict[str, Any]:
    return {name: value for name, value in body.items() if name not in names}
