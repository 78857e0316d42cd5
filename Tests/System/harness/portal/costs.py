# SPDX-License-Identifier: Apache-2.0
"""How many reads of SQLite and how many calls to brokers one request to the portal may cost.

A read begins a transaction only if it cannot use the shared snapshot, so the reads bound the transactions.
"""

from collections.abc import Iterable
from statistics import median

import requests

ASKS_FOR_COST = {"x-myelin-cost": "1"}
BUDGET = {"reads": 50, "calls": 40}
# An overview has a dozen panels, and each reads for itself.
OVERVIEW = {"reads": 100}
# The request makes an application with its topics, grants and keys.
PROVISIONING = {"reads": 110, "calls": 110}
EXCEPTIONS = {
    "GET /topics/{topic}": OVERVIEW,
    "GET /products/{product}": OVERVIEW,
    "POST /api/v1/tenants/{tenant}/derived-topics": PROVISIONING,
    "POST /api/v1/tenants/{tenant}/flink/script": PROVISIONING,
    "PUT /api/v1/tenants/{tenant}/connectors/{connector}/mysql": PROVISIONING,
    "PUT /api/v1/tenants/{tenant}/connectors/{connector}/postgresql": PROVISIONING,
}


def cost_of(answer: requests.Response) -> dict[str, int]:
    return {name: int(count) for name, count in (part.split("=") for part in answer.headers["x-myelin-cost"].split(", "))}


def check_costs(answers: Iterable[tuple[str, requests.Response]]) -> None:
    """Takes each answer with its route, such as `GET /topics/{topic}`."""
    costs = [(route, cost_of(answer)) for route, answer in answers]
    excess = {
        f"{route}: {cost[name]} {name} instead of {budget}"
        for route, cost in costs for name, budget in (BUDGET | EXCEPTIONS.get(route, {})).items() if cost[name] > budget}
    assert not excess, "\n".join(sorted(excess))
    # Jobs write at any time, and each write ends the snapshot. So only the median can be held to one transaction.
    assert median(cost["transactions"] for route, cost in costs if route.startswith("GET") and cost["reads"] > 3) <= 1
