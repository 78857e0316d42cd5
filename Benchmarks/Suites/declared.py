# SPDX-License-Identifier: Apache-2.0
"""The time from the fork of a standalone node until it is ready with a declaration.

    Benchmarks/run declared [--node DIR] [--repetitions N]

The declaration has two teams with an application each, ten topics with an Avro schema each, and a masked grant.
The exit status is 1 if a median is above 2 s.
"""

import argparse
import json
import statistics
import sys
import tempfile
import time
from collections import defaultdict
from contextlib import closing
from pathlib import Path

from harness import node as nodes

ROOT = Path(__file__).resolve().parents[2]
SECONDS_MAX = 2
TOPIC_COUNT = 10


def declaration() -> str:
    fields = [{"name": name, "type": "string"} for name in ("id", "email")]
    topics = [
        {"name": f"payments.events-{number}",
         "schemas": {"value": {"text": json.dumps({"type": "record", "name": f"Event{number}", "fields": fields})}}}
        for number in range(TOPIC_COUNT)]
    topics[0]["maskedFields"] = ["email"]
    return json.dumps({
        "tenants": ["payments", "shop"], "applications": ["payments.billing", "shop.reports"], "topics": topics,
        "access": [{"application": "shop.reports", "topic": topics[0]["name"], "masked": True, "purpose": "Reports"}]})


def seconds_to_start(node: nodes.Node) -> float:
    began = time.monotonic()
    node.start()
    seconds = time.monotonic() - began
    assert node.stop() == 0, node.last_errors()
    return seconds


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--node", type=Path, default=ROOT / ".build" / "release", help="folder of executables")
    parser.add_argument("--repetitions", type=int, default=7)
    options = parser.parse_args()
    nodes.BINARIES = options.node
    times = defaultdict(list)
    for _ in range(options.repetitions):
        with closing(nodes.Node()) as node:
            times["without a declaration"].append(seconds_to_start(node))
        with tempfile.TemporaryDirectory() as folder:
            Path(folder, "portal.yaml").write_text(declaration())
            with closing(nodes.Node(arguments=["--apply", f"{folder}/portal.yaml", "--keys", f"{folder}/keys"])) as node:
                times["ten topics, first start"].append(seconds_to_start(node))
                times["ten topics, second start"].append(seconds_to_start(node))
    for title, seconds in times.items():
        print(f"{title:26} median {statistics.median(seconds):.2f} s, from {min(seconds):.2f} to {max(seconds):.2f}")
    return int(max(map(statistics.median, times.values())) > SECONDS_MAX)


sys.exit(main())
