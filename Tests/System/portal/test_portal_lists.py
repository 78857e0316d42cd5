# SPDX-License-Identifier: Apache-2.0
"""Every list that the REST API answers has a cursor or a stated bound."""

from collections.abc import Iterator
from typing import Any

from harness.portal.api import Portal

# Why the lists of these routes need no cursor.
BOUNDS = {
    "one item for each cluster or node, and the doctor's abridged findings": [
        "/environments", "/health", "/cluster", "/access-reviews/{review}"],
    "at most 2,000 clients, and the answer says whether it is cut": ["/clients"],
    "at most 20 topics with 50 matches each, and the answer names what it lacks": ["/topics/{topic}/records/trace"],
    "the mechanisms and issuers that a cluster's settings name": ["/login-options"],
    "the samples of a fixed period": ["/topics/{topic}/traffic", "/groups/{group}/history", "/cluster/history"],
    "the factors that the code declares": ["/product-gate"],
    "one item for each version of the price book": ["/prices"],
    "a report with one line for each team or cost centre, whose sums need all lines": [
        "/statements/{month}", "/outlook", "/trial-balance/{month}", "/adoption"],
    "ResidencyService.listedCountMax": ["/personal-data-rule"],
    "what one account has": ["/me", "/accounts/{account}"],
    "what one team has": [
        "/deleted-tenants/{name}", "/tenants/{tenant}/access-rules", "/tenants/{tenant}/connect", "/tenants/{tenant}/costs",
        "/tenants/{tenant}/statements/{month}"],
    "the parts and the users of one topic": [
        "/topics/{topic}", "/topics/{topic}/copies", "/topics/{topic}/table", "/topics/{topic}/schemas/{part}",
        "/topics/{topic}/schemas/{part}/versions/{version}", "/topics/{topic}/costs", "/topics/{topic}/lineage",
        "/topics/{topic}/impact", "/topics/{topic}/places", "/topics/{topic}/completeness", "/completeness",
        "/topics/{topic}/partitions", "/topics/{topic}/encryption", "/subjects/{subject}"],
    "the parts of the one resource that the path names": [
        "/applications/{application}", "/applications/{application}/settings", "/erasures/{erasure}",
        "/erasures/{erasure}/certificate", "/privacy-requests/{privacy}", "/products/{product}", "/products/{product}/table",
        "/products/{product}/terms", "/sinks/{sink}", "/tenants/{tenant}/connectors/{connector}",
        "/tenants/{tenant}/connectors/{connector}/offsets", "/tenants/{tenant}/derived-topics/{derived}", "/groups/{group}",
        "/requests/{request}", "/use-cases/{name}", "/patterns/{pattern}", "/posts/{post}",
        "/tenants/{tenant}/subscriptions/{subscription}", "/topics/{topic}/records/{partition}/{offset}"],
}


def unpaged_routes(document: dict[str, Any]) -> Iterator[str]:
    """The paths whose GET takes no cursor and answers with a list, or with an object that has one."""
    for path, operations in document["paths"].items():
        operation = operations.get("get", {})
        if any(parameter["name"] == "cursor" for parameter in operation.get("parameters", [])):
            continue
        for response in operation.get("responses", {}).values():
            schema = response.get("content", {}).get("application/json", {}).get("schema", {})
            if "$ref" in schema:
                schema = document["components"]["schemas"][schema["$ref"].split("/")[-1]]
            if any(part.get("type") == "array" for part in [schema, *schema.get("properties", {}).values()]):
                yield path


def test_every_list_has_a_cursor_or_a_stated_bound(portal: Portal) -> None:
    document = portal.administrator.get("openapi.json").json()
    assert set(unpaged_routes(document)) == {path for paths in BOUNDS.values() for path in paths}
