# SPDX-License-Identifier: Apache-2.0
"""Faults that stay. Each is a context manager that takes a cluster and one of its nodes."""

import errno
import os
import resource
import shutil
import signal
import threading
from collections.abc import Callable, Iterator
from contextlib import AbstractContextManager, ExitStack, contextmanager
from pathlib import Path
from typing import Any

from faults import injection as faults
from harness import needs
from harness.cluster import Cluster

Node = dict[str, Any]
Fault = Callable[[Cluster, Node], AbstractContextManager[None]]

SLOW_WRITES_PER_SECOND = 8
JOURNAL_FOLDER = "myelin.journal.dir"


# MARK: Disks

@contextmanager
def disk_full(_: Cluster, node: Node) -> Iterator[None]:
    """Another program takes all free space, and also the space that the node gives back."""
    def fill() -> None:
        for size in (1 << 24, 1 << 20, 1 << 15, 1 << 10):
            try:
                while True:
                    os.posix_fallocate(ballast.fileno(), os.fstat(ballast.fileno()).st_size, size)
            except OSError as error:
                assert error.errno == errno.ENOSPC, error

    with Path(node["disk"], "ballast").open("wb") as ballast, repeating(fill, pause=0.1):
        yield


@contextmanager
def disk_read_only(_: Cluster, node: Node) -> Iterator[None]:
    """ext4 meets an error and refuses all writes. A plain remount would fail because of the open files."""
    faults.command("mount", "-o", "remount,errors=remount-ro", node["disk"])
    name = Path("/sys/dev/block", device(node["disk"])).resolve().name
    Path("/sys/fs/ext4", name, "trigger_fs_error").write_text("torture")
    yield


@contextmanager
def disk_frozen(_: Cluster, node: Node) -> Iterator[None]:
    faults.command("fsfreeze", "-f", node["disk"])
    try:
        yield
    finally:
        faults.command("fsfreeze", "-u", node["disk"])


def disk_slow(_: Cluster, node: Node) -> AbstractContextManager[None]:
    return throttled(node, node["disk"])


def journal_slow(cluster: Cluster, node: Node) -> AbstractContextManager[None]:
    return throttled(node, cluster.settings[JOURNAL_FOLDER].format(**node))


@contextmanager
def journal_volume(cluster: Cluster, broker: int, folder: Path) -> Iterator[None]:
    """Puts the journals of a cluster that has not started into `folder`, and those of one broker on their own device."""
    cluster.settings[JOURNAL_FOLDER] = f"{folder}/{{role}}-{{id}}"
    volume, image = folder / f"broker-{broker}", folder / "volume.img"
    volume.mkdir(parents=True)
    faults.command("truncate", "-s", "400M", image)
    faults.command("mkfs.ext4", "-q", image)
    faults.command("mount", "-o", "loop", image, volume)
    try:
        yield
    finally:
        faults.command("umount", "-l", volume)
        shutil.rmtree(folder)


@contextmanager
def throttled(node: Node, volume: str) -> Iterator[None]:
    """The limit binds only this process on this device, so a later user of the loop device does not inherit it."""
    group = needs.disk_throttle() / f"myelin-torture-{node['pid']}"
    group.mkdir()
    try:
        if (group / "io.max").exists():
            (group / "io.max").write_text(f"{device(volume)} wiops={SLOW_WRITES_PER_SECOND}")
        else:
            (group / "blkio.throttle.write_iops_device").write_text(f"{device(volume)} {SLOW_WRITES_PER_SECOND}")
        (group / "cgroup.procs").write_text(str(node["pid"]))
        yield
    finally:
        for pid in (group / "cgroup.procs").read_text().split():
            (group.parent / "cgroup.procs").write_text(pid)
        group.rmdir()


@contextmanager
def all_disks_slow(cluster: Cluster, _: Node) -> Iterator[None]:
    with ExitStack() as stack:
        for node in cluster.nodes("broker"):
            stack.enter_context(disk_slow(cluster, node))
        yield


def device(volume: str) -> str:
    assert os.path.ismount(volume), "the fault would hit the machine's own disk"
    number = os.stat(volume).st_dev
    return f"{os.major(number)}:{os.minor(number)}"


# MARK: Processes

@contextmanager
def no_descriptors(_: Cluster, node: Node) -> Iterator[None]:
    """The process keeps its open files and connections, but gets no new one, whatever it closes."""
    _soft, hard = resource.prlimit(node["pid"], resource.RLIMIT_NOFILE)
    resource.prlimit(node["pid"], resource.RLIMIT_NOFILE, (3, hard))
    yield


@contextmanager
def paused(_: Cluster, node: Node) -> Iterator[None]:
    os.kill(node["pid"], signal.SIGSTOP)
    try:
        yield
    finally:
        os.kill(node["pid"], signal.SIGCONT)


@contextmanager
def wrong_clock(cluster: Cluster, node: Node) -> Iterator[None]:
    """Far enough ahead that every record and offset seems expired."""
    (cluster.binaries / f"{node['role']}-{node['id']}").write_text("+30d\n")
    yield


# MARK: The network

def cut_off(*roles: str, still_sends: bool = False) -> Fault:
    """Drops the packets between the node and the hosts of some roles: broker, controller or client."""
    def fault(cluster: Cluster, node: Node) -> AbstractContextManager[None]:
        hosts = [other["host"] for other in cluster.nodes() if other["role"] in roles and other["host"] != node["host"]]
        hosts += [node["host"].rpartition(".")[0] + ".254"] if "client" in roles else []
        outgoing = [] if still_sends else hosts
        return filtered(node, faults.chain("input", "saddr", hosts), faults.chain("output", "daddr", outgoing))
    return fault


def wrong_mtu(cluster: Cluster, node: Node) -> AbstractContextManager[None]:
    """The paths between the node and the other brokers carry smaller packets than their interfaces send."""
    hosts = ", ".join(other["host"] for other in cluster.nodes("broker") if other["host"] != node["host"])
    return filtered(node, *(
        f"chain {hook} {{ type filter hook {hook} priority 0;\nip {field} {{ {hosts} }} meta length gt 1000 drop\n}}"
        for hook, field in (("input", "saddr"), ("output", "daddr"))))


def client_port(verdict: str) -> Fault:
    """A firewall rule on the Kafka port, for all hosts."""
    def fault(_: Cluster, node: Node) -> AbstractContextManager[None]:
        port = node["kafka"].rpartition(":")[2]
        return filtered(node, f"chain input {{ type filter hook input priority 0;\ntcp dport {port} {verdict}\n}}")
    return fault


@contextmanager
def filtered(node: Node, *chains: str) -> Iterator[None]:
    faults.filter_in(node, chains)
    try:
        yield
    finally:
        faults.filter_in(node, [])


@contextmanager
def repeating(step: Callable[[], None], pause: float) -> Iterator[None]:
    """Runs `step` once, and then again and again in the background."""
    def work() -> None:
        while not ended.wait(pause):
            step()

    step()
    ended = threading.Event()
    thread = threading.Thread(target=work)
    thread.start()
    try:
        yield
    finally:
        ended.set()
        thread.join()
