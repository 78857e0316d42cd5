# SPDX-License-Identifier: Apache-2.0
"""Loads from the clients that people use: librdkafka, and the Java producer of a Kafka installation."""

import json
import re

from Driver.kafka import Kafka
from Driver.programs import BUILD, BenchmarkFailed, Target

PARTITIONS = 6
RECORD_BYTES = 1024
# Java's tool takes a count and no time. This is about what it sends on two processors that it shares with the server.
JAVA_RECORDS_PER_SECOND = 64_000
# The length of a run; --seconds changes it.
run_seconds = 4


def java_producer(target: Target) -> dict[str, float]:
    """Java's defaults: idempotent, acks=all, batches of 16 KiB. Before Kafka 4.0 the default of linger.ms was 0."""
    records = JAVA_RECORDS_PER_SECOND * run_seconds
    before = target.processor_seconds()
    output = target.run_client([
        Kafka.script("producer-perf-test"), "--topic", target.topic, "--num-records", records,
        "--record-size", RECORD_BYTES, "--throughput", -1,
        "--producer-props", f"bootstrap.servers={target.bootstrap}", "acks=all", "linger.ms=5"])
    spent = target.processor_seconds() - before
    # The tool exits with 0 even if records failed. Only its last line, the total, has percentiles.
    total = re.search(rf"^{records} records sent, ([\d.,]+) records/sec.* 99th", output, re.MULTILINE)
    if not total:
        raise BenchmarkFailed(f"Java's producer did not send all records to {target.name}:\n{output[-2000:]}")
    seconds = records / float(total[1].replace(",", "."))
    return {"bytes": records * RECORD_BYTES, "seconds": seconds, "processorSeconds": spent}


def librdkafka_producer(target: Target) -> dict[str, float]:
    """As fast as the server takes records; see Benchmarks/cluster/producer.c."""
    before = target.processor_seconds()
    output = target.run_client(
        [BUILD / "producer", target.bootstrap, target.topic, PARTITIONS, RECORD_BYTES, 0, run_seconds])
    return json.loads(output) | {"processorSeconds": target.processor_seconds() - before}


def librdkafka_tail(target: Target, rate: int) -> dict[str, float]:
    """`rate` records a second to a waiting consumer; see Benchmarks/Clients/tail.c."""
    return json.loads(target.run_client(
        [BUILD / "tail", target.bootstrap, target.topic, PARTITIONS, RECORD_BYTES, rate, run_seconds, *target.pids]))
