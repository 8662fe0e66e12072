"""The commands of ClientContract.java, with confluent-kafka."""
import sys

from confluent_kafka import Consumer, KafkaException, Producer, TopicPartition
from confluent_kafka.admin import AdminClient, ConfigResource, NewPartitions, NewTopic

from lines import print_record, read_records

address, command, *args = sys.argv[1:]
config = {"bootstrap.servers": address}


def delivered(error, message):
    print(error or message.offset())


def produce(*codecs):
    records = list(read_records())
    for codec in codecs:
        producer = Producer({**config, "compression.type": codec})
        for timestamp, key, value, headers in records:
            producer.produce(codec, value, key, timestamp=timestamp, headers=headers, on_delivery=delivered)
        producer.flush()


def consume(topic, group, count):
    consumer = Consumer({**config, "group.id": group, "auto.offset.reset": "earliest"})
    consumer.subscribe([topic])
    for _ in range(int(count)):
        message = consumer.poll()
        if message.error():
            raise KafkaException(message.error())
        print_record(message.timestamp()[1], message.key(), message.value(), message.headers())
    consumer.close()


def offsets(topic, timestamp):
    consumer = Consumer({**config, "group.id": "unused"})
    start, end = consumer.get_watermark_offsets(TopicPartition(topic, 0))
    [found] = consumer.offsets_for_times([TopicPartition(topic, 0, int(timestamp))])
    print(start, found.offset, end)
    consumer.close()


def admin(created, deleted):
    client = AdminClient(config)
    client.create_topics([NewTopic(created, 2, 1, config={"retention.ms": "3600000"})])[created].result()
    client.create_partitions([NewPartitions(created, 3)])[created].result()
    client.delete_topics([deleted])[deleted].result()
    resource = ConfigResource("topic", created)
    print(client.describe_configs([resource])[resource].result()["retention.ms"].value)


{"produce": produce, "consume": consume, "offsets": offsets, "admin": admin}[command](*args)
