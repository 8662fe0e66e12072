"""The librdkafka clients of OperatorWeekIT. ClientProcess.java describes the input and output."""

import itertools
import json
import os
import sys
import threading

from confluent_kafka import Consumer, Producer, TopicPartition

from invoices import Invoices

address, registry_urls, ca_file = sys.argv[1:]
refreshes: set[str] = set()


def report(*words: object) -> None:
    os.write(1, (" ".join(map(str, words)).replace("\n", " ") + "\n").encode())


def config(client: dict) -> dict:
    return {
        "bootstrap.servers": address,
        "client.id": client["name"],
        "security.protocol": "SASL_SSL",
        "ssl.ca.location": ca_file,
        "sasl.mechanism": "SCRAM-SHA-256",
        "sasl.username": client["user"],
        "sasl.password": client["password"],
    }


def invoices(client: dict) -> Invoices | None:
    if client["topics"] != ["invoices"]:
        return None
    return Invoices({
        "url": registry_urls,
        "ssl.ca.location": ca_file,
        "basic.auth.user.info": f"{client['user']}:{client['password']}",
    })


def refresh_if_requested(client: dict, handle: Producer | Consumer) -> None:
    if client["name"] in refreshes:
        refreshes.remove(client["name"])
        handle.list_topics(client["topics"][0])


def produce(client: dict, stop: threading.Event) -> None:
    (topic,) = client["topics"]
    producer = Producer(config(client))
    codec = invoices(client)

    def send(key: int, record: str) -> None:
        def delivered(error: object, _: object) -> None:
            report("error" if error else "acknowledged", client["name"], error or record)

        value = codec.encode(key, record) if codec else record
        producer.produce(topic, value, f"key-{key}", on_delivery=delivered)

    for number in itertools.count(client["firstRound"]):
        refresh_if_requested(client, producer)
        report("round", client["name"], number)
        try:
            for key in range(client["keys"]):
                send(key, f"{topic}/{number}/{key}")
        except Exception as error:
            report("error", client["name"], error)
        # The default producer is not idempotent, so a key stays in order only with one record in flight.
        while producer.flush(0.5) and not stop.is_set():
            pass
        if stop.wait(client["intervalMs"] / 1000):
            producer.purge()
            return


def consume(client: dict, stop: threading.Event) -> None:
    protocol = {"group.protocol": "consumer"} if client["role"] == "CONSUMER_PROTOCOL" else {}
    consumer = Consumer(config(client) | protocol | {"group.id": client["group"], "auto.offset.reset": "earliest"})
    codec = invoices(client)

    def retry(call):
        while True:
            try:
                return call()
            except Exception as error:
                report("error", client["name"], error)
                if stop.wait(1):
                    raise

    if client["role"] == "SELF_ASSIGNED":
        topics = retry(lambda: consumer.list_topics(timeout=10)).topics
        consumer.assign([TopicPartition(name, index) for name in client["topics"] for index in topics[name].partitions])
    else:
        consumer.subscribe(client["topics"])
    while not stop.is_set():
        refresh_if_requested(client, consumer)
        message = consumer.poll(0.5)
        if message is None:
            continue
        if message.error():
            report("error", client["name"], message.error())
        else:
            value = message.value()
            report("received", client["name"], retry(lambda: codec.decode(value)) if codec else value.decode())
    # Otherwise close() can commit past unread transactions, also on Kafka (librdkafka issue 3400).
    consumer.pause(consumer.assignment())
    consumer.close()


def run(client: dict, stop: threading.Event) -> None:
    try:
        (produce if client["role"] == "PRODUCER" else consume)(client, stop)
    finally:
        report("stopped", client["name"], "")


stops = {}
for line in sys.stdin:
    request = json.loads(line)
    if "stop" in request:
        stops.pop(request["stop"]).set()
    elif "refresh" in request:
        refreshes.add(request["refresh"])
    else:
        stops[request["name"]] = threading.Event()
        threading.Thread(target=run, args=(request, stops[request["name"]]), daemon=True).start()
os._exit(0)
