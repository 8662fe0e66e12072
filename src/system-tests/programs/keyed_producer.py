"""For each line of input, writes one record per word to topic t, with the word as its key."""

import sys

from confluent_kafka import Producer

producer = Producer({"bootstrap.servers": sys.argv[1]})
for line in sys.stdin:
    errors = []
    for key in line.split():
        producer.produce("t", "value", key, on_delivery=lambda error, _: errors.append(error))
    producer.flush()
    print(sum(error is not None for error in errors), "failed")
