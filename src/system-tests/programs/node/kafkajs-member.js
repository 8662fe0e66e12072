// Prints "kafkajs VALUE" for each record of topic t that a group member receives, until it is killed.
const { Kafka, logLevel } = require('kafkajs');

async function main() {
  const kafka = new Kafka({ brokers: [process.argv[2]], logLevel: logLevel.NOTHING });
  const consumer = kafka.consumer({ groupId: 'kafkajs', maxWaitTimeInMs: 100 });
  await consumer.connect();
  await consumer.subscribe({ topic: 't' });
  await consumer.run({ eachMessage: async ({ message }) => console.log(`kafkajs ${message.value}`) });
}

main();
