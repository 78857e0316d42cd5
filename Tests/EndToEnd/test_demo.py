# SPDX-License-Identifier: Apache-2.0
"""`make demo`: what the portal says of the made-up retailer follows from Demo/retailer.yaml and its programs."""

import re
import subprocess
import sys

import pytest
from node import BINARIES, ROOT, clean_environment
from portal import Account
from ports import free_ports, release
from tenant_clients import answered
from waiting import until


@pytest.fixture(scope="module")
def administrator():
    ports = free_ports(5)
    flags = [f"--{name}-port={port}" for name, port in zip(("portal", "kafka", "rpc", "admin", "registry"), ports)]
    command = [sys.executable, ROOT / "Demo" / "run", "--node", BINARIES, *flags]
    with subprocess.Popen(command, stdout=subprocess.PIPE, text=True, env=clean_environment()) as demo:
        try:
            greeting = ""
            while not greeting.endswith("ready\n"):
                assert (line := demo.stdout.readline()), f"the demo has ended after: {greeting}"
                greeting += line
            account = Account(f"http://127.0.0.1:{ports[0]}")
            login = {"email": "priya@fernhill.example", "password": re.search(r"password (\S+)", greeting)[1]}
            account.session.headers["authorization"] = f"Bearer {answered(account.post('tokens', login), 201)['token']}"
            yield account
        finally:
            demo.terminate()
    release(*ports)
    assert demo.returncode == 0


def test_the_teams_reach_their_stages(administrator):
    def report():
        found = answered(administrator.get("adoption"))
        return found if len(found["network"]["links"]) == 5 and found["stage"] == 4 else None

    found = until(report)
    assert {(link["from"], link["to"]) for link in found["network"]["links"]} == {
        ("tills", "inventory"), ("tills", "fraud"), ("tills", "marketing"), ("inventory", "fulfilment"),
        ("inventory", "marketing")}
    stages = {team["tenant"]: team["stage"] for team in found["tenants"]}
    assert stages == {"tills": 4, "inventory": 5, "fulfilment": 4, "fraud": 1, "marketing": 1}


@pytest.mark.parametrize("product, lacking", [
    ("tills.sales", set()), ("fulfilment.click-and-collect", {"reliable", "measurable"})])
def test_a_product_has_its_factors(administrator, product, lacking):
    def missing():
        return {name for name, factor in answered(administrator.get(f"products/{product}"))["factors"].items() if not factor["holds"]}

    until(lambda: missing() == lacking)


def test_the_join_picks_from_the_stores(administrator):
    until(lambda: answered(administrator.get("topics/fulfilment.picks/records", params={"contains": "Ashford"}))["items"])
