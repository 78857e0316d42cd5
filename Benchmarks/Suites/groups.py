# SPDX-License-Identifier: Apache-2.0
"""What a rolling restart of a large consumer group (KIP-848) costs its coordinator and its members.

    Benchmarks/run groups [--node DIR] [--members N] [--topics N] [--partitions N] [--restarts N] [--assignor NAME]

The members are only heartbeats on one connection. Each one leaves and joins again, and the group becomes stable after
each of these steps. The time of an assignment is the processor time of the whole node during the heartbeat that causes
it, so it includes encoding and writing the records. The run fails if a partition has two owners, or if a partition is
revoked that does not go to another member.
"""

import argparse
import statistics
import time
from contextlib import closing
from pathlib import Path

from harness import node as nodes
from harness.protocol import wire
from harness.protocol.wire import compact_array, compact_string, int32

ROOT = Path(__file__).resolve().parents[2]
HEARTBEAT, NULL, NO_TAGS = 68, b"\0", b"\0"
COORDINATOR_NOT_READY = (14, 15, 16)
Partition = tuple[bytes, int]


class Member:
    def __init__(self, name: str) -> None:
        self.name, self.epoch, self.must_report = name, 0, True
        self.owned: set[Partition] = set()


class Group:
    def __init__(self, node: nodes.Node, topics: list[str], assignor: str) -> None:
        self.node, self.topics, self.assignor = node, topics, assignor
        self.connection = wire.Connection(node.kafka_port, seconds=120)
        self.members: list[Member] = []
        self.owners: dict[Partition, Member] = {}
        self.revoked: list[tuple[Partition, Member]] = []
        self.milliseconds: list[float] = []

    def request(self, member: Member) -> bytes:
        body = compact_string("crowd") + compact_string(member.name) + int32(member.epoch) + NULL + NULL
        if member.epoch == 0:
            topics = compact_array([compact_string(topic) for topic in self.topics])
            body += int32(300_000) + topics + NULL + compact_string(self.assignor)
        else:
            body += int32(-1) + NULL + NULL + NULL
        owned = [topic + compact_array([int32(index)]) + NO_TAGS for topic, index in member.owned if member.must_report]
        body += compact_array(owned) if member.must_report else NULL
        return bytes(self.connection.request(HEARTBEAT, 1, body + NO_TAGS, flexible=True))

    def receive(self, member: Member) -> bool:
        """Applies the answer to a member's heartbeat, and returns whether the member has more to do."""
        answer = self.connection.receive()
        answer.take(9)
        error, message, _ = answer.int16(), answer.compact_string(), answer.compact_string()
        if error in COORDINATOR_NOT_READY:
            return True
        assert error == 0, (error, message)
        member.epoch, _, member.must_report = answer.int32(), answer.int32(), False
        if answer.int8() < 0:
            return False
        assigned: set[Partition] = set()
        for _ in range(answer.compact_count()):
            topic = answer.take(16)
            assigned.update((topic, answer.int32()) for _ in range(answer.compact_count()))
            answer.take(1)
        for partition in member.owned - assigned:
            self.revoked.append((partition, self.owners.pop(partition)))
        for partition in assigned - member.owned:
            assert self.owners.setdefault(partition, member) is member, "a partition has two owners"
        member.must_report, member.owned = bool(member.owned - assigned), assigned
        return member.must_report

    def beat(self, members: list[Member]) -> list[Member]:
        """Sends a heartbeat for each member, and returns those that have more to do."""
        busy = []
        for start in range(0, len(members), 250):
            part = members[start:start + 250]
            self.connection.send(b"".join(self.request(member) for member in part))
            busy += [member for member in part if self.receive(member)]
        return busy

    def beat_timed(self, member: Member) -> None:
        before = self.processor_nanoseconds()
        self.beat([member])
        self.milliseconds.append((self.processor_nanoseconds() - before) / 1e6)

    def processor_nanoseconds(self) -> int:
        # Linux gives each process a clock of its processor time, whose id follows from the process id.
        return time.clock_gettime_ns(~self.node.process.pid << 3 | 2)

    def settle(self, partition_count: int) -> None:
        while (busy := self.beat(self.members)) or len(self.owners) < partition_count:
            self.beat(busy)

    def restart(self, partition_count: int) -> int:
        """Restarts the oldest member, and returns how many partitions the others gave up."""
        leaving = self.members.pop(0)
        for partition in leaving.owned:
            del self.owners[partition]
        leaving.epoch = -1
        self.beat([leaving])
        self.revoked.clear()
        self.beat_timed(self.members[0])
        self.settle(partition_count)
        self.members.append(Member(leaving.name + "+"))
        self.beat_timed(self.members[-1])
        self.settle(partition_count)
        assert all(self.owners[partition] is not member for partition, member in self.revoked), "a needless pause"
        return len(self.revoked)


def measure(node: nodes.Node, options: argparse.Namespace) -> None:
    topics = [f"topic-{number}" for number in range(options.topics)]
    for topic in topics:
        node.myelin("topic", "create", topic, "--partitions", str(options.partitions // options.topics))
    partition_count = options.partitions // options.topics * options.topics
    group = Group(node, topics, options.assignor)
    group.connection.ask(wire.FIND_COORDINATOR, 0, wire.string("crowd"))
    for number in range(options.members):
        group.members.append(Member(f"member-{number}"))
        while group.beat(group.members[-1:]):
            time.sleep(0.01)
    group.settle(partition_count)
    revoked = [group.restart(partition_count) for _ in range(options.restarts or options.members)]
    times = group.milliseconds
    print(f"{options.members:,} members on {partition_count:,} partitions, {len(revoked):,} restarts, {options.assignor}")
    print(f"partitions that other members gave up for one restart: at most {max(revoked)}; none that did not move")
    print(f"an assignment: p50 {statistics.median(times):.1f} ms, "
          f"p99 {statistics.quantiles(times, n=100, method='inclusive')[98]:.1f} ms, longest {max(times):.1f} ms")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--node", type=Path, default=ROOT / ".build" / "release", help="folder of executables")
    parser.add_argument("--members", type=int, default=1_000)
    parser.add_argument("--topics", type=int, default=10)
    parser.add_argument("--partitions", type=int, default=10_000, help="of all topics together")
    parser.add_argument("--restarts", type=int, help="by default, one for each member")
    parser.add_argument("--assignor", choices=["uniform", "range"], default="uniform")
    options = parser.parse_args()
    nodes.BINARIES = options.node
    with closing(nodes.Node(settings={
            "group.consumer.assignment.interval.ms": 0, "group.consumer.max.session.timeout.ms": 600_000,
            "group.consumer.session.timeout.ms": 600_000}).start()) as node:
        measure(node, options)


main()
