# SPDX-License-Identifier: Apache-2.0
"""The rows of Tests/System/faults/lasting: one kind of fault each, and what the cluster must do about it."""

from dataclasses import dataclass
from enum import Enum, auto

from faults import lasting_faults as faults


class Course(Enum):
    BROKER_HANDS_OVER = auto()
    # The fault hits the active controller. Clients need one only for an election, so a broker is killed as well.
    CONTROLLER_HANDS_OVER = auto()
    # Another broker has had the same fault before. Every partition has four replicas, so two healthy ones remain.
    SECOND_BROKER_HANDS_OVER = auto()
    NOTHING_MOVES = auto()
    COMES_AND_GOES = auto()


@dataclass
class Row:
    name: str
    fault: faults.Fault
    # What the metric and the doctor must say. A node that cannot report has none, and counts as unresponsive.
    reason: str | None = None
    course: Course = Course.BROKER_HANDS_OVER
    # Seconds on a machine that does nothing else; None where the cluster cannot help.
    gap_max: float | None = 10
    # The broker can tell its clients nothing, so their own timeouts and back-offs decide how long they wait.
    needs_short_timeouts: bool = False
    disks: bool = False
    namespaces: bool = False
    clocks: bool = False
    journal_volume: bool = False


ROWS = [
    Row("disk-full", faults.disk_full, "disk_full", disks=True),
    Row("disk-read-only", faults.disk_read_only, "disk_failed", disks=True),
    Row("disk-frozen", faults.disk_frozen, "disk_frozen", disks=True),
    Row("disk-slow", faults.disk_slow, "disk_slow", gap_max=30, disks=True),
    Row("journal-slow", faults.journal_slow, "disk_slow", gap_max=30, disks=True, journal_volume=True),
    Row("two-disks-full", faults.disk_full, "disk_full", Course.SECOND_BROKER_HANDS_OVER, gap_max=15, disks=True),
    Row("no-descriptors", faults.no_descriptors, "out_of_descriptors"),
    Row("wrong-clock", faults.wrong_clock, "wrong_clock", clocks=True),
    Row("cut-from-brokers", faults.cut_off("broker"), "cut_off_from_brokers", namespaces=True),
    Row("wrong-mtu", faults.wrong_mtu, "cut_off_from_brokers", namespaces=True),
    Row("cut-from-controllers", faults.cut_off("controller"), namespaces=True),
    Row("cut-from-nodes", faults.cut_off("broker", "controller"), namespaces=True),
    Row("sends-only", faults.cut_off("broker", "controller", still_sends=True), namespaces=True),
    Row("port-reset", faults.client_port("reject with tcp reset"), "cut_off_from_clients", needs_short_timeouts=True,
        namespaces=True),
    Row("port-dropped", faults.client_port("drop"), "cut_off_from_clients", needs_short_timeouts=True, namespaces=True),
    Row("cut-from-clients", faults.cut_off("client"), "cut_off_from_clients", needs_short_timeouts=True, namespaces=True),
    Row("paused", faults.paused, needs_short_timeouts=True),
    Row("controller-full", faults.disk_full, "disk_full", Course.CONTROLLER_HANDS_OVER, disks=True),
    Row("controller-frozen", faults.disk_frozen, course=Course.CONTROLLER_HANDS_OVER, needs_short_timeouts=True, disks=True),
    Row("controller-cut", faults.cut_off("broker"), "cut_off_from_brokers", Course.CONTROLLER_HANDS_OVER,
        needs_short_timeouts=True, namespaces=True),
    Row("all-disks-slow", faults.all_disks_slow, course=Course.NOTHING_MOVES, gap_max=None, disks=True),
    Row("flapping-link", faults.cut_off("broker"), course=Course.COMES_AND_GOES, namespaces=True),
    Row("flapping-pause", faults.paused, course=Course.COMES_AND_GOES, needs_short_timeouts=True),
]
