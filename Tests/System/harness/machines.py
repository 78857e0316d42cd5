# SPDX-License-Identifier: Apache-2.0
"""Two network namespaces that reach only each other, and that a test enters by turns."""

import contextlib
import ctypes
import os
import subprocess
from collections.abc import Iterator

from harness import needs
from harness.waiting import PATIENCE

SERVER_ADDRESS, CLIENT_ADDRESS = "192.0.2.1", "192.0.2.2"
CLONE_NEWNET = 0x40000000
# Like the published ports of a container, this takes the client's calls of 127.0.0.1 to the server.
FORWARDING = f"""
    table ip published {{
        chain output {{ type nat hook output priority -100; ip daddr 127.0.0.1 dnat to {SERVER_ADDRESS}; }}
        chain postrouting {{ type nat hook postrouting priority 100; oifname eth0 masquerade; }}
    }}"""


class Machine:
    def __init__(self) -> None:
        self.holder = subprocess.Popen(
            ["unshare", "--net", "sh", "-c", "ip link set lo up && echo up && exec cat"],
            stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)
        assert self.holder.stdout and self.holder.stdout.readline() == "up\n"

    @contextlib.contextmanager
    def entered(self) -> Iterator[None]:
        """The sockets, threads and processes that the calling thread makes meanwhile are this machine's."""
        with open("/proc/thread-self/ns/net") as former, open(f"/proc/{self.holder.pid}/ns/net") as own:
            enter(own.fileno())
            try:
                yield
            finally:
                enter(former.fileno())

    def run(self, script: str) -> str:
        with self.entered():
            return subprocess.check_output(["sh", "-ec", script], text=True, timeout=PATIENCE)

    def open_ports(self) -> set[int]:
        """The ports that listen beyond loopback."""
        addresses = [line.split()[3] for line in self.run("ss --listening --tcp --numeric --no-header").splitlines()]
        return {int(one.rpartition(":")[2]) for one in addresses if not one.startswith(("127.", "[::1]"))}

    def close(self) -> None:
        self.holder.communicate(timeout=PATIENCE)


def enter(namespace: int) -> None:
    if ctypes.CDLL(None, use_errno=True).setns(namespace, CLONE_NEWNET) != 0:
        raise OSError(ctypes.get_errno(), os.strerror(ctypes.get_errno()))


@contextlib.contextmanager
def server_and_client() -> Iterator[tuple[Machine, Machine]]:
    needs.network_namespaces()
    with contextlib.closing(Machine()) as server, contextlib.closing(Machine()) as client:
        server.run(f"ip link add eth0 type veth peer name eth0 netns {client.holder.pid}")
        for machine, address in ((server, SERVER_ADDRESS), (client, CLIENT_ADDRESS)):
            machine.run(f"ip address add {address}/24 dev eth0; ip link set eth0 up")
        client.run(f"echo 1 >/proc/sys/net/ipv4/conf/eth0/route_localnet; nft '{FORWARDING}'")
        yield server, client
