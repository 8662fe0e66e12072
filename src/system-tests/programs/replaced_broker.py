"""Commits transactions of rising numbers to partition 0 of topic rd, and prints "PARTITION VALUE"
for each record that a group with default settings receives. Exits at the first error or gap."""

import sys

from confluent_kafka import Consumer, Producer

config = {"bootstrap.servers": sys.argv[1], "reconnect.backoff.max.ms": 500}
consumer = Consumer({**config, "group.id": "rd"})
consumer.subscribe(["rd"])
producer = Producer({**config, "transactional.id": "rd"})
producer.init_transactions()

sent = 0
expected = None
while True:
    producer.begin_transaction()
    for _ in range(5):
        producer.produce("rd", str(sent), partition=0)
        sent += 1
        for record in consumer.consume(100, 0.02):
            assert not record.error(), record.error()
            number = int(record.value())
            if record.partition() == 0:
                assert expected in (None, number), f"expected {expected}, got {number}"
                expected = number + 1
            print(record.partition(), number)
    producer.commit_transaction()
