"""Produces 1 MB/s, and prints the ms from each record's due time to its acknowledgement.

Arguments: BOOTSTRAP TOPIC SECONDS PARTITIONS IDEMPOTENCE
"""

import sys
import time
from functools import partial

from confluent_kafka import KafkaError, Message, Producer

RECORDS_PER_SECOND = 1_000
WARM_UP_S = 5

bootstrap, topic, seconds, partitions, idempotence = sys.argv[1:]
producer = Producer({"bootstrap.servers": bootstrap, "enable.idempotence": idempotence})
start = time.monotonic()


def report(due: float, error: KafkaError | None, _: Message) -> None:
    if error:
        sys.exit(f"a write failed: {error}")
    if due - start >= WARM_UP_S:
        print((time.monotonic() - due) * 1_000)


for i in range((WARM_UP_S + int(seconds)) * RECORDS_PER_SECOND):
    due = start + i / RECORDS_PER_SECOND
    time.sleep(max(0, due - time.monotonic()))
    producer.produce(topic, bytes(1_000), partition=i % int(partitions), on_delivery=partial(report, due))
    producer.poll(0)
if producer.flush(60):
    sys.exit("some records were not acknowledged")
