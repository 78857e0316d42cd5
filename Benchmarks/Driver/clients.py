# SPDX-License-Identifier: Apache-2.0
"""Loads from librdkafka, on which most clients outside Java are built, and a light imitation of Java's producer."""

import json
from functools import cache
from pathlib import Path

from Driver.programs import BUILD, Target, compile_all

PARTITIONS = 6
RECORD_BYTES = 1024
# The length of a run; --seconds changes it.
run_seconds = 4


@cache
def compiled(program: str) -> Path:
    compile_all([program])
    return BUILD / program


def light_producer(target: Target, byte_count: int) -> dict[str, float]:
    """Sends what Java's producer would, but leaves the processors to the server; see Benchmarks/Baselines/fleet.c."""
    before = target.processor_seconds()
    output = target.run_client(
        [BUILD / "fleet", f"port={target.port}", f"topic={target.topic}", "writers=1", f"bytes={byte_count}"])
    report = json.loads(output.splitlines()[-1])
    return report | {"bytes": report["written"], "processorSeconds": target.processor_seconds() - before}


def librdkafka_producer(target: Target) -> dict[str, float]:
    """As fast as the server takes records; see Benchmarks/Clients/producer.c."""
    program, before = compiled("producer"), target.processor_seconds()
    output = target.run_client([program, target.bootstrap, target.topic, PARTITIONS, RECORD_BYTES, 0, run_seconds])
    return json.loads(output) | {"processorSeconds": target.processor_seconds() - before}


def librdkafka_tail(target: Target, rate: int) -> dict[str, float]:
    """`rate` records a second to a waiting consumer; see Benchmarks/Clients/tail.c."""
    return json.loads(target.run_client(
        [compiled("tail"), target.bootstrap, target.topic, PARTITIONS, RECORD_BYTES, rate, run_seconds, *target.pids]))
