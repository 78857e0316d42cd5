# SPDX-License-Identifier: Apache-2.0
"""One table of inputs, tried on every flag and field that takes a time (docs/reference/cli.md)."""

import json
import re
from collections.abc import Callable, Iterator
from datetime import UTC, datetime, timedelta, timezone
from subprocess import CompletedProcess
from typing import Any

import pytest
from requests import Response

from harness.node import ROOT
from harness.portal.api import PASSWORD, Pages, Portal
from harness.producer import Producer
from harness.waiting import until

PORTAL_SETTINGS = {"myelin.audit.enable": "true"}

TWO_DAYS = ["2d", "48 Hours", "1d23h60m", "1.5d 12h", "P2D"]
AMBIGUOUS_DURATIONS = {"6M": ("6 months", "6 minutes"), "1,095 days": ("1095 days", "1.0950 days"), "1y6m": ("6 months", "6 minutes")}
AMBIGUOUS_DATES = {"03/02/2099": ("2099-02-03", "2099-03-02")}
AMBIGUOUS_TIMES = AMBIGUOUS_DURATIONS | AMBIGUOUS_DATES
NOW = datetime.now(UTC).replace(microsecond=0)
DEADLINE = NOW + timedelta(days=20)


def spellings(time: datetime) -> list[str]:
    east = time.astimezone(timezone(timedelta(hours=1)))
    return [f"{time:%Y-%m-%dT%H:%M:%SZ}", f"{east:%Y-%m-%d %H:%M:%S} +01:00", f"@{int(time.timestamp())}000"]


TWO_DAYS_AGO = [*TWO_DAYS, "2 days ago", "now-2d", *spellings(NOW - timedelta(days=2))]
# For each name of a value in the tool's help, what is accepted and what is ambiguous.
FORMS = {
    "duration": (TWO_DAYS, AMBIGUOUS_DURATIONS),
    "date": (spellings(DEADLINE), AMBIGUOUS_DATES),
    **dict.fromkeys(["time", "start", "end", "target", "offset|end|time"], (TWO_DAYS_AGO, AMBIGUOUS_TIMES)),
}
# The commands that pass their times on to the portal, with the arguments that get them there.
PASSED_ON = {
    "completeness": ["shop.orders"], "record search": ["shop.orders"], "usage": ["shop"], "privacy audit": [],
    "request access": ["me", "no.topic", "--purpose", "x"], "product access": ["me", "no.product", "--purpose", "x"],
    "product deprecate": ["no.product"], "portal token": ["--email", "nobody@example.com", "--password-file", "-"],
    "review start": [],
}


class Shop:
    """A team whose topic has a record of three days ago at offset 0, and one of yesterday at offset 1."""

    def __init__(self, portal: Portal) -> None:
        self.portal = portal
        self.account = portal.administrator
        assert self.account.post("tenants", {"name": "shop"}).ok
        for name in ("orders", "empty"):
            assert self.account.post("tenants/shop/topics", {"name": name, "partitions": 1}).ok
        producer = Producer({"bootstrap.servers": portal.node.bootstrap})
        for days in (3, 1):
            producer.produce("shop.orders", b"x", timestamp=int((NOW - timedelta(days=days)).timestamp()) * 1_000)
        assert producer.flush() == 0
        reset = "group", "reset-offsets", "shop.billing", "--topic", "shop.orders", "--to", "earliest", "--yes"
        until(lambda: self.tool(*reset).returncode == 0)

    def tool(self, *words: str) -> CompletedProcess[str]:
        token = self.account.session.headers["authorization"].removeprefix("Bearer ")
        environment = {"MYELIN_PORTAL": self.portal.address, "MYELIN_TOKEN": token}
        return self.portal.node.myelin(*words, check=False, input=PASSWORD, environment=environment)

    def retention(self, topic: str = "shop.empty") -> timedelta:
        return timedelta(milliseconds=self.account.get(f"topics/{topic}").json()["live"]["retentionMilliseconds"])


@pytest.fixture(scope="module")
def shop(portal: Portal) -> Shop:
    return Shop(portal)


def assert_refuses(send: Callable[[str], str], ambiguous: dict[str, tuple[str, str]]) -> None:
    for text, readings in ambiguous.items():
        said = send(text)
        assert all(reading in said for reading in readings), f"{text}: {said}"


def refusal(answer: Response | CompletedProcess[str]) -> str:
    if isinstance(answer, Response):
        assert answer.status_code == 422, f"{answer.url}: {answer.text}"
        return answer.json()["detail"]
    assert answer.returncode != 0, answer
    return f"{answer.args}: {answer.stderr}"


