# SPDX-License-Identifier: Apache-2.0
"""A librdkafka client for Benchmarks/run zones. It runs until it is killed, or until its first error.

    paced.py produce SETTINGS TOPIC RATE BYTES    sends RATE records a second on schedule, to the partitions in turn
    paced.py consume SETTINGS TOPIC               reads all partitions from their ends

SETTINGS are lines of NAME=VALUE. For each acknowledged or consumed record, the client prints the monotonic time at which
the record was due, and the seconds since then.
"""

import itertools
import os
import struct
import sys
import time

from confluent_kafka import OFFSET_END, Consumer, KafkaError, Message, Producer, TopicPartition

# A value begins with the time at which it was due.
DUE = struct.Struct(">d")


def report(error: KafkaError | None, message: Message) -> None:
    if error:
        sys.exit(str(error))
    (due,) = DUE.unpack_from(message.value() or b"")
    print(due, time.monotonic() - due, flush=True)


def produce(producer: Producer, topic: str, rate: int, byte_count: int) -> None:
    partition_count = len(producer.list_topics(topic).topics[topic].partitions)
    filler = os.urandom(byte_count - DUE.size)
    start = time.monotonic()
    for number in itertools.count():
        due = start + number / rate
        # The client waits in whole milliseconds.
        while (wait := due - time.monotonic()) > 0.001:
            producer.poll(wait)
        time.sleep(max(wait, 0))
        value = DUE.pack(due) + filler
        producer.produce(topic, value, partition=number % partition_count, on_delivery=report)


def consume(consumer: Consumer, topic: str) -> None:
    partitions = consumer.list_topics(topic).topics[topic].partitions
    consumer.assign([TopicPartition(topic, index, OFFSET_END) for index in partitions])
    while True:
        if (message := consumer.poll(1)) is not None:
            report(message.error(), message)


def main(role: str, lines: str, topic: str, *numbers: str) -> None:
    settings = dict(line.split("=", 1) for line in lines.splitlines())
    if role == "produce":
        produce(Producer(settings), topic, *map(int, numbers))
    else:
        consume(Consumer(settings), topic)


if __name__ == "__main__":
    main(*sys.argv[1:])
