// What the two JavaScript programs share. RegistryClientsIT describes the arguments.
const fs = require('node:fs');
const path = require('node:path');
const { Kafka, logLevel } = require('kafkajs');

const [address, url, descriptors, command, ...topics] = process.argv.slice(2);
const kafka = new Kafka({ brokers: [address], logLevel: logLevel.NOTHING });
const typeOf = (topic) => topic.split('-').pop();

function schemas(type) {
  const extension = { AVRO: 'avsc', PROTOBUF: 'proto', JSON: 'json' }[type];
  const text = (name) => fs.readFileSync(path.join(__dirname, `${name}.${extension}`), 'utf8');
  const name = type === 'AVRO' ? 'shop.Customer' : `customer.${extension}`;
  return { customer: text('customer'), order: text('order'), reference: { name, subject: `customer-${type}`, version: 1 } };
}

async function write(serialize) {
  const order = JSON.parse(fs.readFileSync(0, 'utf8'));
  const producer = kafka.producer();
  await producer.connect();
  for (const topic of topics) {
    await producer.send({ topic, messages: [{ partition: 0, value: await serialize(topic, typeOf(topic), order) }] });
  }
  await producer.disconnect();
}

async function read(deserialize) {
  const consumer = kafka.consumer({ groupId: `node-${process.pid}`, maxWaitTimeInMs: 100 });
  await consumer.subscribe({ topics, fromBeginning: true });
  const values = new Map();
  await new Promise((resolve) => consumer.run({
    eachMessage: async ({ topic, message }) => {
      if (values.set(topic, message.value).size === topics.length) resolve();
    },
  }));
  await consumer.disconnect();
  for (const [topic, value] of values) {
    const { customer, items } = await deserialize(topic, typeOf(topic), value);
    console.log(topic, JSON.stringify({ customer: { name: customer.name }, items }));
  }
}

const run = (serialize, deserialize) => (command === 'write' ? write(serialize) : read(deserialize));

module.exports = { url, descriptors, schemas, run };
