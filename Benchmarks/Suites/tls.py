# SPDX-License-Identifier: Apache-2.0
"""What TLS costs a node: processor seconds per GiB of produce and fetch, with it and without, and what the ciphers alone take.

    Benchmarks/run tls [--node DIR] [--gib N] [--runs N]

Needs confluent-kafka (.build/python has it) and the openssl command. Plaintext and TLS take turns, so that a machine that
becomes slow becomes slow for both; the table shows medians.
"""

import argparse
import os
import re
import statistics
import subprocess
import tempfile
from pathlib import Path

from confluent_kafka import Consumer, Producer, TopicPartition

from harness import node as nodes

ROOT = Path(__file__).resolve().parents[2]
RECORD = os.urandom(512 << 10)
SUITES = {"aes-128-gcm": "TLS_AES_128_GCM_SHA256", "aes-256-gcm": "TLS_AES_256_GCM_SHA384"}


def processor_seconds(pid):
    fields = Path(f"/proc/{pid}/stat").read_text().rsplit(")", 1)[1].split()
    return (int(fields[11]) + int(fields[12])) / os.sysconf("SC_CLK_TCK")


def produce(settings, topic, count):
    producer = Producer(settings | {
        "acks": "1", "linger.ms": 0, "queue.buffering.max.kbytes": 64 << 10})
    errors = []
    for _ in range(count):
        while True:
            try:
                producer.produce(topic, RECORD, partition=0, on_delivery=lambda error, _: errors.append(error) if error else None)
                break
            except BufferError:
                producer.poll(0.1)
    assert producer.flush(120) == 0 and not errors, errors[:1]


def fetch(settings, topic, count):
    consumer = Consumer(settings | {"group.id": topic, "check.crcs": False, "fetch.message.max.bytes": 8 << 20})
    consumer.assign([TopicPartition(topic, 0, 0)])
    for _ in range(count):
        message = consumer.poll(60)
        assert message is not None and message.error() is None
    consumer.close()


def cipher_seconds(cipher):
    """Processor seconds in which openssl encrypts one GiB, in pieces as large as a record of TLS."""
    text = subprocess.run(
        ["openssl", "speed", "-evp", cipher, "-bytes", "16384", "-seconds", "2"],
        capture_output=True, text=True, check=True)
    kilobytes = float(re.findall(r"([\d.]+)k\s*$", text.stdout)[-1])
    return (1 << 30) / (kilobytes * 1000)


def measure(options, folder):
    costs = {}
    for cipher, suite in SUITES.items():
        plain, secure = nodes.free_ports(2)
        node = nodes.Node(settings={
            "listeners": f"PLAINTEXT://127.0.0.1:{plain},SSL://127.0.0.1:{secure}",
            "ssl.keystore.location": f"{folder}/server.pem", "ssl.cipher.suites": suite}).start(60)
        ways = {
            "plaintext": {"bootstrap.servers": f"127.0.0.1:{plain}"},
            cipher: {"bootstrap.servers": f"127.0.0.1:{secure}", "security.protocol": "SSL",
                     "ssl.ca.location": f"{folder}/ca.pem"}}
        try:
            for run in range(options.runs):
                for way, settings in ways.items():
                    topic = f"{way}-{run}"
                    for name, work in [("produce", produce), ("fetch", fetch)]:
                        before = processor_seconds(node.process.pid)
                        work(settings, topic, int(options.gib * (1 << 30) / len(RECORD)))
                        spent = (processor_seconds(node.process.pid) - before) / options.gib
                        costs.setdefault((way, name), []).append(spent)
        finally:
            node.close()
    return costs


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--node", type=Path, default=ROOT / ".build" / "release", help="folder of release executables")
    parser.add_argument("--gib", type=float, default=1, help="written and read in each run")
    parser.add_argument("--runs", type=int, default=3)
    options = parser.parse_args()
    nodes.BINARIES = options.node
    with tempfile.TemporaryDirectory() as folder:
        subprocess.run([ROOT / "Tests/Support/make-certificates", folder], check=True)
        costs = measure(options, folder)
    print("processor seconds per GiB    produce    fetch    openssl speed")
    for way in ["plaintext", *SUITES]:
        produced, fetched = (statistics.median(costs[way, name]) for name in ("produce", "fetch"))
        alone = f"{cipher_seconds(way):13.2f}" if way in SUITES else ""
        print(f"{way:28} {produced:7.2f}  {fetched:7.2f}    {alone}")


main()
