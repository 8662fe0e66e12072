"""The commands of ClientContract.java, with kafka-python. The first argument is an api_version or "auto"."""
import sys
from itertools import islice

from kafka import KafkaAdminClient, KafkaConsumer, KafkaProducer, TopicPartition
from kafka.admin import ConfigResource, NewPartitions, NewTopic

from lines import print_record, read_records

version, address, command, *args = sys.argv[1:]
# By default the client gives up if its first request takes more than 2 s.
config = {"bootstrap_servers": address, "api_version_auto_timeout_ms": 20_000}
if version != "auto":
    config["api_version"] = tuple(map(int, version.split(".")))


def produce(*codecs):
    records = list(read_records())
    for codec in codecs:
        producer = KafkaProducer(**config, compression_type=None if codec == "none" else codec)
        futures = [
            producer.send(codec, value, key, headers, timestamp_ms=timestamp)
            for timestamp, key, value, headers in records
        ]
        for future in futures:
            print(future.get().offset)
        producer.close()


def consume(topic, group, count):
    consumer = KafkaConsumer(topic, **config, group_id=group, auto_offset_reset="earliest")
    for record in islice(consumer, int(count)):
        print_record(record.timestamp, record.key, record.value, record.headers)
    consumer.close()


def offsets(topic, timestamp):
    consumer = KafkaConsumer(**config)
    partition = TopicPartition(topic, 0)
    print(
        consumer.beginning_offsets([partition])[partition],
        consumer.offsets_for_times({partition: int(timestamp)})[partition].offset,
        consumer.end_offsets([partition])[partition],
    )
    consumer.close()


def admin(created, deleted):
    client = KafkaAdminClient(**config)
    client.create_topics([NewTopic(created, 2, 1, topic_configs={"retention.ms": "3600000"})])
    client.create_partitions({created: NewPartitions(3)})
    client.delete_topics([deleted])
    [response] = client.describe_configs([ConfigResource("topic", created, {"retention.ms": None})])
    [(*_, [(_, value, *_)])] = response.resources
    print(value)
    client.close()


{"produce": produce, "consume": consume, "offsets": offsets, "admin": admin}[command](*args)