def options_of(command: dict[str, Any], path: tuple[str, ...] = ()) -> Iterator[tuple[str, str, str]]:
    """Each option as its command, its flag and the name of its value."""
    for option in command.get("arguments", []):
        if option["kind"] == "option":
            yield " ".join(path), f"--{option['preferredName']['name']}", option["valueName"]
    for subcommand in command.get("subcommands", []):
        yield from options_of(subcommand, (*path, subcommand["commandName"]))


def try_flag(shop: Shop, command: str, flag: str, kind: str) -> None:
    accepted, ambiguous = FORMS[kind]
    if command in PASSED_ON:
        words = [*command.split(), *PASSED_ON[command]]
    else:
        # The tool reads every value, and the unknown flag then keeps the command from running.
        words = [*command.split(), "--no-such-flag"]
        said = refusal(shop.tool(*words, *(f"{flag}={text}" for text in accepted)))
        assert "is invalid for" not in said, said
    assert_refuses(lambda text: refusal(shop.tool(*words, f"{flag}={text}")), ambiguous)


@pytest.mark.long
def test_every_flag_takes_the_same_forms(shop: Shop) -> None:
    options = list(options_of(json.loads(shop.tool("--experimental-dump-help").stdout)["command"]))
    unnamed = [each for each in options if re.search("timeout|since|until|before|expires|older-than|due", each[1]) and each[2] not in FORMS]
    assert not unnamed, "the help has to call these values a duration, a time or a date"
    # A replay needs a derived topic, so test_derived_topics.py tries its time.
    timed = [each for each in options if each[2] in FORMS and each[0] != "derived replay"]
    assert len(timed) > 35
    for option in timed:
        try_flag(shop, *option)


def test_a_trim_prints_its_time_and_keeps_six_months(shop: Shop) -> None:
    assert shop.tool("topic", "trim", "shop.orders", "--before", "6M", "--yes").returncode == 2
    done = shop.tool("topic", "trim", "shop.orders", "--before", "6 months", "--yes")
    cutoff = datetime.fromisoformat(re.findall(r"--before is (\S+)", done.stderr)[0])
    assert (cutoff - NOW).days == -186
    assert "begins at offset 0" in done.stdout


def test_an_epoch_time_in_another_unit_deletes_and_skips_nothing(shop: Shop) -> None:
    for text in ("@1772366400000000", "@1772366400000000000", f"{NOW.year + 2}-03-01"):
        assert "is in the future" in refusal(shop.tool("topic", "trim", "shop.orders", "--before", text, "--yes"))
    for text, meant in (("@1772366400", "@1772366400000"), ("1772366400000", "2026-03-01T12:00:00Z"), ("20260301", "2026-03-01T00:00:00Z")):
        assert f"'{meant}' or" in refusal(shop.tool("group", "reset-offsets", "shop.billing", "--to", text, "--yes"))


def test_commands_that_delete_later_print_their_durations(shop: Shop) -> None:
    assert "--archive is 6 minutes" in shop.tool("retire", "start", "shop.empty", "--archive", "6m", "--dry-run").stderr
    assert "retention.ms is 6 minutes" in shop.tool("topic", "alter", "shop.empty", "--set", "retention.ms=6m", "--dry-run").stderr


@pytest.mark.parametrize("text", TWO_DAYS_AGO, ids=range(len(TWO_DAYS_AGO)))
def test_every_spelling_of_a_time_selects_the_same_records(shop: Shop, text: str) -> None:
    def searched(name: str) -> list[int]:
        return [item["offset"] for item in shop.account.get("topics/shop.orders/records", params={name: text}).json()["items"]]

    assert "begin at offset 1" in shop.tool("topic", "trim", "shop.orders", "--before", text, "--dry-run").stdout
    assert shop.tool("topic", "consume", "shop.orders", "--from", text, "--format", "%o").stdout.split() == ["1"]
    assert searched("from") == [1]
    assert searched("to") == [0]
    reset = shop.account.post("groups/shop.billing/reset", {"to": text, "dryRun": True})
    assert [partition["to"] for partition in reset.json()["partitions"]] == [1]


def try_field(send: Callable[[str], Response]) -> None:
    for text in TWO_DAYS_AGO:
        answer = send(text)
        assert answer.ok, f"{answer.url}: {answer.text}"
    assert_refuses(lambda text: refusal(send(text)), AMBIGUOUS_TIMES)


