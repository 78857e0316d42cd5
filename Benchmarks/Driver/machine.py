# SPDX-License-Identifier: Apache-2.0
"""What the figures were measured on, and how that machine is prepared for a run."""

import mmap
import os
import platform
import subprocess
from contextlib import suppress
from datetime import UTC, datetime
from functools import cache
from pathlib import Path

MIB = 1 << 20
# Since Linux 5.14; Python has no name for it yet.
MADV_POPULATE_WRITE = 23
PREPARED_BYTES_MAX = 6 << 30


def load_average():
    return os.getloadavg()[0]


def busy_seconds() -> float:
    """The processor time of all processes, kernel threads and interrupts since the machine started."""
    user, nice, system, _idle, _waiting, hard, soft = map(int, Path("/proc/stat").read_text().split()[1:8])
    return (user + nice + system + hard + soft) / os.sysconf("SC_CLK_TCK")


def parse_device_counts(text: str) -> dict[str, int]:
    """Linux counts in sectors of 512 bytes, whatever size the device's own have."""
    fields = text.split()
    return {"deviceWrites": int(fields[4]), "deviceBytes": int(fields[6]) * 512}


def device_counts(folder: Path) -> dict[str, int]:
    """What all processes have written to the block device of a folder. Empty if its file system names no device."""
    device = folder.stat().st_dev
    file = Path(f"/sys/dev/block/{os.major(device)}:{os.minor(device)}/stat")
    return parse_device_counts(file.read_text()) if file.exists() else {}


def mount_of(folder):
    """Device, file system type of the mount that holds a folder."""
    folder, found = str(Path(folder).resolve()), ("unknown", "unknown", "")
    for line in Path("/proc/mounts").read_text().splitlines():
        device, point, kind = line.split()[:3]
        point = point.replace("\\040", " ")
        inside = folder == point or folder.startswith(point.rstrip("/") + "/")
        if inside and len(point) >= len(found[2]):
            found = (device, kind, point)
    return found[0], found[1]


def processor():
    for line in Path("/proc/cpuinfo").read_text().splitlines():
        if line.startswith("model name"):
            return line.split(":", 1)[1].strip()
    return platform.machine()


def memory_gibibytes():
    return round(os.sysconf("SC_PAGE_SIZE") * os.sysconf("SC_PHYS_PAGES") / (1 << 30))


def available_bytes() -> int:
    """Memory that this process can take without harm, within the limit of its container if there is one."""
    fields = dict(line.split()[:2] for line in Path("/proc/meminfo").read_text().splitlines())
    available = int(fields["MemAvailable:"]) << 10
    limit = Path("/sys/fs/cgroup/memory.max")
    text = limit.read_text().strip() if limit.exists() else "max"
    return available if text == "max" else min(available, int(text))


@cache
def prepared_memory() -> mmap.mmap:
    memory = mmap.mmap(-1, min(PREPARED_BYTES_MAX, available_bytes() // 2) // MIB * MIB, flags=mmap.MAP_PRIVATE)
    # A huge page could not be freed in part. Not every kernel has them.
    with suppress(OSError):
        memory.madvise(mmap.MADV_NOHUGEPAGE)
    return memory


def prepare(byte_count: int = PREPARED_BYTES_MAX) -> None:
    """Writes dirty pages back, then touches and frees memory. The host of a virtual machine supplies a page when it is
    first touched, and that time would count as the server's in some runs and not in others.

    One page of each MiB is never freed. Linux hands larger free blocks back to the host after two seconds, and the disk
    stands still meanwhile: for 300 ms where this was measured.
    """
    os.sync()
    memory = prepared_memory()
    byte_count = min(byte_count, len(memory))
    memory.madvise(MADV_POPULATE_WRITE, 0, byte_count)
    for start in range(0, byte_count, MIB):
        memory.madvise(mmap.MADV_DONTNEED, start + mmap.PAGESIZE, MIB - mmap.PAGESIZE)


def commit(root):
    shown = subprocess.run(
        ["git", "describe", "--always", "--dirty"], cwd=root, capture_output=True, text=True, check=False)
    return shown.stdout.strip() or "unknown"


def describe(root, data):
    device, kind = mount_of(data)
    return {
        "date": datetime.now(UTC).strftime("%Y-%m-%dT%H:%M:%SZ"),
        "commit": commit(root),
        "processor": processor(),
        "processorCount": os.cpu_count(),
        "memoryGiB": memory_gibibytes(),
        "kernel": platform.release(),
        "disk": device,
        "fileSystem": kind,
        "loadBefore": round(load_average(), 2),
    }
