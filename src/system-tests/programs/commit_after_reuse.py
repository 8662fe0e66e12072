"""Reads 7 records of topic t and pauses. After a line of input, it and a new client commit 7.

Prints "paused", and then the result of each commit. Argument: the broker's address.
"""

import sys

from confluent_kafka import Consumer, KafkaException, TopicPartition


def consumer(group: str) -> Consumer:
    return Consumer({
        "bootstrap.servers": sys.argv[1],
        "group.id": group,
        "enable.auto.commit": False,
    })


def commit(client: Consumer) -> str:
    """Retries until the client has reconnected, and the broker has decided."""
    while True:
        try:
            client.commit(offsets=[TopicPartition("t", 0, 7)], asynchronous=False)
            return "accepted"
        except KafkaException as error:
            if error.args[0].name() == "UNKNOWN_MEMBER_ID":
                return "refused"


stale = consumer("stale")
stale.assign([TopicPartition("t", 0, 0)])
stale.consume(7)
commit(stale)
stale.pause([TopicPartition("t", 0)])
print("paused", flush=True)
input()
print(commit(consumer("tool")), commit(stale), flush=True)
