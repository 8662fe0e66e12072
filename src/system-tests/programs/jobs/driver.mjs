// Lets a test use the Node client. ClientProcess.java describes the arguments, the input and the output.
import { readFileSync } from "node:fs";
import { createInterface } from "node:readline";
import { setTimeout as sleep } from "node:timers/promises";
import { Queue, Reject } from "../../../clients/minikafka.mjs";

const { url, topic, group, concurrency, graceMs, jobMs = 0, lingers, ...login } = JSON.parse(process.argv[2]);
const print = (event, fields) => console.log(JSON.stringify({ event, ...fields }));
const position = (job) => job && `${job.partition}:${job.offset}`;
const read = (file) => file && readFileSync(file);
const decode = (data) => (data?.hex === undefined ? data : Buffer.from(data.hex, "hex"));
const encode = (data) => (data instanceof Buffer ? { hex: data.toString("hex") } : data);
const mapValues = (object, map) => Object.fromEntries(Object.entries(object).map(([k, v]) => [k, map(v)]));

const queue = new Queue(url, topic, {
  user: login.user,
  password: login.password,
  token: login.token && (async () => login.token),
  ca: read(login.ca),
  cert: read(login.cert),
  key: read(login.key),
  onError: (error, job) => print("error", { message: error.message, position: position(job) }),
});

function send({ id, value, repeat, key, headers = {}, at, atMs, cancel }) {
  const options = { key: decode(key), headers: mapValues(headers, decode), at: atMs ? new Date(atMs) : at };
  (cancel ? queue.cancel(cancel) : queue.send(repeat ? value.repeat(repeat) : decode(value), options)).then(
    (stored) => print("sent", { id, position: position(stored) }),
    (error) => print("failed", { id, message: error.message }),
  );
}

const gate = Promise.withResolvers();

async function handle(job) {
  const text = job.text();
  print("started", {
    position: position(job),
    attempt: job.attempt,
    timestamp: job.timestamp.getTime(),
    key: encode(job.key),
    headers: mapValues(job.headers, encode),
    text: text.slice(0, 100),
    hex: job.bytes().toString("hex", 0, 100),
    size: job.bytes().length,
    to: text.startsWith("{") ? job.json().to : null,
  });
  if (text.startsWith("hold")) {
    job.signal.onabort = () => print("lost", { position: position(job) });
    await gate.promise;
  }
  if (text.endsWith("fail") && job.attempt === 1) throw new Error("no route to Zoë");
  if (text === "reject") throw new Reject("no such user");
  if (jobMs) await sleep(jobMs);
  print("finished", { position: position(job) });
}

const input = createInterface({ input: process.stdin });
if (group) {
  const stop = new AbortController();
  input.on("line", (line) => (line === "stop" ? stop.abort() : gate.resolve()));
  await queue.work(group, handle, { concurrency, graceMs, signal: stop.signal });
  print("stopped");
  if (!lingers) process.stdin.destroy();
} else {
  input.on("line", (line) => JSON.parse(line).forEach(send));
}
