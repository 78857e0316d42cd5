# SPDX-License-Identifier: Apache-2.0
"""Consumers that ask for much and read little. The benchmark `slow` uses them too."""

import os
import socket
from collections.abc import Iterable
from pathlib import Path

from harness.protocol import wire


def begin_fetch(connection: wire.Connection, topic: str, partitions: Iterable[int], offset: int = 0, wait: int = 500) -> None:
    """Sends a fetch with the default sizes of Java's consumer and librdkafka."""
    asked = wire.array([wire.int32(partition) + wire.int64(offset) + wire.int32(1 << 20) for partition in partitions])
    limits = wire.int32(-1) + wire.int32(wait) + wire.int32(1) + wire.int32(50 << 20) + wire.int8(0)
    connection.send(connection.request(wire.FETCH, 4, limits + wire.array([wire.string(topic) + asked])))


def connect(port: int, client_id: str) -> wire.Connection:
    """The small buffer keeps the client's kernel from reading in its place."""
    connection = wire.Connection(port, client_id=client_id)
    connection.socket.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 64 << 10)
    return connection


def evict(data: Path, topic: str) -> None:
    """Drops the topic's records from the page cache."""
    for path in data.glob(f"{topic}-*/*.log"):
        with path.open("rb") as file:
            os.fsync(file)
            os.posix_fadvise(file.fileno(), 0, 0, os.POSIX_FADV_DONTNEED)
