# SPDX-License-Identifier: Apache-2.0
"""The start after a power cut that has met the journals full."""

import fcntl
import os
import re
import struct
from collections.abc import Callable, Iterator
from contextlib import AbstractContextManager
from pathlib import Path

from confluent_kafka import TopicPartition
from confluent_kafka.admin import AdminClient, OffsetSpec

from Driver import pairs
from Driver.production import KIB, MIB
from Driver.programs import START_SECONDS_MAX, BenchmarkFailed, Node

UNITS = {"time": "ms", "peak memory": "MiB", "journals": "MiB", "restored": "MiB"}
# From linux/fiemap.h. Such extents are in the page cache at most: their allocation is delayed, or they are unwritten.
FS_IOC_FIEMAP, NOT_ON_DISK = 0xC020660B, 0x4 | 0x800
MAP, EXTENT, EXTENT_COUNT = struct.Struct("=QQIII4x"), struct.Struct("=Q8xQ16xI12x"), 64


def ranges_on_disk(path: Path) -> Iterator[tuple[int, int]]:
    """The start and length of each part of a file that has reached the device."""
    position = 0
    with path.open("rb") as file:
        while True:
            request = bytearray(MAP.pack(position, 1 << 40, 0, 0, EXTENT_COUNT) + bytes(EXTENT_COUNT * EXTENT.size))
            try:
                fcntl.ioctl(file, FS_IOC_FIEMAP, request)
            except OSError as error:
                raise BenchmarkFailed(f"the file system does not map the extents of {path}: {error}") from error
            count = MAP.unpack_from(request)[3]
            for start, length, flags in EXTENT.iter_unpack(request[MAP.size:MAP.size + count * EXTENT.size]):
                position = start + length
                if not flags & NOT_ON_DISK:
                    yield start, length
            if count < EXTENT_COUNT:
                return


def cut_power(node: Node) -> None:
    """Kills the node, takes from the topic's files what the device lacks, and empties the page cache of all files."""
    node.kill()
    kept = {path: list(ranges_on_disk(path)) for path in node.folder.glob(f"{node.topic}-*/0*") if path.stat().st_size}
    for path, ranges in kept.items():
        size = path.stat().st_size
        # Only a truncation discards dirty pages without writing them.
        first_hole = 0
        while ranges and ranges[0][0] == first_hole:
            first_hole += ranges.pop(0)[1]
        with path.open("r+b") as file:
            later = {start: os.pread(file.fileno(), length, start) for start, length in ranges}
            file.truncate(min(size, first_hole))
            os.posix_fallocate(file.fileno(), 0, size)
            for start, data in later.items():
                os.pwrite(file.fileno(), data, start)
    os.sync()
    for path in filter(Path.is_file, node.folder.rglob("*")):
        with path.open("rb") as cached:
            os.posix_fadvise(cached.fileno(), 0, 0, os.POSIX_FADV_DONTNEED)


def record_count(node: Node) -> int:
    client = AdminClient({"bootstrap.servers": node.bootstrap, "log_level": 0})
    ends = client.list_offsets({TopicPartition(node.topic, index): OffsetSpec.latest() for index in range(node.partitions)})
    return sum(end.result(START_SECONDS_MAX).offset for end in ends.values())


def measure(partitions: int, laps: int, make_server: Callable[..., AbstractContextManager[Node]]) -> dict[str, float]:
    """Writes `laps` times what the journals hold. The run fails if an acknowledged record is missing afterwards."""
    with make_server(partitions=partitions) as node:
        report = node.load(
            "produce", connections=8, depth=min(32, partitions), value=KIB, batch=16 * KIB, acks=-1, spread=partitions,
            bytes=laps * pairs.sustained_bytes // 4)
        cut_power(node)
        journal_bytes = sum(path.stat().st_size for path in node.folder.glob("*.journal"))
        seconds = node.start_until_written()
        peak = re.findall(r"VmHWM:\s*(\d+)", Path(f"/proc/{node.pids[0]}/status").read_text())[0]
        restored = re.findall(r"(\d+) bytes were restored", node.folder.with_suffix(".log").read_text())
        if (missing := report["requests"] * report["batchRecords"] - record_count(node)) > 0:
            raise BenchmarkFailed(f"{node.name} has lost {missing} acknowledged records:\n{node.output()}")
        return dict(zip(UNITS, (1000 * seconds, int(peak) / KIB, journal_bytes / MIB, sum(map(int, restored)) / MIB)))
