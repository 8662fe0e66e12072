// Produces and consumes with KafkaJS's defaults, and prints the ms from each record's due time
// to its handler. The group has the topic's name.
// Arguments: BOOTSTRAP TOPIC SECONDS PARTITIONS
const { setTimeout: sleep } = require('node:timers/promises');
const { Kafka, logLevel } = require('kafkajs');

const RECORDS_PER_SECOND = 100;
const WARM_UP_S = 8;

async function main([bootstrap, topic, seconds, partitions]) {
  const kafka = new Kafka({ brokers: [bootstrap], logLevel: logLevel.NOTHING });
  const producer = kafka.producer();
  const consumer = kafka.consumer({ groupId: topic });
  await Promise.all([producer.connect(), consumer.connect()]);
  await consumer.subscribe({ topic, fromBeginning: true });

  const latencies = [];
  await consumer.run({
    eachMessage: async ({ message }) => {
      const { index, due } = JSON.parse(message.value);
      if (index >= WARM_UP_S * RECORDS_PER_SECOND) latencies.push(performance.now() - due);
    },
  });

  const start = performance.now();
  const sends = [];
  for (let index = 0; index < (WARM_UP_S + Number(seconds)) * RECORDS_PER_SECOND; index++) {
    const due = start + (index * 1000) / RECORDS_PER_SECOND;
    await sleep(Math.max(0, due - performance.now()));
    const message = { partition: index % partitions, value: JSON.stringify({ index, due }) };
    sends.push(producer.send({ topic, messages: [message] }));
  }
  await Promise.all(sends);
  while (latencies.length < seconds * RECORDS_PER_SECOND) await sleep(100);
  // A disconnect would wait for the last fetch, and that time would lower the rate of PUTs.
  process.stdout.write(latencies.join('\n'), () => process.exit(0));
}

main(process.argv.slice(2));
