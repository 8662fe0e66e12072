"""Uses Confluent's Python serializers with each name strategy. Arguments: URL DESCRIPTORS PASSWORD TOPIC...

The user TOPIC-writer serializes for each topic, and TOPIC-reader prints the customer's name that it decodes.
"""

import sys
from pathlib import Path

from confluent_kafka import schema_registry
from confluent_kafka.schema_registry.avro import AvroDeserializer, AvroSerializer
from confluent_kafka.schema_registry.protobuf import ProtobufDeserializer, ProtobufSerializer
from confluent_kafka.serialization import MessageField, SerializationContext
from google.protobuf import descriptor_pb2, message_factory

url, descriptors, password, *topics = sys.argv[1:]
files = descriptor_pb2.FileDescriptorSet.FromString(Path(descriptors).read_bytes()).file
Order = message_factory.GetMessages(files)["shop.Order"]
CUSTOMER = (Path(__file__).parent / "customer.avsc").read_text()


def client(user: str) -> schema_registry.SchemaRegistryClient:
    return schema_registry.SchemaRegistryClient({"url": url, "basic.auth.user.info": f"{user}:{password}"})


def round_trip(topic: str, strategy: str, settings: dict[str, bool]) -> None:
    naming = {"subject.name.strategy": getattr(schema_registry, f"{strategy}_subject_name_strategy")}
    writer, reader = client(f"{topic}-writer"), client(f"{topic}-reader")
    key, value = (SerializationContext(topic, field) for field in (MessageField.KEY, MessageField.VALUE))
    customer = AvroSerializer(writer, CUSTOMER, conf=naming | settings)({"name": "avro"}, key)
    order = ProtobufSerializer(Order, writer, naming | settings)(Order(customer={"name": "protobuf"}), value)
    print(
        AvroDeserializer(reader, conf=naming)(customer, key)["name"],
        ProtobufDeserializer(Order, naming, reader)(order, value).customer.name,
    )


for strategy in ("topic", "topic_record", "record"):
    for topic in topics:
        round_trip(topic, strategy, {})
        round_trip(topic, strategy, {"auto.register.schemas": False})
        round_trip(topic, strategy, {"auto.register.schemas": False, "use.latest.version": True})
