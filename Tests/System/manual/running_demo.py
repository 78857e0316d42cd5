# SPDX-License-Identifier: Apache-2.0
"""Runs `make demo` on ports of its own."""

import re
import subprocess
import sys
from collections.abc import Iterator
from contextlib import contextmanager
from datetime import date
from typing import NamedTuple

from harness.node import BINARIES, DEADLINE_FACTOR, ROOT, clean_environment
from harness.portal.api import Account
from harness.portal.api_world import ISSUER
from harness.portal.tenant_clients import answered
from harness.ports import free_ports, release
from harness.today import this_date


class Demo(NamedTuple):
    administrator: Account
    password: str
    bootstrap: str
    first_day: date
    keys: str

    def person(self, name: str) -> Account:
        account = Account(self.administrator.address)
        login = {"email": f"{name}@fernhill.example", "password": self.password}
        account.session.headers["authorization"] = f"Bearer {answered(account.post('tokens', login), 201)['token']}"
        return account


@contextmanager
def running_demo(*words: str) -> Iterator[Demo]:
    ports, first_day = free_ports(5), this_date()
    flags = [f"--{name}-port={port}" for name, port in zip(("portal", "kafka", "rpc", "admin", "registry"), ports)]
    settings = [f"portal.deadline.factor={DEADLINE_FACTOR}", "portal.client.timeout.ms=30000", "sql.timeout.ms=120000"]
    settings.append("portal.webhook.hosts=127.0.0.1")
    flags += [f"--set=myelin.{setting}" for setting in settings]
    flags += [f"--set={name}={value}" for name, value in ISSUER.items() if "portal" not in name]
    command = [sys.executable, ROOT / "infra/demo/run", "--node", BINARIES, *flags, *words]
    with subprocess.Popen(command, stdout=subprocess.PIPE, text=True, env=clean_environment()) as demo:
        try:
            greeting = ""
            while not greeting.endswith("ready\n"):
                assert (line := demo.stdout.readline()), f"the demo has ended after: {greeting}"
                greeting += line
            assert "before this moment are made up" in greeting
            password, keys = re.search(r"password (\S+)", greeting)[1], re.search(r"export KEYS=(\S+)", greeting)[1]
            started = Demo(Account(f"http://127.0.0.1:{ports[0]}"), password, f"127.0.0.1:{ports[1]}", first_day, keys)
            yield started._replace(administrator=started.person("priya"))
        finally:
            demo.terminate()
    release(*ports)
    assert demo.returncode == 0
