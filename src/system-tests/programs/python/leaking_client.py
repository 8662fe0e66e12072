"""An application with a common bug. It runs until it is stopped.

Arguments: connections|groups, the topic, and librdkafka's settings as NAME=VALUE.
"""

import sys
import time
import uuid
from concurrent.futures import ThreadPoolExecutor

from confluent_kafka import Consumer, KafkaException, Producer, TopicPartition

PRODUCERS = 700
PARTITIONS = 12
THREADS = 16


def leak_connections(topic: str, config: dict[str, str]) -> None:
    producers = []
    for _ in range(PRODUCERS):
        producers.append(Producer(config))
        producers[-1].produce(topic, b"click")
        producers[-1].flush(0.02)
    print("leaked", flush=True)
    while True:
        time.sleep(1)


def leak_groups(topic: str, config: dict[str, str]) -> None:
    offsets = [TopicPartition(topic, partition, 0) for partition in range(PARTITIONS)]
    while True:
        consumer = Consumer({**config, "group.id": f"webshop-{uuid.uuid4()}"})
        try:
            consumer.commit(offsets=offsets, asynchronous=False)
        except KafkaException:
            time.sleep(1)
        consumer.close()


def main() -> None:
    bug, topic, *settings = sys.argv[1:]
    config = {"log_level": "0", **dict(setting.split("=", 1) for setting in settings)}
    if bug == "connections":
        leak_connections(topic, config)
    else:
        with ThreadPoolExecutor(THREADS) as pool:
            list(pool.map(lambda _: leak_groups(topic, config), range(THREADS)))


main()
