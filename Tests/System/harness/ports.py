# SPDX-License-Identifier: Apache-2.0
"""Ports for the servers of tests that run side by side.

All lie below those that the kernel gives to outgoing connections, and a process claims each one before it uses it. So
nobody takes a port between the choice and the start, or while its server is stopped.
"""

import itertools
import random
import socket
from collections.abc import Iterator

# The controllers of the unit tests use 10,000 to 13,999, and `make cluster` begins at 19,092.
SINGLE_PORTS = range(14_000, 19_000)
CLUSTER_BASES = range(20_000, 31_500, 500)

# Not the shared generator, which a test may have seeded.
chance = random.SystemRandom()
claims: dict[int, socket.socket] = {}


def claim(port: int) -> bool:
    """Takes a name that only one process can have, until `release` or the end of the process."""
    name = socket.socket(socket.AF_UNIX)
    try:
        name.bind(f"\0myelin-test-port-{port}")
    except OSError:
        name.close()
        return False
    claims[port] = name
    return True


def release(*ports: int) -> None:
    for port in ports:
        if port in claims:
            claims.pop(port).close()


def is_unused(port: int) -> bool:
    with socket.socket() as probe:
        probe.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        try:
            probe.bind(("", port))
        except OSError:
            return False
    return True


def claimed(ports: range) -> Iterator[int]:
    """Claims and yields one unused port after the other, at first in random order."""
    for port in itertools.chain(chance.choices(ports, k=50), ports):
        if is_unused(port) and claim(port):
            yield port
    raise AssertionError(f"all ports from {ports.start} to {ports.stop} are taken")


def free_ports(count: int) -> list[int]:
    ports = claimed(SINGLE_PORTS)
    return [next(ports) for _ in range(count)]


def free_pair() -> int:
    """Claims a port and the one after it, and returns the first."""
    ports = claimed(SINGLE_PORTS[:-1])
    while not (is_unused((port := next(ports)) + 1) and claim(port + 1)):
        release(port)
    return port
