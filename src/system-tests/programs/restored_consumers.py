"""Prints "NAME VALUE" for each record that three consumers of topic t receive, until it is killed.

Arguments: the broker's address, and the number of partitions.
"""

import sys

from confluent_kafka import Consumer, TopicPartition


def consumer(group, reset, commits):
    return Consumer({
        "bootstrap.servers": sys.argv[1],
        "group.id": group,
        "auto.offset.reset": reset,
        "enable.auto.commit": commits,
        "auto.commit.interval.ms": 50,
        "heartbeat.interval.ms": 500,
        "fetch.wait.max.ms": 20,
        "fetch.error.backoff.ms": 20,
        "reconnect.backoff.max.ms": 200,
    })


# The first two have the same host and client ID.
consumers = {
    "assigned": consumer("assigned", "latest", True),
    "twin": consumer("unused", "latest", False),
    "group": consumer("group", "latest", True),
}
for name in ("assigned", "twin"):
    consumers[name].assign([TopicPartition("t", partition, 0) for partition in range(int(sys.argv[2]))])
consumers["group"].subscribe(["t"])

while True:
    for name, client in consumers.items():
        record = client.poll(0.02)
        if record is not None and not record.error():
            print(name, record.value().decode())
