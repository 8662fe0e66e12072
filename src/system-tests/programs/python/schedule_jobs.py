"""Usage: schedule_jobs.py BROKERS USER PASSWORD. Sends each input line KEY DUE_MS [VALUE] to 'later'."""
import sys

from confluent_kafka import KafkaException, Producer


def report(error, _):
    if error:
        raise KafkaException(error)


brokers, user, password = sys.argv[1:]
producer = Producer({
    "bootstrap.servers": brokers,
    "enable.idempotence": True,
    "security.protocol": "SASL_PLAINTEXT",
    "sasl.mechanism": "SCRAM-SHA-256",
    "sasl.username": user,
    "sasl.password": password,
})
for line in sys.stdin:
    key, due_ms, *value = line.split()
    producer.produce("later", key=key, value=value[0] if value else None, timestamp=int(due_ms), on_delivery=report)
producer.flush()
