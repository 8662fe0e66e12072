// KafkaJS's registry client.
const { SchemaRegistry } = require('@kafkajs/confluent-schema-registry');
const { url, schemas, run } = require('./records');

// Each call has a client of its own, so that it gets the schema from the broker and not from a cache.
const registry = () => new SchemaRegistry({ host: url });

async function serialize(topic, type, value) {
  const { customer, order, reference } = schemas(type);
  await registry().register({ type, schema: customer }, { subject: reference.subject });
  const { id } = await registry().register({ type, schema: order, references: [reference] }, { subject: `${topic}-value` });
  return registry().encode(id, value);
}

run(serialize, (topic, type, bytes) => registry().decode(bytes));
