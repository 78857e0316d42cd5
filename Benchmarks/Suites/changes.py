# SPDX-License-Identifier: Apache-2.0
"""Whether a change in the portal costs more for each one before it: myelin apply of many topics, and many requests.

    Benchmarks/run changes [--node DIR] [--topics N] [--requests N]

Needs requests (.build/python has it). Exit status 1 if the last changes cost more than 1.5 times the first.
"""

import argparse
import itertools
import math
import subprocess
import sys
import tempfile
import time
import uuid
from collections.abc import Iterator
from contextlib import closing
from pathlib import Path

from Driver import company
from harness import node as nodes
from harness.portal.api import Account, Portal

ROOT = Path(__file__).resolve().parents[2]
GROWTH_MAX = 1.5
# The changes that are measured together; fewer in a small run.
PART_COUNT_MAX = 1_000


def processor_milliseconds(pids: list[int]) -> float:
    return sum(map(company.processor_milliseconds, pids))


def measure(what: str, changes: Iterator[object], count: int, pids: list[int]) -> bool:
    """Prints the cost of one change in each part of the run, and returns whether the last part is cheap enough."""
    size = max(1, min(PART_COUNT_MAX, count // 5))
    costs = []
    for first in range(0, count - size + 1, size):
        spent, start = processor_milliseconds(pids), time.perf_counter()
        made = sum(1 for _ in itertools.islice(changes, size))
        assert made == size, f"{what}: the run ended after {first + made}"
        costs.append((processor_milliseconds(pids) - spent) / size)
        elapsed = (time.perf_counter() - start) * 1_000 / size
        print(f"{what} {first + 1} to {first + size}: processor time {costs[-1]:.2f} ms, elapsed {elapsed:.2f} ms", flush=True)
    if not costs[0]:
        sys.exit(f"{what}: too few to measure")
    print(f"{what}: the last {size} cost {costs[-1] / costs[0]:.2f} times the first")
    return costs[-1] <= GROWTH_MAX * costs[0]


def change(account: Account, path: str, body: dict[str, str]) -> dict[str, str]:
    """Posts with an idempotency key, as the tool does."""
    answer = account.post(path, body, headers={"idempotency-key": uuid.uuid4().hex})
    assert answer.ok, (path, answer.status_code, answer.text)
    return answer.json()


def measure_apply(portal: Portal, count: int) -> bool:
    """Measures node and tool from the moment at which the tool has checked the file and made the tenant."""
    token = portal.account().session.headers["authorization"].removeprefix("Bearer ")
    with tempfile.NamedTemporaryFile("w", suffix=".yaml") as file:
        file.write("tenants: [shop]\ntopics:\n")
        file.writelines(f"  - {{name: shop.t{number}, description: Number {number}}}\n" for number in range(count))
        file.flush()
        command = [str(nodes.BINARIES / "myelin"), "apply", "-f", file.name]
        environment = nodes.clean_environment({"MYELIN_PORTAL": portal.address, "MYELIN_TOKEN": token})
        start = time.perf_counter()
        with subprocess.Popen(command, stdout=subprocess.PIPE, text=True, env=environment) as tool:
            made = (line for line in tool.stdout or [] if line.startswith("+ "))
            assert next(made, None), "apply made nothing"
            print(f"apply: the first change after {time.perf_counter() - start:.1f} s")
            is_flat = measure("topics", made, count, [portal.node.process.pid, tool.pid])
            tool.communicate()
        assert tool.returncode == 0, f"apply ended with status {tool.returncode}"
        start = time.perf_counter()
        subprocess.run([command[0], "plan", "-f", file.name], env=environment, check=True, stdout=subprocess.DEVNULL)
        print(f"plan: nothing to do after {time.perf_counter() - start:.1f} s")
    return is_flat


def measure_requests(portal: Portal, count: int) -> bool:
    """Measures the node while applications of one tenant ask for topics of another, which approves each request."""
    owner, guest = portal.account(), portal.account()
    change(owner, "tenants", {"name": "shop"})
    change(guest, "tenants", {"name": "reports"})
    side = range(math.isqrt(count - 1) + 1)
    for number in side:
        change(owner, "tenants/shop/topics", {"name": f"t{number}"})
        change(guest, "tenants/reports/applications", {"name": f"a{number}"})

    def requests() -> Iterator[object]:
        for application, topic in itertools.product(side, side):
            wish = {"application": f"reports.a{application}", "operation": "read", "purpose": "A benchmark"}
            asked = change(guest, f"topics/shop.t{topic}/access", wish)
            yield change(owner, f"requests/{asked['request']}/approve", {})

    return measure("requests", requests(), count, [portal.node.process.pid])


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--node", type=Path, default=ROOT / ".build" / "release", help="folder of executables")
    parser.add_argument("--topics", type=int, default=10_000, help="0 leaves this part out")
    parser.add_argument("--requests", type=int, default=5_000, help="0 leaves this part out")
    options = parser.parse_args()
    nodes.BINARIES = options.node
    is_flat = True
    for run, count in [(measure_apply, options.topics), (measure_requests, options.requests)]:
        if count > 0:
            with closing(Portal()) as portal:
                is_flat &= run(portal, count)
    return 0 if is_flat else 1


sys.exit(main())
