# SPDX-License-Identifier: Apache-2.0
"""A leader moves its records to the object store and frees its disk. Whatever fails, no record is lost or repeated, and
the bucket ends up with exactly what the manifests name."""

import io
import json
import struct
from contextlib import closing

import pytest
from confluent_kafka.admin import ResourceType

from harness.node import Node
from harness.producer import Producer
from harness.releases import RELEASES, everything, unpack
from harness.tiering import CLIENT, MIB, QUICK, VALUE_BYTES, alter, create, local_start, numbers_in, write
from harness.waiting import PATIENCE, until

pytestmark = pytest.mark.without_portal


@pytest.fixture(scope="module")
def node(bucket):
    settings = QUICK | bucket.settings | {"transaction.state.log.num.partitions": 1, "offsets.topic.num.partitions": 1}
    with closing(Node(settings=settings, environment=bucket.environment)) as one:
        yield one.start()


def status(node, topic):
    answer = node.myelin("tier", "status", topic, "--output", "json", check=False)
    return json.loads(answer.stdout)["topics"][0]["partitions"][0]


def pieces_in(manifest):
    """The names and sizes of a manifest's pieces, read as docs/contributing/formats/tier.md says."""
    stream = io.BytesIO(manifest)

    def take(layout):
        return struct.unpack(">" + layout, stream.read(struct.calcsize(">" + layout)))

    def skip(size=1):
        stream.read(take("i")[0] * size)

    assert take("4sh28x") == (b"MYTM", 1)
    skip(), skip(), take("ii")
    for _ in range(2 * take("i")[0]):
        skip()
    take("qqqq"), skip(12), skip()
    assert take("i") == (0,), "these tests fill no page"
    entries = [take("iqqQ8xii16x") for _ in range(take("i")[0])]
    return {
        f"{epoch:010}-{sequence:012}-{offset}-{nonce:x}.piece": size + footer
        for epoch, sequence, offset, nonce, size, footer in entries}


def settled(bucket, topic):
    """Waits until the topic's objects are one manifest, its receipt and exactly its pieces, and returns the manifest's path."""
    def look():
        objects = bucket.objects(f"topics/{topic}/")
        manifests = [path for path in objects if path.endswith(".manifest")]
        if len(manifests) != 1:
            return None
        try:
            pieces = pieces_in(bucket.read(manifests[0]))
        except AssertionError:
            # A later commit may have replaced the manifest since the listing.
            assert manifests[0] not in bucket.objects(manifests[0])
            return None
        others = {path.rpartition("/")[2]: size for path, size in objects.items() if path != manifests[0]}
        receipt = manifests[0].rpartition("/")[2].replace(".manifest", ".receipt")
        return others == pieces | {receipt: 42} and manifests[0]
    return until(look)


def test_twenty_times_the_local_limit_reads_back_after_kills_and_leaves_no_garbage(node, bucket, topic):
    create(node, topic)
    producer = Producer(CLIENT | {"bootstrap.servers": node.bootstrap, "transactional.id": topic, "batch.size": 100_000})
    producer.init_transactions(PATIENCE)
    written, committed = [], []

    def write_transactions():
        for commits in (True, False, True, True):
            numbers = range(len(written), len(written) + 41)
            producer.begin_transaction()
            write(node, topic, numbers, producer)
            (producer.commit_transaction if commits else producer.abort_transaction)(PATIENCE)
            written.extend(numbers)
            committed.extend(numbers if commits else [])

    def flushed():
        """A transaction's marker may follow its commit by a restart, and until then its records are not stable."""
        node.myelin("tier", "flush", topic)
        found = status(node, topic)
        return found["pendingByteCount"] == 0 and found

    # A request that hangs lands after the node has died.
    for fault in (None, "hangs", "loses answers", "full"):
        end, request_count = until(flushed)["endOffset"], bucket.counts.total()
        with bucket.failing(fault):
            write_transactions()
            until(lambda count=request_count: bucket.counts.total() > count)
            node.kill()
            assert fault is None or local_start(node, topic) <= end
        node.start()

    assert len(written) * VALUE_BYTES > 20 * MIB
    until(flushed)
    until(lambda: status(node, topic)["localByteCount"] < 2 * MIB)
    assert numbers_in(node, topic, "read_uncommitted") == written
    assert numbers_in(node, topic) == committed
    settled(bucket, topic)


def test_retention_by_size_and_by_time_moves_the_start_and_deletes_the_pieces(node, bucket, topic):
    create(node, topic, {"myelin.tier.piece.bytes": "200000"})
    write(node, topic, range(100), timestamp=1_000)
    node.myelin("tier", "flush", topic)
    write(node, topic, range(100, 120))
    node.myelin("tier", "flush", topic)

    alter(node, topic, {"retention.bytes": 2 * MIB})
    until(lambda: status(node, topic)["byteCount"] < 2 * MIB + 200_000)
    kept = numbers_in(node, topic)
    assert kept == list(range(kept[0], 120)) and 64 <= len(kept) <= 70

    alter(node, topic, {"retention.ms": 86_400_000})
    until(lambda: status(node, topic)["startOffset"] == 100)
    assert numbers_in(node, topic) == list(range(100, 120))
    settled(bucket, topic)