@pytest.mark.long
def test_every_period_of_the_api_takes_the_same_forms(shop: Shop) -> None:
    periods = [
        (path[1:].format(topic="shop.orders", tenant="shop"), parameter["name"])
        for path, operations in shop.account.get("openapi.json").json()["paths"].items()
        for parameter in operations.get("get", {}).get("parameters", [])
        # The ends of a diff are versions.
        if parameter["name"] in ("from", "to", "since", "until") and not path.endswith("/diff")]
    assert len(periods) >= 14
    until(lambda: shop.account.get("tenants/shop/usage").ok)
    for path, name in periods:
        try_field(lambda text, path=path, name=name: shop.account.get(path, params={name: text, "topics": "shop.orders,shop.empty"}))
    try_field(lambda text: shop.account.post("groups/shop.billing/reset", {"to": text, "dryRun": True}))
    try_field(lambda text: shop.account.post("topics/shop.orders/schemas/value/traffic/check", {"schema": '"long"', "from": text}))


@pytest.mark.long
def test_every_deadline_of_the_api_takes_the_same_forms(shop: Shop) -> None:
    document = shop.account.get("openapi.json").json()
    fields = []
    for path, operations in document["paths"].items():
        for method, operation in operations.items():
            for name in re.findall(r'schemas/(\w+)"', json.dumps(operation.get("requestBody"))):
                schema = document["components"]["schemas"][name]
                fields += [
                    (method.upper(), re.sub(r"\{\w+\}", "none", path[1:]), schema["examples"][0], field)
                    for field, rules in schema["properties"].items() if "2027-12-31T18:00:00Z" in json.dumps(rules)]
    assert len(fields) >= 8
    for method, path, example, field in fields:
        answers = {text: shop.account.call(method, path, example | {field: text}) for text in [*spellings(DEADLINE), *AMBIGUOUS_DATES]}
        assert all(answers[text].json().get("field") != field for text in spellings(DEADLINE)), (path, field)
        assert_refuses(lambda text, answers=answers: refusal(answers[text]), AMBIGUOUS_DATES)
    for text in spellings(DEADLINE):
        event = shop.account.post("posts", {"kind": "event", "title": "Made up", "body": "Made up", "startsAt": text})
        assert datetime.fromisoformat(event.json()["startsAt"]) == DEADLINE


@pytest.mark.long
def test_a_retention_is_the_same_in_a_setting_a_policy_and_a_form(shop: Shop) -> None:
    pages = Pages(shop.portal.address, shop.account)

    def patch(text: str) -> Response:
        return shop.account.call("PATCH", "topics/shop.empty", {"settings": {"retention.ms": text}})

    def alter(text: str) -> CompletedProcess[str]:
        return shop.tool("topic", "alter", "shop.empty", "--set", f"retention.ms={text}", "--yes")

    def limit(text: str) -> Response:
        return shop.account.call("PUT", "policies/short", {"topics": "other.*", "rules": {"retention.ms": f"..{text}"}})

    def submit(text: str, name: str = "refused") -> str:
        form = {"csrf": re.findall(r'name="csrf" value="(\w+)"', pages.text("/topics/new"))[0], "team": "shop", "name": name}
        return pages.session.post(f"{pages.address}/topics/new", data=form | {"partitions": "1", "retention.ms": text}).text

    for number, text in enumerate(TWO_DAYS):
        for change in (patch, alter):
            assert patch("1d").ok
            answer = change(text)
            assert shop.retention() == timedelta(days=2), answer
        assert limit(text).ok
        assert '"..2d"' in shop.account.get("policies").text
        submit(text, f"form{number}")
        assert shop.retention(f"shop.form{number}") == timedelta(days=2)
    for change in (patch, alter, limit):
        assert_refuses(lambda text, change=change: refusal(change(text)), AMBIGUOUS_DURATIONS)
    assert_refuses(submit, AMBIGUOUS_DURATIONS)


def test_a_contract_takes_the_same_forms(shop: Shop) -> None:
    example = re.findall(r"```yaml\n(.*?)```", (ROOT / "docs/guides/data-products.md").read_text(), re.S)[0]

    def plan(text: str) -> Response:
        return shop.account.post("contracts/check", {"contract": example.replace("value: 30", f"value: '{text}'"), "tenant": "shop"})

    expected = plan("2").json()["changes"]
    assert expected != plan("3").json()["changes"]
    for text in TWO_DAYS:
        assert plan(text).json().get("changes") == expected, text
    assert_refuses(lambda text: refusal(plan(text)), AMBIGUOUS_DURATIONS)
