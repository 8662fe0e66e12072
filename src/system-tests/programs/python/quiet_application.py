"""A healthy application with many quiet producers and a group of consumers.

Each producer sends a record every 45 seconds. Prints "ready" once all are connected, and runs until
the stop file exists. Then prints its errors and rebalances, if it had any.
Arguments: BOOTSTRAP TOPIC PRODUCERS STOP_FILE
"""

import os
import sys
import time

from confluent_kafka import Consumer, Producer

CONSUMERS = 2
PAUSE_S = 45

bootstrap, topic, producer_count, stop_file = sys.argv[1:]
problems: list[str] = []
unread: set[bytes] = set()
config = {"bootstrap.servers": bootstrap, "error_cb": lambda error: problems.append(str(error))}
producers = [Producer(config) for _ in range(int(producer_count))]
consumers = [Consumer({**config, "group.id": topic, "auto.offset.reset": "earliest"}) for _ in range(CONSUMERS)]
for consumer in consumers:
    consumer.subscribe([topic], on_revoke=lambda *_: problems.append("rebalance"))


def poll() -> None:
    for consumer in consumers:
        for record in consumer.consume(1_000, 0.05):
            if record.error():
                problems.append(str(record.error()))
            unread.discard(record.value())


def send_and_read() -> None:
    for producer in producers:
        value = os.urandom(16)
        unread.add(value)
        producer.produce(topic, value, on_delivery=lambda error, _: error and problems.append(str(error)))
    for producer in producers:
        producer.flush()
    while unread:
        poll()


while not all(consumer.assignment() for consumer in consumers):
    poll()
send_and_read()
problems = [problem for problem in problems if problem != "rebalance"]
print("ready", flush=True)
# The first pause is shorter, because a connection that is never reused counts as abandoned.
next_send = time.monotonic() + 15
while not os.path.exists(stop_file):
    poll()
    if time.monotonic() > next_send:
        send_and_read()
        next_send += PAUSE_S
send_and_read()
print(*problems, sep="\n", end="", flush=True)
os._exit(0)
