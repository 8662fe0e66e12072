"""A default producer sends 30 records a second to topic "librdkafka", and a group reads them.

After 15 seconds, the producer also sends a burst. Prints the outcome as NAME=VALUE lines.
Arguments: BOOTSTRAP SECONDS BURST_MB
"""

import os
import statistics
import sys
import time

from confluent_kafka import Consumer, KafkaError, Message, Producer

TOPIC = "librdkafka"
RECORDS_PER_SECOND = 30

bootstrap, seconds, burst_mb = sys.argv[1:]
producer = Producer({"bootstrap.servers": bootstrap})
consumer = Consumer({"bootstrap.servers": bootstrap, "group.id": TOPIC, "auto.offset.reset": "earliest"})
consumer.subscribe([TOPIC])
sent = 0
waits_ms: list[int] = []
read: list[bytes] = []


def on_delivery(error: KafkaError | None, record: Message) -> None:
    if not error:
        waits_ms.append(round(record.latency() * 1_000))


def send(size: int, partition: int = -1) -> None:
    global sent
    producer.produce(TOPIC, bytes(size), str(sent), partition, on_delivery=on_delivery)
    sent += 1


def poll() -> None:
    producer.poll(0)
    read.extend(record.key() for record in consumer.consume(1_000, 0) if not record.error())


producer.list_topics(TOPIC)
producer.produce("warm-up")
producer.flush(60)
start = time.monotonic()
for i in range(int(seconds) * RECORDS_PER_SECOND):
    time.sleep(max(0, start + i / RECORDS_PER_SECOND - time.monotonic()))
    send(100)
    if i == 15 * RECORDS_PER_SECOND:
        for _ in range(100 * int(burst_mb)):
            # One partition fills segments, whose offloads then compete for the link.
            send(10_000, partition=0)
    poll()
while min(len(read), len(waits_ms)) < sent and time.monotonic() < start + int(seconds) + 40:
    time.sleep(0.05)
    poll()

print(f"unacknowledged={sent - len(waits_ms)}")
print(f"unread={sent - len(set(read))}")
print(f"duplicates={len(read) - len(set(read))}")
if waits_ms:
    print(f"median-ms={statistics.median_low(waits_ms)}")
    print(f"longest-ms={max(waits_ms)}")
    print(f"longest-after-5-s-ms={max(waits_ms[5 * RECORDS_PER_SECOND :], default=0)}")
sys.stdout.flush()
# Closing the clients would wait for a broker that has stalled.
os._exit(0)
