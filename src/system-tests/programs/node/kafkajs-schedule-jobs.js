// Usage: kafkajs-schedule-jobs.js BROKERS USER PASSWORD. Sends each input line KEY DUE_MS [VALUE] to 'later'.
const { readFileSync } = require('fs');
const { Kafka, logLevel } = require('kafkajs');

async function main() {
  const [brokers, username, password] = process.argv.slice(2);
  const sasl = { mechanism: 'scram-sha-256', username, password };
  const producer = new Kafka({ brokers: brokers.split(','), sasl, logLevel: logLevel.ERROR }).producer();
  const messages = readFileSync(0, 'utf8').trim().split('\n').map((line) => {
    const [key, timestamp, value = null] = line.split(' ');
    return { key, timestamp, value };
  });
  await producer.connect();
  await producer.send({ topic: 'later', messages });
  await producer.disconnect();
}

main();
