// Confluent's JavaScript serializers. KafkaJS carries the records, because it needs no native library.
const fs = require('node:fs');
const protobuf = require('@bufbuild/protobuf');
const { FileDescriptorSetSchema } = require('@bufbuild/protobuf/wkt');
const confluent = require('@confluentinc/schemaregistry');
const { url, descriptors, schemas, run } = require('./records');

const client = new confluent.SchemaRegistryClient({ baseURLs: [url] });
const { VALUE } = confluent.SerdeType;

function serializeProtobuf(topic, value) {
  const files = protobuf.fromBinary(FileDescriptorSetSchema, fs.readFileSync(descriptors));
  const order = protobuf.createFileRegistry(files).getMessage('shop.Order');
  const registry = protobuf.createMutableRegistry(order);
  return new confluent.ProtobufSerializer(client, VALUE, { autoRegisterSchemas: true, registry })
    .serialize(topic, protobuf.fromJson(order, value));
}

async function serialize(topic, schemaType, value) {
  if (schemaType === 'PROTOBUF') return serializeProtobuf(topic, value);
  const { customer, order, reference } = schemas(schemaType);
  await client.register(reference.subject, { schemaType, schema: customer });
  await client.register(`${topic}-value`, { schemaType, schema: order, references: [reference] });
  const Serializer = schemaType === 'AVRO' ? confluent.AvroSerializer : confluent.JsonSerializer;
  return new Serializer(client, VALUE, { useLatestVersion: true, validate: true }).serialize(topic, value);
}

function deserialize(topic, type, bytes) {
  const types = { AVRO: confluent.AvroDeserializer, PROTOBUF: confluent.ProtobufDeserializer, JSON: confluent.JsonDeserializer };
  return new types[type](client, VALUE, { validate: true }).deserialize(topic, bytes);
}

run(serialize, deserialize);