def test_retention_alone_gets_few_commits_and_an_upload_takes_the_expired_pieces_along(own_node, topic):
    node = own_node(settings=QUICK | {"myelin.tier.commit.pace.ms": 3_600_000})
    create(node, topic, {"local.retention.bytes": "0", "retention.bytes": str(4 * VALUE_BYTES)})
    for number in range(4):
        write(node, topic, [number])
        until(lambda end=number + 1: local_start(node, topic) == end)

    # The fifth record is beyond the local limit, and puts the first beyond the total one.
    write(node, topic, [4])
    # Another topic's upload shows that the leaders have looked for work since.
    create(node, f"{topic}-later", {"local.retention.bytes": "0"})
    write(node, f"{topic}-later", [0])
    until(lambda: local_start(node, f"{topic}-later") == 1)
    waiting = status(node, topic)
    assert (waiting["startOffset"], waiting["endOffset"]) == (0, 4)

    node.myelin("tier", "flush", topic)
    assert numbers_in(node, topic) == [1, 2, 3, 4]
    manifests = (node.data / "store" / "topics" / topic).rglob("*.manifest")
    assert max(int(file.name.split("-")[1]) for file in manifests) == 5


def test_a_live_topic_is_tiered_paused_switched_off_and_on_again_without_a_gap(node, bucket, topic):
    create(node, topic, {"remote.storage.enable": "false", "segment.bytes": str(MIB)})
    write(node, topic, range(100))
    alter(node, topic, {"remote.storage.enable": "true", "myelin.tier.upload.interval.ms": 100})
    # Nobody flushes: the interval uploads the last piece, which is not full.
    until(lambda: status(node, topic)["endOffset"] == 100 and local_start(node, topic) > 0)

    alter(node, topic, {"remote.log.copy.disable": "true", "local.retention.bytes": -2})
    write(node, topic, range(100, 200))
    assert node.myelin("tier", "flush", topic, check=False).returncode != 0
    assert numbers_in(node, topic) == list(range(200))
    assert status(node, topic)["endOffset"] == 100

    alter(node, topic, {"remote.storage.enable": "false", "remote.log.delete.on.disable": "true"})
    kept = numbers_in(node, topic)
    assert 0 < kept[0] <= 100 and kept == list(range(kept[0], 200))
    until(lambda: not bucket.objects(f"topics/{topic}/"))

    alter(node, topic, {"remote.storage.enable": "true", "remote.log.copy.disable": "false", "local.retention.bytes": 0})
    until(lambda: local_start(node, topic) == 200)
    assert numbers_in(node, topic) == kept
    settled(bucket, topic)


def test_nothing_is_deleted_while_the_manifest_is_missing_or_the_store_is_ahead(node, bucket, topic):
    create(node, topic)
    write(node, topic, range(10))
    node.myelin("tier", "flush", topic)
    manifest = settled(bucket, topic)
    folder, content = manifest.rpartition("/")[0], bucket.read(manifest)
    node.kill()
    stray, foreign, later = (f"{folder}/{name}" for name in (
        "0000000000-000000000001-0-1.piece", "notes.txt", "0000010000-000000000002.manifest"))
    for path in (stray, foreign, later):
        bucket.write(path, b"made up")
    bucket.delete(manifest)
    before = set(bucket.objects(folder))
    node.start()

    node.says(f"tiered storage of {topic}-0 has stopped: the object {later} is newer than the metadata")
    write(node, topic, range(10, 110))
    bucket.delete(later)
    flush = ("tier", "flush", topic, "--timeout", "1s")
    until(lambda: f"{manifest} is missing" in node.myelin(*flush, check=False).stderr)
    assert set(bucket.objects(folder)) == before - {later} and local_start(node, topic) == 0

    bucket.write(manifest, content)
    until(lambda: node.myelin(*flush, check=False).returncode == 0)
    until(lambda: stray not in bucket.objects(folder) and local_start(node, topic) > 0)
    assert bucket.read(foreign) == b"made up"
    assert numbers_in(node, topic) == list(range(110))


@pytest.mark.long
def test_the_rate_limit_holds_uploads_back_until_it_is_raised(node, topic):
    rate = "remote.log.manager.copy.max.bytes.per.second"
    create(node, topic, {"myelin.tier.piece.bytes": "200000"})
    alter(node, "1", {rate: 1}, ResourceType.BROKER)
    try:
        write(node, topic, range(60))
        first = until(lambda: status(node, topic)["endOffset"])
        assert numbers_in(node, topic) == list(range(60))
        assert status(node, topic)["endOffset"] == first <= 6
    finally:
        alter(node, "1", {rate: 1 << 30}, ResourceType.BROKER)
    node.myelin("tier", "flush", topic)
    assert status(node, topic)["endOffset"] == 60


@pytest.mark.parametrize("release", RELEASES, ids=lambda release: release.name)
def test_the_topics_of_a_release_read_the_same_from_the_tier(own_node, tmp_path, release):
    unpack(release / "standalone.tar.zst", tmp_path / "data")
    node = own_node(data=tmp_path / "data", settings=QUICK)
    wanted = [json.loads(line) for line in (release / "expected.jsonl").read_text().splitlines()]
    topics = {line[1] for line in wanted if line[0] != "group"}
    for topic in topics:
        alter(node, topic, {"remote.storage.enable": "true", "local.retention.bytes": 0})

    def are_freed():
        answer = json.loads(node.myelin("tier", "status", "--output", "json").stdout)
        return {one["name"] for one in answer["topics"] if one["byteCount"] and not one["localByteCount"]} == topics

    until(are_freed)
    assert everything(node.bootstrap) == wanted
