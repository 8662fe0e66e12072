"""Confluent's Python serializers. RegistryClientsIT describes the arguments."""

import json
import sys
from pathlib import Path

from confluent_kafka import OFFSET_BEGINNING, Consumer, Producer, TopicPartition
from confluent_kafka.schema_registry import Schema, SchemaReference, SchemaRegistryClient
from confluent_kafka.schema_registry.avro import AvroDeserializer, AvroSerializer
from confluent_kafka.schema_registry.json_schema import JSONDeserializer, JSONSerializer
from confluent_kafka.schema_registry.protobuf import ProtobufDeserializer, ProtobufSerializer
from confluent_kafka.serialization import MessageField, SerializationContext
from google.protobuf import descriptor_pb2, json_format, message_factory

address, url, descriptors, command, *topics = sys.argv[1:]
files = descriptor_pb2.FileDescriptorSet.FromString(Path(descriptors).read_bytes()).file
Order = message_factory.GetMessages(files)["shop.Order"]
registry = SchemaRegistryClient({"url": url})


def order_schema(kind: str, extension: str, reference: str) -> Schema:
    here = Path(__file__).parent
    subject = f"customer.{extension}"
    registry.register_schema(subject, Schema((here / subject).read_text(), kind))
    return Schema((here / f"order.{extension}").read_text(), kind, [SchemaReference(reference, subject, 1)])


def serialize(topic: str, order: dict) -> bytes:
    context = SerializationContext(topic, MessageField.VALUE)
    if topic.endswith("AVRO"):
        return AvroSerializer(registry, order_schema("AVRO", "avsc", "shop.Customer"))(order, context)
    if topic.endswith("JSON"):
        return JSONSerializer(order_schema("JSON", "json", "customer.json"), registry)(order, context)
    return ProtobufSerializer(Order, registry)(json_format.ParseDict(order, Order()), context)


def deserialize(topic: str, value: bytes) -> dict:
    context = SerializationContext(topic, MessageField.VALUE)
    if topic.endswith("AVRO"):
        return AvroDeserializer(registry)(value, context)
    if topic.endswith("JSON"):
        return JSONDeserializer(None, schema_registry_client=registry)(value, context)
    return json_format.MessageToDict(ProtobufDeserializer(Order, schema_registry_client=registry)(value, context))


def write() -> None:
    order = json.load(sys.stdin)
    producer = Producer({"bootstrap.servers": address})
    errors = []
    for topic in topics:
        producer.produce(topic, serialize(topic, order), partition=0, on_delivery=lambda error, _: errors.append(error))
    assert producer.flush(60) == 0 and not any(errors), errors


def read() -> None:
    consumer = Consumer({"bootstrap.servers": address, "group.id": "python"})
    consumer.assign([TopicPartition(topic, 0, OFFSET_BEGINNING) for topic in topics])
    for _ in topics:
        message = consumer.poll(60)
        order = deserialize(message.topic(), message.value())
        print(message.topic(), json.dumps(order, ensure_ascii=False, separators=(",", ":")))
    consumer.close()


{"write": write, "read": read}[command]()
