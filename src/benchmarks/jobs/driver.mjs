// Runs the steps of `src/benchmarks/run jobs` against the server at the given URL. JobDriver.java describes them.
import { randomBytes } from "node:crypto";
import { createInterface } from "node:readline";
import { setImmediate as nextTurn, setTimeout as sleep } from "node:timers/promises";
import { open } from "./queues.mjs";

const BULK_JOBS = 1000;
const INTERVAL_MS = 5;

let queue, text;

async function seconds(work) {
  const began = performance.now();
  await work();
  return [(performance.now() - began) / 1000];
}

// Starts a worker. `all` resolves once each of the jobs has run, and rejects if one runs twice.
async function startWorker(jobs, concurrency, run) {
  const seen = new Set();
  const all = Promise.withResolvers();
  const stop = await queue.work(concurrency, async (data) => {
    if (data.n === undefined) return;
    await run(data);
    if (seen.has(data.n)) all.reject(new Error(`job ${data.n} ran twice`));
    if (seen.add(data.n).size === jobs) all.resolve();
  });
  return { all: all.promise, stop };
}

const steps = {
  async open(name, bytes) {
    queue = await open(process.argv[2], name);
    text = randomBytes(bytes).toString("base64").slice(0, bytes - '{"n":10000,"text":""}'.length);
    return [];
  },

  send(jobs, inFlight) {
    let n = 0;
    const sender = async () => {
      while (n < jobs) await queue.send({ n: n++, text });
    };
    return seconds(() => Promise.all(Array.from({ length: inFlight }, sender)));
  },

  bulk(jobs) {
    return seconds(async () => {
      for (let first = 0; first < jobs; first += BULK_JOBS) {
        await queue.sendAll(Array.from({ length: Math.min(BULK_JOBS, jobs - first) }, (_, i) => ({ n: first + i, text })));
      }
    });
  },

  async drain(jobs, concurrency, maxHandlerMs) {
    const handler = ({ n }) => (n % (maxHandlerMs + 1) ? sleep(n % (maxHandlerMs + 1)) : undefined);
    let worker;
    const result = await seconds(async () => {
      worker = await startWorker(jobs, concurrency, handler);
      await worker.all;
    });
    await nextTurn();
    await worker.stop();
    return result;
  },

  // A job is timed from when it was due, so a stall counts against every job that it delays. Timers may be 1 ms late.
  async latency(jobs, concurrency) {
    const ms = [];
    const worker = await startWorker(jobs, concurrency, ({ due }) => ms.push(performance.now() - due));
    const sends = [];
    const began = performance.now();
    for (let n = 0; n < jobs; n++) {
      const due = began + n * INTERVAL_MS;
      const waitMs = due - performance.now();
      if (waitMs > 0) await sleep(waitMs);
      sends.push(queue.send({ n, due: Math.min(due + 1, performance.now()), text }));
    }
    await Promise.all([...sends, worker.all]);
    await nextTurn();
    await worker.stop();
    ms.sort((a, b) => a - b);
    return [ms[Math.floor(jobs * 0.5)], ms[Math.floor(jobs * 0.99)]];
  },

  async close() {
    await queue.close();
    return [];
  },
};

for await (const line of createInterface({ input: process.stdin })) {
  const [step, ...words] = line.split(" ");
  const result = await steps[step](...words.map((word) => (/^\d+$/.test(word) ? Number(word) : word)));
  console.log(result.join(" "));
}
