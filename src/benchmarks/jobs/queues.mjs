// One queue of each system behind the same four operations, each used as its own manual shows.
import { readFileSync } from "node:fs";
import { createRequire } from "node:module";

// Unlike import, require searches NODE_PATH.
const require = createRequire(import.meta.url);

async function minikafka(url, name) {
  const { Queue } = await import("../../clients/minikafka.mjs");
  const { BENCH_USER: user, BENCH_PASSWORD: password, BENCH_CA_FILE: caFile } = process.env;
  const queue = new Queue(url, name, user ? { user, password, ca: readFileSync(caFile) } : {});
  return {
    send: (data) => queue.send(data),
    sendAll: (all) => Promise.all(all.map((data) => queue.send(data))),
    async work(concurrency, handle) {
      const stop = new AbortController();
      const stopped = queue.work(name, (job) => handle(job.json()), { concurrency, signal: stop.signal });
      return async () => {
        stop.abort();
        // A stopping worker lets its poll end. A job ends that at once.
        await Promise.all([stopped, queue.send({})]);
      };
    },
    close: async () => {},
  };
}

async function bullmq(url, name) {
  const { Queue, Worker } = require("bullmq");
  const { hostname: host, port } = new URL(url);
  const connection = { host, port: Number(port) };
  // Keeping finished jobs, which is the default, is slower.
  const queue = new Queue(name, { connection, defaultJobOptions: { removeOnComplete: true } });
  await queue.waitUntilReady();
  return {
    send: (data) => queue.add("job", data),
    sendAll: (all) => queue.addBulk(all.map((data) => ({ name: "job", data }))),
    async work(concurrency, handle) {
      const worker = new Worker(name, async (job) => handle(job.data), { connection, concurrency });
      await worker.waitUntilReady();
      return () => worker.close();
    },
    async close() {
      await queue.obliterate({ force: true });
      await queue.close();
    },
  };
}

async function rabbitmq(url, name) {
  const connection = await require("amqplib").connect(url, { noDelay: true });
  const channel = await connection.createConfirmChannel();
  // Only a quorum queue always fsyncs before it confirms.
  await channel.assertQueue(name, { durable: true, arguments: { "x-queue-type": "quorum" } });
  const publish = (data, done) => channel.sendToQueue(name, Buffer.from(JSON.stringify(data)), { persistent: true }, done);
  return {
    send: (data) => new Promise((resolve, reject) => publish(data, (error) => (error ? reject(error) : resolve()))),
    sendAll(all) {
      all.forEach((data) => publish(data));
      return channel.waitForConfirms();
    },
    async work(concurrency, handle) {
      const worker = await connection.createChannel();
      await worker.prefetch(concurrency);
      // AMQP does not confirm an acknowledgement, so this worker waits for less than the others.
      await worker.consume(name, async (message) => {
        await handle(JSON.parse(message.content));
        worker.ack(message);
      });
      return () => worker.close();
    },
    async close() {
      await channel.deleteQueue(name);
      await connection.close();
    },
  };
}

export const open = (url, name) => ({ http: minikafka, https: minikafka, redis: bullmq, amqp: rabbitmq })[url.split(":")[0]](url, name);
