"""A Protobuf message with an import, serialized under each of Confluent's subject name strategies."""

from confluent_kafka import schema_registry
from confluent_kafka.schema_registry.protobuf import ProtobufDeserializer, ProtobufSerializer
from confluent_kafka.serialization import MessageField, SerializationContext
from google.protobuf import descriptor_pb2, message_factory, text_format

FILES = [
    """name: "common/money.proto" package: "common" syntax: "proto3"
    message_type { name: "Money" field { name: "cents" number: 1 label: LABEL_OPTIONAL type: TYPE_INT64 } }""",
    """name: "invoice.proto" package: "billing" syntax: "proto3" dependency: "common/money.proto"
    message_type {
      name: "Invoice"
      field { name: "id" number: 1 label: LABEL_OPTIONAL type: TYPE_STRING }
      field { name: "total" number: 2 label: LABEL_OPTIONAL type: TYPE_MESSAGE type_name: ".common.Money" }
    }""",
]
STRATEGIES = [
    schema_registry.topic_subject_name_strategy,
    schema_registry.topic_record_subject_name_strategy,
    schema_registry.record_subject_name_strategy,
]
CONTEXT = SerializationContext("invoices", MessageField.VALUE)
Invoice = message_factory.GetMessages(
    [text_format.Parse(text, descriptor_pb2.FileDescriptorProto()) for text in FILES]
)["billing.Invoice"]


class Invoices:
    def __init__(self, registry_config: dict) -> None:
        registry = schema_registry.SchemaRegistryClient(registry_config)
        self.serializers = [ProtobufSerializer(Invoice, registry, {"subject.name.strategy": s}) for s in STRATEGIES]
        self.deserializer = ProtobufDeserializer(Invoice, schema_registry_client=registry)

    def encode(self, key: int, record: str) -> bytes:
        return self.serializers[key % len(STRATEGIES)](Invoice(id=record, total={"cents": key}), CONTEXT)

    def decode(self, value: bytes) -> str:
        return self.deserializer(value, CONTEXT).id
