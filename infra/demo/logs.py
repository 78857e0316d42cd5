# SPDX-License-Identifier: Apache-2.0
"""Changes partitions in the data folder of a stopped node, because no client may write to `__usage`.

The files are in Kafka's formats (docs/contributing/formats/log.md). A node that finds no checkpoint scans them at its start.
"""

import base64
import functools
import gzip
import struct
from collections.abc import Iterable
from pathlib import Path

CRC32C = [functools.reduce(lambda crc, _: crc >> 1 ^ (0x82F63B78 if crc & 1 else 0), range(8), byte) for byte in range(256)]
MAGIC = 2
GZIP = 1


def varint(number: int) -> bytes:
    return bytes([number]) if number < 128 else bytes([number & 127 | 128]) + varint(number >> 7)


def checksum(data: bytes) -> int:
    crc = 0xFFFFFFFF
    for byte in data:
        crc = CRC32C[(crc ^ byte) & 255] ^ crc >> 8
    return crc ^ 0xFFFFFFFF


def batch(offset: int, epoch: int, millisecond: int, key: bytes, value: bytes) -> bytes:
    """With one record, and without a producer. See docs/contributing/formats/record-batch.md."""
    def sized(data: bytes) -> bytes:
        return varint(2 * len(data)) + data

    record = sized(bytes(3) + sized(key) + sized(value) + bytes(1))
    checked = struct.pack(">hiqqqhii", GZIP, 0, millisecond, millisecond, -1, -1, -1, 1) + gzip.compress(record)
    counted = struct.pack(">ibI", epoch, MAGIC, checksum(checked)) + checked
    return struct.pack(">qi", offset, len(counted)) + counted


def topic_id(partition: Path) -> bytes:
    return base64.urlsafe_b64decode((partition / "partition.metadata").read_text().split()[-1] + "==")


def append(partition: Path, records: Iterable[tuple[int, bytes, bytes]]) -> None:
    """Each record is a timestamp, a key and a value."""
    segment = max(partition.glob("*.log"))
    stored = segment.read_bytes()
    position, end, epoch = 0, int(segment.stem), 0
    # Zeros may follow the last batch.
    while any(stored[position + 8:position + 12]):
        base, length, epoch, last_delta = struct.unpack_from(">qii7xi", stored, position)
        position += 12 + length
        end = base + last_delta + 1
    segment.write_bytes(stored[:position] + b"".join(batch(offset, epoch, *record) for offset, record in enumerate(records, end)))
    (partition / "checkpoint").unlink(missing_ok=True)


def empty(partition: Path, end: int) -> None:
    """Leaves the partition as if `end` records had been written, and retention had removed them all."""
    for file in partition.iterdir():
        if file.name != "partition.metadata":
            file.unlink()
    (partition / f"{end:020}.log").touch()
