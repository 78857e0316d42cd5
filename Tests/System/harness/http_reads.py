# SPDX-License-Identifier: Apache-2.0
"""Reads topics on a broker's HTTP port: by key, and as server-sent events."""

import json
from collections.abc import Iterator
from typing import Any, NamedTuple, Self

import requests

from harness.waiting import PATIENCE, turns_until, until


def look_up(url: str, topic: str, path: str, **options: Any) -> requests.Response:
    """The first answer that is not 503. The path is sent as it is spelled."""
    def answer() -> list[requests.Response]:
        request = requests.Request("GET", url, auth=options.get("auth"), headers=options.get("headers")).prepare()
        request.url = f"{url}/topics/{topic}/keys/{path}"
        with requests.Session() as session:
            found = session.send(request, timeout=PATIENCE, verify=options.get("verify", True))
        return [found] if found.status_code != 503 else []
    return until(answer, f"{topic} answers for {path}")[0]


def value_of(url: str, topic: str, path: str, **options: Any) -> Any:
    """None for a key that is missing."""
    answer = look_up(url, topic, path, **options)
    assert answer.status_code in (200, 404), answer.text
    return answer.json() if answer.ok else None


class Event(NamedTuple):
    name: str
    data: Any
    # The last id so far, as `EventSource` keeps it.
    id: str


class Stream:
    """An open stream. It has begun, and has its first id, when the constructor returns."""

    def __init__(self, url: str, topic: str, query: str = "", after: str = "", **options: Any) -> None:
        headers = {"Last-Event-ID": after} if after else {}

        def is_answered() -> bool:
            self.answer = requests.get(f"{url}/topics/{topic}/events?{query}", headers=headers, stream=True, timeout=PATIENCE, **options)
            return self.answer.status_code != 503
        until(is_answered, f"{topic} has a stream", lambda: self.answer.text)
        assert self.answer.headers["content-type"] == "text/event-stream", self.answer.text
        self._blocks = self._read()
        self.id = next(self._blocks)["id"]

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.answer.close()

    def __iter__(self) -> Iterator[Event]:
        # Heartbeats keep the socket from timing out.
        for _, fields in zip(turns_until(lambda: False, "the stream has its events"), self._blocks, strict=False):
            self.id = fields.get("id", self.id)
            if "data" in fields:
                yield Event(fields.get("event", "message"), json.loads(fields["data"]), self.id)

    def _read(self) -> Iterator[dict[str, str]]:
        rest = b""
        for chunk in self.answer.iter_content(None):
            *blocks, rest = (rest + chunk).split(b"\n\n")
            for block in blocks:
                yield dict(line.split(": ", 1) for line in block.decode().split("\n") if line)

    def next(self) -> Event:
        """Passes over the notice that a partition is unavailable, which a slow machine can cause."""
        return next(event for event in self if event.name != "stalled")

    def values(self, count: int) -> list[str]:
        events = [self.next() for _ in range(count)]
        assert all(event.name == "message" for event in events), events
        return [event.data["value"] for event in events]
