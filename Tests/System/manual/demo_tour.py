# SPDX-License-Identifier: Apache-2.0
"""Opens the pages and GET routes of a running demo over plain HTTP, and gives its meters their amounts."""

import hashlib
import html
import re
from collections.abc import Iterator
from datetime import date
from typing import Any
from urllib.parse import parse_qsl, urlsplit

import requests

from harness.portal.costs import ASKS_FOR_COST
from harness.producer import Producer
from harness.waiting import PATIENCE, until

API = "/api/v1"
# In the order of docs/contributing/formats/usage-archive.md.
READINGS = [
    "bytesIn", "recordsIn", "requestsIn", "bytesOut", "recordsOut", "requestsOut", "replicatedBytes", "crossRackBytes",
    "storedByteHours", "partitionSeconds", "tieredByteHours", "crossRackBytesIn", "crossRackBytesOut", "unknownRackBytesIn",
    "unknownRackBytesOut", "fallbackBytes", "storeReplicatedBytes", "storeWriteRequests", "storeReadRequests"]
# Topic, user, and what they have readings of. The teams are those that the demo's programs connect anyway.
FLOWS = [
    ("tills.sales", "tills.checkout", READINGS[:3] + READINGS[6:8]), ("tills.sales", "fraud.detector", READINGS[3:6]),
    ("tills.sales", "inventory.buyer", READINGS[3:6]), ("tills.sales", "", READINGS[8:11] + READINGS[13:15] + READINGS[17:]),
    ("tills.receipts", "link:shops", READINGS[:3])]


def count(number: int) -> bytes:
    return bytes([number]) if number < 128 else bytes([number & 127 | 128]) + count(number >> 7)


def text(words: str) -> bytes:
    return count(len(words)) + words.encode()


def archive_usage(bootstrap: str, environment: str, day: date, millisecond: int, reading: int) -> None:
    """Adds one millisecond of usage to the portal's archive, as the portal of a larger cluster would have left it.

    One broker replicates nothing and has no link, and minutes of storage cost no cent.
    """
    head = [3, environment, "earlier", (day - date(1970, 1, 1)).days, millisecond, millisecond, 0, 0, 0, 1, len(FLOWS)]
    flows = [[topic, user, 0, *(reading if name in moved else 0 for name in READINGS)] for topic, user, moved in FLOWS]
    value = b"".join(text(part) if isinstance(part, str) else count(part) for parts in [head, *flows] for part in parts)
    producer = Producer({"bootstrap.servers": bootstrap, "log_level": 0})
    until(lambda: "_portal_usage" in producer.list_topics(timeout=PATIENCE).topics)
    key = f"{day}/{hashlib.sha256(value).hexdigest()[:32]}/0"
    producer.produce("_portal_usage", value, key)
    assert producer.flush(PATIENCE) == 0


class Guest:
    """A browser's session, which the API accepts too. Without an email it has not signed in."""

    def __init__(self, address: str, email: str = "", password: str = "") -> None:
        self.address, self.session = address, requests.Session()
        self.session.trust_env = False
        if email:
            token = re.findall(r'name="csrf" value="(\w+)"', self.open("/sign-in").text)[0]
            login = {"email": email, "password": password, "csrf": token}
            assert self.session.post(f"{address}/sign-in", data=login, allow_redirects=False).status_code == 303

    def open(self, path: str) -> requests.Response:
        """Waits while the portal asks to come back, as it does during its first survey of a cluster."""
        def attempt() -> list[requests.Response]:
            answer = self.session.get(self.address + path, headers=ASKS_FOR_COST, allow_redirects=False, timeout=PATIENCE)
            return [] if answer.status_code == 503 else [answer]

        return until(attempt, f"an answer to {path}")[0]


def registered(document: dict[str, Any]) -> list[str]:
    """The patterns of all pages and GET routes, with `{name}` for a parameter."""
    pages = [re.sub(r":(\w+)", r"{\1}", page[4:]) for page in document["x-myelin-pages"] if page.startswith("GET ")]
    return pages + [API + path for path, operations in document["paths"].items() if "get" in operations]


def queries(page: requests.Response) -> Iterator[tuple[str, dict[str, str]]]:
    """The path and the query of each link of a page that has a query, and of each form that is sent as one."""
    for address in re.findall(r'href="(/[^/"][^"]*\?[^"]*)"', page.text):
        parts = urlsplit(html.unescape(address))
        yield parts.path, dict(parse_qsl(parts.query))
    for tag, fields in re.findall(r'(<form(?![^>]*method="post")[^>]*>)(.*?)</form>', page.text, re.DOTALL):
        action = re.search(r'action="(/[^"?#]*)', tag)
        yield action[1] if action else urlsplit(page.url).path, dict.fromkeys(re.findall(r' name="([^"]+)"', fields), "")
