"""Reads topic t in the group rdkafka and prints each value. For each line of input, one idempotent
producer writes that line to t."""

import sys
import threading

from confluent_kafka import Consumer, Producer


def produce():
    producer = Producer({"bootstrap.servers": sys.argv[1], "enable.idempotence": True})
    for line in sys.stdin:
        producer.produce("t", line.strip(), partition=0)
        producer.flush()


threading.Thread(target=produce, daemon=True).start()
consumer = Consumer({
    "bootstrap.servers": sys.argv[1],
    "group.id": "rdkafka",
    "auto.offset.reset": "earliest",
    "auto.commit.interval.ms": 50,
    "heartbeat.interval.ms": 200,
    "fetch.wait.max.ms": 20,
})
consumer.subscribe(["t"])
while True:
    record = consumer.poll(0.1)
    if record is not None and not record.error():
        print(record.value().decode())
