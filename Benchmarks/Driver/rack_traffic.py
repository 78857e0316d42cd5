# SPDX-License-Identifier: Apache-2.0
"""The TCP traffic between processes that stand for different racks, as the kernel counts it."""

import re
import subprocess
from typing import NamedTuple

# IPv4, and TCP with timestamps.
HEADER_BYTES = 52
# The counts of a connection end with it. That is accepted only for one as short as a broker's probe.
CLOSED_BYTES_MAX = 16 << 10


class Received(NamedTuple):
    payload: int = 0
    packets: int = 0

    @property
    def with_headers(self) -> int:
        return self.payload + HEADER_BYTES * self.packets


class RackTraffic:
    """Counts from its creation on. `racks` has the rack of each process id."""

    def __init__(self, racks: dict[int, str]) -> None:
        self.racks = racks
        self.before = self._crossing_sockets()

    def so_far(self) -> Received:
        after = self._crossing_sockets()
        closed = [end for end, one in self.before.items() if end not in after and one.payload > CLOSED_BYTES_MAX]
        assert not closed, f"connections between racks have closed, and their bytes are unknown: {closed}"
        pairs = [(self.before.get(end, Received()), now) for end, now in after.items()]
        return Received(sum(now.payload - then.payload for then, now in pairs),
                        sum(now.packets - then.packets for then, now in pairs))

    def _crossing_sockets(self) -> dict[tuple[str, ...], Received]:
        text = subprocess.check_output(["ss", "-tinpHO", "state", "established"], text=True)
        # Java's sockets show their IPv4 addresses in the form of IPv6.
        lines = re.sub(r"\[::ffff:([\d.]+)\]", r"\1", text).splitlines()
        ours = {tuple(line.split()[2:4]): line for line in lines if _number("pid", line) in self.racks}
        racks = {end: self.racks[_number("pid", line)] for end, line in ours.items()}
        return {end: Received(_number("bytes_received", line), _number("segs_in", line))
                for end, line in ours.items() if racks.get(end[::-1]) not in (None, racks[end])}


def _number(name: str, line: str) -> int:
    """`ss` leaves out a count of 0."""
    found = re.search(rf"\b{name}[:=](\d+)", line)
    return int(found[1]) if found else 0
