# SPDX-License-Identifier: Apache-2.0
"""What a certificate says of subjects in decoded records, and of a bucket with versions."""

import json
from contextlib import closing
from typing import Any
from xml.etree import ElementTree

import pytest
import requests

from harness import links
from harness.erasure import erase_and_wait
from harness.links import Site, dump
from harness.object_store import Bucket, set_versioning
from harness.waiting import PATIENCE

ORDER = {"type": "record", "name": "Order", "fields": [
    {"name": "customer", "type": {"type": "record", "name": "Customer", "fields": [{"name": "id", "type": "string"}]}}]}


@pytest.fixture(scope="module")
def site(bucket: Bucket) -> Any:
    set_versioning(bucket, "Enabled")
    settings = {**bucket.settings, "remote.log.manager.task.interval.ms": 50, "myelin.store.lease.ms": 2000}
    with closing(Site("eu-west", settings=settings, environment=bucket.environment)) as one:
        yield one.start()


def versions_with(bucket: Bucket, text: bytes) -> int:
    page = ElementTree.fromstring(bucket.s3.request("GET", f"/{bucket.name}", {"versions": "", "prefix": "topics/"}))
    names = [(entry.findtext("{*}Key"), entry.findtext("{*}VersionId", "")) for entry in page.findall("{*}Version")]
    return sum(text in bucket.s3.request("GET", f"/{bucket.name}/{key}", {"versionId": version}) for key, version in names)


def avro(site: Site, subject: str, schema: Any, text: str) -> bytes:
    """A short string in the wire format of a schema that holds nothing else."""
    answer = requests.post(f"{site.registry}/subjects/{subject}/versions", json={"schema": json.dumps(schema)}, timeout=PATIENCE)
    return b"\0" + answer.json()["id"].to_bytes(4) + bytes([2 * len(text)]) + text.encode()


def test_a_field_is_found_in_avro_and_in_broken_json_and_the_rest_is_counted(site: Site, topic: str) -> None:
    links.create(site, topic, 1, {"myelin.erasure.subject": "field:customer.id"})
    kept = [avro(site, f"{topic}-value", ORDER, "c-1"), b'{"id": "c-2", "customer": {"id": "c-33', b"\xff no format"]
    gone = [
        avro(site, f"{topic}-value", ORDER, "c-2"), b'{"customer": {"id": 4711}}', b'{"customer": {"id": "c-3"}, "note": "cut',
        b'\0\0\1\0\0{"customer": {"id": "c-3"}}']
    links.produce(site, topic, gone + kept)

    order = erase_and_wait(site, topic, "c-2", "nobody", "4711", "c-3")
    assert [record.value for record in dump(site, topic).values()] == kept
    assert order["findings"] == [{"clusterId": None, "topic": topic, "found": [1, 3, 4], "unreadRecordCount": 2}]
    assert (order["notFound"], order["verdict"]["result"]) == ([2], "unknown")
    text = site.myelin("erase", "certificate", order["id"]).stdout
    assert ": incomplete\n" in text and "records found for 3 of 4 subjects; none for number 2 of the list" in text


def test_a_schema_that_names_a_subject_is_a_gap_until_it_is_deleted_for_good(site: Site, topic: str) -> None:
    links.create(site, topic, 1, {"myelin.erasure.subject": "key"})
    subject = f"{site.registry}/subjects/{topic}-value"
    schema = json.dumps({"type": "object", "properties": {"votes": {"type": "object", "properties": {"ann": {"type": "integer"}}}}})
    requests.post(f"{subject}/versions", json={"schemaType": "JSON", "schema": schema}, timeout=PATIENCE).raise_for_status()

    def gaps(name: str) -> list[str]:
        return [check["name"] for check in erase_and_wait(site, topic, name)["verdict"]["checks"] if check["result"] != "passed"]

    assert gaps("integer") == []
    requests.delete(subject, timeout=PATIENCE).raise_for_status()
    assert gaps("ann") == [f"schema:{topic}"]
    requests.delete(f"{subject}?permanent=true", timeout=PATIENCE).raise_for_status()
    assert gaps("ann") == []


def test_an_avro_key_leaves_the_tier_and_all_versions_also_after_a_suspension(site: Site, bucket: Bucket, topic: str) -> None:
    links.create(site, topic, 1, {"myelin.erasure.subject": "key", "remote.storage.enable": "true"})
    ann, bob = (avro(site, f"{topic}-key", "string", name) for name in ("ann", "bob"))
    links.produce(site, topic, [(ann, b"a private value"), (bob, b"another one")])
    site.myelin("tier", "flush", topic)
    bucket.write(f"topics/{topic}/purged/0/earlier.piece", b"a private value")
    bucket.delete(f"topics/{topic}/purged/0/earlier.piece")
    set_versioning(bucket, "Suspended")
    assert versions_with(bucket, b"a private value") == 2 and "old versions" in site.myelin("tier", "check").stderr

    order = erase_and_wait(site, topic, "ann")
    assert (order["foundCount"], order["verdict"]["result"]) == (1, "passed"), order["verdict"]
    assert (versions_with(bucket, b"a private value"), versions_with(bucket, b"another one")) == (0, 1)
    assert [record.key for record in dump(site, topic).values()] == [bob]
    site.myelin("tier", "verify", topic)
