// A client for minikafka's job queues. It needs Node.js 26 and nothing else: install it, or copy this file.
//
//   const queue = new Queue("http://localhost:8080", "mails");
//   await queue.send({ to: "ada" }, { id: "receipt-17" });
//   await queue.work(async (job) => sendMail(job.json()), { concurrency: 64 });
//
// The manual is docs/develop/http.md, and the protocol is docs/reference/jobs-openapi.yaml.

import { AsyncLocalStorage } from "node:async_hooks";
import { randomUUID } from "node:crypto";
import http from "node:http";
import https from "node:https";
import { setTimeout as sleep } from "node:timers/promises";
import { inspect, types } from "node:util";
import { getHeapStatistics } from "node:v8";

// The broker's limits for one request.
const MAX_JOBS = 500;
const MAX_BYTES = 1024 * 1024;
const MAX_ID_BYTES = 256;
const MAX_ERROR_CHARS = 1024;
const MAX_SNOOZE_MS = 24 * 3_600_000;

/** Where the broker stores the ID of a job that is not delayed. */
const ID_HEADER = "minikafka.id";

/** A URL that has never responded is probably wrong, so it gets little time. */
const FIRST_CONTACT_MS = 5_000;
/** A send outlasts a restart or a failover. A worker retries without a limit. */
const SEND_RETRY_MS = 120_000;
/** Half of the default lock, so that a renewal has time to try another broker. */
const SILENCE_MS = 15_000;
/** A worker that stops lets its poll end, because the jobs of a lost response use an attempt. */
const POLL = "2s";
/** A longer Retry-After would delay a worker's stop. */
const MAX_PAUSE_MS = 2_000;
/** A longer delay would overflow a timer, which then fires at once. */
const MAX_TIMER_MS = 2 ** 31 - 1;

/** @typedef {number | string} Duration Milliseconds, or text such as "30s" and "1h30m". */

/** @typedef {string | Uint8Array | null} HeaderValue */

/**
 * @typedef {object} Position Where a job is stored.
 * @property {number} partition
 * @property {number} offset
 * @property {string} [topic] The queue's schedule, if the job waits there.
 * @property {string} [id] The job's ID. That of a delayed job can `cancel` it.
 * @property {boolean} [duplicate] True if an earlier send, or an earlier try of this one, has stored this ID.
 */

/**
 * @typedef {object} Counts A group's unfinished jobs in one topic.
 * @property {number} waiting
 * @property {number} running
 * @property {number} retrying
 * @property {number} failed
 * @property {number} delayed The delayed and recurring jobs. Of many thousands, it can be a lower bound.
 * @property {{code: string, reason: string, fix: string}} [stopped] Present while a limit keeps new jobs waiting.
 */

/**
 * @typedef {object} QueueOptions
 * @property {string} [user] Logs in with `password`. The URL can hold both instead.
 * @property {string} [password]
 * @property {string | (() => string | Promise<string>)} [token] A bearer token, or a function that returns the current one.
 * @property {string | Buffer} [ca] The certificates to trust, as PEM text.
 * @property {string | Buffer} [cert] A client certificate, as PEM text.
 * @property {string | Buffer} [key] The private key of `cert`, as PEM text.
 * @property {(error: unknown, job?: Job) => unknown} [onError] Learns of failed jobs, lost locks and retries. The default prints them.
 */

/**
 * @typedef {object} JobOptions
 * @property {string} [id] Stores the job once within up to an hour. With `at`, it replaces the delayed job with this ID instead.
 * @property {string | Uint8Array} [key] Jobs with the same key or ID are stored in the order of their calls.
 * @property {Record<string, HeaderValue> | Iterable<readonly [string, HeaderValue]>} [headers] An object, a Map or a Headers.
 * @property {Date | string} [at] The due time: a date, or a delay such as "+1d". Without a key or ID, the job gets a random ID.
 */

/**
 * @typedef {object} WaitOptions
 * @property {Duration} [timeout] Ends the wait and the retries. A request in flight can still store the job.
 * @property {AbortSignal} [signal] Does the same when it aborts.
 */

/** @typedef {JobOptions & WaitOptions} SendOptions */

/**
 * @typedef {object} Recurrence
 * @property {string} cron Five fields, such as "0 6 * * mon-fri", or a name such as "@daily".
 * @property {string} [zone] A time zone, such as "Europe/Berlin". The default is UTC.
 */

/** @typedef {Recurrence & Pick<JobOptions, "headers"> & WaitOptions} RepeatOptions */

/**
 * @typedef {object} WorkOptions
 * @property {number} [concurrency] How many jobs run at once. The default is 1.
 * @property {Duration} [timeout] When a job's signal aborts, and its attempt fails. The default is "30m", and Infinity turns it off.
 * @property {AbortSignal} [signal] Stops the worker, as SIGTERM and SIGINT do.
 * @property {number} [graceMs] How long running jobs can take after a stop. The default of 8 s fits into `docker stop`.
 */

const OPTIONS = {
  Queue: ["user", "password", "token", "ca", "cert", "key", "onError"],
  send: ["id", "key", "headers", "at", "timeout", "signal"],
  repeat: ["cron", "zone", "headers", "timeout", "signal"],
  cancel: ["timeout", "signal"],
  work: ["concurrency", "timeout", "signal", "graceMs"],
  "Job.of": ["id", "key", "headers", "attempt"],
};

/** Our names for the options of other queues. */
const OUR_NAMES = new Map([
  ["delay", "'at'"],
  ["runAt", "'at'"],
  ["jobId", "'id'"],
  ["cron", "the method 'repeat'"],
  ["repeat", "the method 'repeat'"],
  ["pattern", "'cron'"],
  ["tz", "'zone'"],
  ["attempts", "the group's config share.delivery.count.limit"],
  ["backoff", "the group's config share.retry.backoff.ms"],
]);

/**
 * A topic of jobs. It needs no closing, because idle connections do not keep the process alive.
 *
 * @template [T=any] The type of the jobs' values.
 */
export class Queue {
  #connection;
  #topic;
  #sender;

  /**
   * @param {string | string[]} url The broker's HTTP port, or those of a cluster's brokers.
   * @param {string} topic
   * @param {QueueOptions} [options]
   */
  constructor(url, topic, options = {}) {
    checkOptions("Queue", options);
    this.#connection = new Connection([url].flat(), options);
    this.#topic = topic;
    this.#sender = new Sender(this.#connection, `/v1/topics/${pathSegment("topic", topic)}/batch`);
  }

  /**
   * Stores a job, and resolves when it is fsynced. Concurrent calls share requests.
   * A retry after a lost response can store a job twice, unless it has an `id`.
   *
   * @param {T} value A string is sent as text, bytes as they are, and anything else as JSON.
   * @param {SendOptions} [options]
   * @returns {Promise<Position>}
   */
  send(value, options = {}) {
    return this.#sender.add(options, () => {
      checkOptions("send", options);
      const { key, headers, at } = options;
      // The random ID lets a retry replace the job that a lost response has stored.
      const id = options.id ?? (at != null && key == null ? randomUUID() : undefined);
      return encodeJob(serialize(value), { id, key, headers, at });
    });
  }

  /**
   * Registers a recurring job, or replaces the one with this ID. That neither loses nor adds a run, so
   * every process can do it at each start.
   *
   * @param {string} id
   * @param {T} value
   * @param {RepeatOptions} options
   * @returns {Promise<Position>}
   */
  repeat(id, value, options) {
    return this.#sender.add(options, () => {
      checkOptions("repeat", options);
      const { cron, zone, headers } = options;
      if (id == null || cron == null) fail("repeat needs an ID and the option 'cron'");
      return encodeJob(serialize(value), { id, headers, cron, zone });
    });
  }

  /**
   * Cancels the delayed or recurring job with this ID or key, if there is one. A job that is due can still run.
   *
   * @param {string | Uint8Array} id
   * @param {WaitOptions} [options]
   * @returns {Promise<Position>}
   */
  cancel(id, options = {}) {
    return this.#sender.add(options, () => {
      checkOptions("cancel", options);
      if (typeof id !== "string" && !(id instanceof Uint8Array)) fail(`cancel needs the job's ID, not ${inspect(id)}`);
      // A delayed job's ID is its key. With `at`, an ordinary topic refuses the request instead of storing an empty job.
      return encodeJob(null, { key: id, at: "now" });
    });
  }

  /**
   * Counts a group's jobs in this topic. It retries for 5 s.
   *
   * @param {string} [group] The default is the topic's name.
   * @returns {Promise<Counts>}
   */
  async counts(group = this.#topic) {
    const path = `/v1/groups/${pathSegment("group", group)}`;
    const retries = new Retries(this.#connection, FIRST_CONTACT_MS);
    let reply;
    while ((reply = await this.#connection.request(path)).status !== 200) await retries.wait(reply);
    if (!Object.hasOwn(reply.body.topics, this.#topic)) {
      throw new QueueError(`Group '${group}' has not worked on topic '${this.#topic}'`);
    }
    const { waiting, running, retrying, failed, delayed = 0, stopped } = reply.body.topics[this.#topic];
    return { waiting, running, retrying, failed, delayed, ...(stopped && { stopped }) };
  }

  /**
   * Runs jobs until SIGTERM, SIGINT or `signal`, in the group that has the topic's name. A job is done when
   * its handler returns, and the promises that it returned have resolved. If the handler throws, the job is
   * retried later, unless the error is a {@link Reject} or a {@link Snooze}.
   * Locks are renewed on the event loop, so a handler must leave long computations to another thread.
   *
   * @overload
   * @param {(job: Job<T>) => unknown} handler
   * @param {WorkOptions} [options]
   * @returns {Promise<void>} Rejects if the broker refuses the worker, as for a wrong password or topic.
   */
  /**
   * Runs the jobs in another group. Each group gets every job, and its workers share them.
   *
   * @overload
   * @param {string} group
   * @param {(job: Job<T>) => unknown} handler
   * @param {WorkOptions} [options]
   * @returns {Promise<void>}
   */
  /** @param {any[]} args */
  async work(...args) {
    const [group, handler, options = {}] = typeof args[0] === "function" ? [this.#topic, ...args] : args;
    checkOptions("work", options);
    const path = `/v1/groups/${pathSegment("group", group)}/topics/${pathSegment("topic", this.#topic)}/work`;
    const worker = new Worker(this.#connection, path, handler, options);
    if (options.signal?.aborted) return;

    const stop = () => worker.stop();
    options.signal?.addEventListener("abort", stop);
    Shutdown.add(worker);
    try {
      await worker.run();
    } finally {
      Shutdown.remove(worker);
      options.signal?.removeEventListener("abort", stop);
    }
  }
}

/**
 * @typedef {{key?: string | null, keyBase64?: string, value?: string | null, valueBase64?: string}} WirePair
 * @typedef {WirePair & Position & {receipt: string, attempt: number, timestamp: number, headers?: WirePair[]}} WireJob
 */

/** @type {(job: Job, reason: Error) => void} */
let abortJob;

/**
 * One attempt at a job. A key or header is a Buffer only if it is not UTF-8.
 *
 * @template [T=any] The type of its value.
 */
export class Job {
  #wire;
  /** @type {AbortController | undefined} */
  #controller;

  static {
    abortJob = (job, reason) => (job.#controller ??= new AbortController()).abort(reason);
  }

  /**
   * Builds a job for a handler's unit test.
   *
   * @template T
   * @param {T} value
   * @param {Pick<JobOptions, "id" | "key" | "headers"> & {attempt?: number}} [options]
   * @returns {Job<T>}
   */
  static of(value, options = {}) {
    checkOptions("Job.of", options);
    const content = JSON.parse(encodeJob(serialize(value), options).json);
    if (options.id != null) (content.headers ??= []).push({ key: ID_HEADER, value: options.id });
    return new Job({ ...content, partition: 0, offset: 0, attempt: options.attempt ?? 1, timestamp: Date.now() });
  }

  /** @param {WireJob} wire */
  constructor(wire) {
    this.#wire = wire;
    this.key = decodeField(wire.key, wire.keyBase64);
    this.partition = wire.partition;
    this.offset = wire.offset;
    /** 1 for the first attempt. */
    this.attempt = wire.attempt;
  }

  /** The ID that the job was sent with, or null. That of a delayed or recurring job is its `key` instead. */
  get id() {
    return this.#wire.headers?.findLast(({ key }) => key === ID_HEADER)?.value ?? null;
  }

  /** When the job was sent or became due. */
  get timestamp() {
    return new Date(this.#wire.timestamp);
  }

  /** @returns {Record<string, string | Buffer | null>} */
  get headers() {
    return Object.fromEntries((this.#wire.headers ?? []).map((h) => [h.key ?? h.keyBase64, decodeField(h.value, h.valueBase64)]));
  }

  /**
   * Aborts when the handler should stop: the job has timed out, or this worker no longer holds it.
   *
   * @returns {AbortSignal}
   */
  get signal() {
    return (this.#controller ??= new AbortController()).signal;
  }

  /** The exact value. A null value is empty. */
  bytes() {
    const { value, valueBase64 } = this.#wire;
    return valueBase64 ? Buffer.from(valueBase64, "base64") : Buffer.from(value ?? "");
  }

  text() {
    return this.#wire.value ?? this.bytes().toString();
  }

  /** @returns {T} */
  json() {
    return JSON.parse(this.text());
  }
}

/** A handler throws this to fail its job without another attempt. */
export class Reject extends Error {
  name = "Reject";
}

/** A handler throws this to run its job again later. That uses no attempt. */
export class Snooze extends Error {
  name = "Snooze";

  /** @param {Duration} delay At most 24 hours. */
  constructor(delay) {
    super(`Run again after ${inspect(delay)}`);
    /** @readonly */
    this.delayMs = Math.ceil(milliseconds("A snooze", delay));
    if (this.delayMs > MAX_SNOOZE_MS) fail("A snooze can last at most 24 hours");
  }
}

/** Unlike `instanceof`, this also recognizes the errors of a program's other copy of this file. */
const VERDICT = Symbol.for("minikafka.verdict");
Object.defineProperty(Reject.prototype, VERDICT, { value: "reject" });
Object.defineProperty(Snooze.prototype, VERDICT, { value: "snooze" });

/** A refusal by the broker, or a failure to reach it. */
export class QueueError extends Error {
  name = "QueueError";

  /**
   * @param {string} message
   * @param {{status?: number, cause?: unknown}} [options]
   */
  constructor(message, options = {}) {
    super(message, options);
    /** The HTTP status, if there was a response. */
    this.status = options.status;
  }
}

// Sending

/**
 * @typedef {object} EncodedJob
 * @property {string} json
 * @property {number} bytes
 * @property {"immediate" | "delayed" | "recurring"} kind The broker stores each kind in another way, so a batch has only one.
 * @property {string[]} names Its ID and its key. A schedule treats them alike.
 * @property {string} [id]
 */

/** A job, and the caller that waits until it is stored. */
class Send {
  /** A job whose caller has stopped waiting is not retried. */
  isSettled = false;
  #resolve;
  #reject;
  /** @type {(() => void) | undefined} */
  #onSettled;

  /**
   * @param {EncodedJob} job
   * @param {(position: Position) => void} resolve
   * @param {(error: unknown) => void} reject
   */
  constructor({ json, bytes, kind, names, id }, resolve, reject) {
    this.json = json;
    this.bytes = bytes;
    this.kind = kind;
    this.names = names;
    this.id = id;
    this.#resolve = resolve;
    this.#reject = reject;
  }

  /** @param {WaitOptions} options */
  limitWait({ signal, timeout }) {
    const timeoutMs = Math.min(timeoutMilliseconds(timeout ?? Infinity), MAX_TIMER_MS);
    signal?.throwIfAborted();
    const onAbort = () => this.reject(signal?.reason);
    signal?.addEventListener("abort", onAbort);
    const timer = setTimeout(() => this.reject(new QueueError("The send has timed out; the job may still be stored")), timeoutMs);
    this.#onSettled = () => {
      clearTimeout(timer);
      signal?.removeEventListener("abort", onAbort);
    };
  }

  /** @param {Position} position */
  resolve(position) {
    this.#settle();
    this.#resolve(this.id ? { ...position, id: this.id } : position);
  }

  /** @param {unknown} error */
  reject(error) {
    this.#settle();
    this.#reject(error);
  }

  #settle() {
    this.isSettled = true;
    this.#onSettled?.();
  }
}

/**
 * Sends jobs in batches: those that arrive while requests are in flight share the next one. Two
 * requests can be in flight, so that this process encodes while the broker writes. They never have
 * a key or ID in common, so a retry cannot overtake a later job or its own cancellation.
 */
class Sender {
  /** What a waiting job costs beside its text. */
  static #OVERHEAD_BYTES = 500;
  static #MAX_HELD_BYTES = getHeapStatistics().heap_size_limit / 8;
  /** How long batches stay small after one was too large for the link or a proxy. */
  static #SMALL_BATCHES_MS = 600_000;

  /** @type {Set<Sender>} Those that hold jobs. An exit cannot wait for them, so it reports them. */
  static #busy = new Set();
  static #isExiting = false;

  static {
    process.once("exit", () => {
      Sender.#isExiting = true;
      for (const sender of Sender.#busy) sender.#reportExit();
    });
  }

  #connection;
  #path;
  /** @type {Send[]} */
  #waiting = [];
  /** @type {Set<string>} */
  #namesInFlight = new Set();
  /** @type {Set<Send[]>} */
  #batchesInFlight = new Set();
  #heldBytes = 0;
  #batchLimit = { bytes: MAX_BYTES, until: 0 };
  #flushSoon = coalesce(() => this.#flush());

  /**
   * @param {Connection} connection
   * @param {string} path
   */
  constructor(connection, path) {
    this.#connection = connection;
    this.#path = path;
  }

  /**
   * @param {WaitOptions} wait
   * @param {() => EncodedJob} encode Its exception rejects the result.
   * @returns {Promise<Position>}
   */
  add(wait, encode) {
    return new Promise((resolve, reject) => {
      if (this.#heldBytes > Sender.#MAX_HELD_BYTES) {
        throw new QueueError("Unsent jobs fill an eighth of the heap; await earlier sends first");
      }
      const job = new Send(encode(), resolve, reject);
      if (wait.signal != null || wait.timeout != null) job.limitWait(wait);
      if (this.#heldBytes === 0) Sender.#busy.add(this);
      this.#heldBytes += job.bytes + Sender.#OVERHEAD_BYTES;
      this.#waiting.push(job);
      this.#flushSoon();
      if (Sender.#isExiting) this.#reportExit();
    });
  }

  #reportExit() {
    if ([this.#waiting, ...this.#batchesInFlight].flat().every((job) => job.isSettled)) return;
    this.#connection.report(new QueueError("The process exits, so some jobs may not be stored; await each send"));
  }

  #flush() {
    while (this.#batchesInFlight.size < 2) {
      const batch = this.#nextBatch();
      if (batch.length === 0) return;
      void this.#send(batch);
    }
  }

  /** Takes jobs of the first one's kind. They overtake other kinds, unless they have a name in common. */
  #nextBatch() {
    const fitting = this.#countFitting(this.#waiting);
    const batch = [];
    const overtaken = [];
    const overtakenNames = new Set();
    for (const job of this.#waiting.slice(0, fitting)) {
      if (job.names.some((name) => this.#namesInFlight.has(name))) break;
      if (job.kind === this.#waiting[0].kind && !job.names.some((name) => overtakenNames.has(name))) {
        batch.push(job);
      } else {
        overtaken.push(job);
        for (const name of job.names) overtakenNames.add(name);
      }
    }
    this.#waiting.splice(0, batch.length + overtaken.length, ...overtaken);
    return batch;
  }

  /**
   * Returns how many of the first jobs fit into one request.
   *
   * @param {Send[]} jobs
   */
  #countFitting(jobs) {
    const maxBytes = performance.now() < this.#batchLimit.until ? this.#batchLimit.bytes : MAX_BYTES;
    let count = 0;
    let bytes = 0;
    for (const job of jobs) {
      bytes += job.bytes + 1;
      if (count === MAX_JOBS || (count > 0 && bytes > maxBytes)) break;
      count++;
    }
    return count;
  }

  /** @param {Send[]} batch */
  async #send(batch) {
    this.#batchesInFlight.add(batch);
    for (const { names } of batch) for (const name of names) this.#namesInFlight.add(name);
    try {
      await this.#store(batch);
    } catch (error) {
      // The waiting jobs of this kind would fail in the same way, each batch after its own retries.
      const { alike = [], others = [] } = Object.groupBy(this.#waiting, ({ kind }) => (kind === batch[0].kind ? "alike" : "others"));
      this.#waiting = others;
      for (const job of batch.concat(alike)) job.reject(error);
      this.#forget(alike);
    }
    this.#forget(batch);
    for (const { names } of batch) for (const name of names) this.#namesInFlight.delete(name);
    this.#batchesInFlight.delete(batch);
    this.#flushSoon();
  }

  /** @param {Send[]} jobs */
  #forget(jobs) {
    for (const { bytes } of jobs) this.#heldBytes -= bytes + Sender.#OVERHEAD_BYTES;
    if (this.#heldBytes === 0) Sender.#busy.delete(this);
  }

  /**
   * Settles each job's promise, or throws an error that is not the fault of any one job.
   *
   * @param {Send[]} jobs
   */
  async #store(jobs) {
    const retries = new Retries(this.#connection, SEND_RETRY_MS);
    while ((jobs = jobs.filter((job) => !job.isSettled)).length > 0) {
      const fitting = this.#countFitting(jobs);
      if (fitting < jobs.length) {
        await this.#store(jobs.splice(0, fitting));
        continue;
      }
      const body = `{"jobs":[${jobs.map((job) => job.json).join()}]}`;
      const reply = await this.#connection.request(this.#path, body);
      // A 503 can have stored the jobs of some partitions.
      jobs = jobs.filter((job, i) => {
        const result = reply.body?.jobs?.[i];
        if (result?.offset === undefined) return true;
        job.resolve(result);
        return false;
      });
      if (jobs.length === 0) return;
      if (jobs.length > 1 && isTooLarge(reply)) {
        this.#halveBatches(jobs);
      } else if (reply.status !== 413 && !(reply.isOwn && [400, 409].includes(reply.status))) {
        await retries.wait(reply);
      } else if (jobs.length === 1) {
        return jobs[0].reject(errorOf(reply));
      } else {
        // Nothing was stored. Halving finds the bad jobs.
        await this.#store(jobs.splice(0, jobs.length >> 1));
      }
    }
  }

  /** @param {Send[]} refused */
  #halveBatches(refused) {
    const bytes = refused.reduce((sum, job) => sum + job.bytes + 1, 0);
    this.#batchLimit = { bytes: bytes / 2, until: performance.now() + Sender.#SMALL_BATCHES_MS };
  }
}

/** @param {unknown} value */
function serialize(value) {
  if (typeof value === "string") return value;
  if (ArrayBuffer.isView(value)) return new Uint8Array(value.buffer, value.byteOffset, value.byteLength);
  if (value instanceof ArrayBuffer) return new Uint8Array(value);
  const json = (value !== null && JSON.stringify(value)) || fail(`A job needs a value, not ${inspect(value)}`);
  checkJson(value);
  return json;
}

/**
 * Refuses what JSON.stringify turns into `{}` or `null`. A replacer would slow every send.
 *
 * @param {any} original It has no cycles.
 */
function checkJson(original) {
  const value = typeof original?.toJSON === "function" ? original.toJSON() : original;
  if (typeof value === "number" ? !Number.isFinite(value) : value === null && original instanceof Date) {
    fail(`JSON cannot hold ${original}`);
  }
  if (typeof value !== "object" || value === null) return;
  if (Array.isArray(value)) return value.forEach(checkJson);
  if (typeof value.then === "function") fail("JSON cannot hold a promise; is an await missing?");
  const members = Object.values(value);
  const hidesContent = members.length === 0 ? kindOf(value) !== "Object" : value instanceof Map || value instanceof Set;
  if (hidesContent && !types.isBoxedPrimitive(value)) fail(`JSON cannot hold this ${kindOf(value)}; convert it first`);
  members.forEach(checkJson);
}

/**
 * @param {string | Uint8Array | null} value
 * @param {JobOptions & Partial<Recurrence>} options
 * @returns {EncodedJob}
 */
function encodeJob(value, { id, key, headers, at, cron, zone }) {
  const names = [];
  let json = `{${encodeField("value", value)}`;
  if (id != null) {
    json += `,${encodeId(id)}`;
    names.push(id);
  }
  if (key != null) {
    json += `,${encodeField("key", key)}`;
    // Text and bytes can be the same key.
    names.push(typeof key === "string" ? key : Buffer.from(key).toString());
  }
  if (at != null) json += `,"at":${encodeTime(at)}`;
  if (cron != null) json += `,${encodeText("cron", cron)}`;
  if (zone != null) json += `,${encodeText("zone", zone)}`;
  if (headers != null) json += `,"headers":${encodeHeaders(headers)}`;
  json += "}";
  const kind = cron != null ? "recurring" : at != null ? "delayed" : "immediate";
  return { json, bytes: Buffer.byteLength(json), kind, names, id };
}

/** @param {string} id */
function encodeId(id) {
  const json = encodeText("id", id);
  // UTF-8 turns all halves of surrogate pairs into one character, so different IDs would become equal.
  const isValid = id !== "" && id.isWellFormed() && Buffer.byteLength(id) <= MAX_ID_BYTES;
  return isValid ? json : fail(`id must have 1 to ${MAX_ID_BYTES} bytes of UTF-8`);
}

/**
 * @param {string} name
 * @param {string} text
 */
function encodeText(name, text) {
  return typeof text === "string" ? encodeField(name, text) : fail(`${name} must be a string, not ${inspect(text)}`);
}

/** @param {Date | string} at The broker refuses text that has no zone. */
function encodeTime(at) {
  const json = JSON.stringify(at);
  return json?.startsWith('"') ? json : fail(`at must be a Date or text such as "+1d", not ${inspect(at)}`);
}

/** @param {NonNullable<JobOptions["headers"]>} headers */
function encodeHeaders(headers) {
  const isIterable = typeof headers === "object" && Symbol.iterator in headers;
  if (!isIterable && kindOf(headers) !== "Object") fail("headers must be an object, a Map or a Headers");
  const pairs = Array.from(isIterable ? headers : Object.entries(headers), (pair) => {
    if (!Array.isArray(pair)) fail("Each header needs a name and a value");
    return `{${encodeField("key", pair[0])},${encodeField("value", pair[1])}}`;
  });
  return `[${pairs.join()}]`;
}

/**
 * @param {string} name
 * @param {string | Uint8Array | null} data
 */
function encodeField(name, data) {
  if (data instanceof Uint8Array) return `"${name}Base64":"${data.toBase64()}"`;
  if (typeof data !== "string" && data !== null) fail(`A key or header must be a string or bytes, not ${inspect(data)}`);
  return `"${name}":${JSON.stringify(data)}`;
}

/**
 * @param {string | null | undefined} text
 * @param {string | undefined} base64
 */
function decodeField(text, base64) {
  return base64 ? Buffer.from(base64, "base64") : (text ?? null);
}

// Working

/**
 * @typedef {object} Run A job in a worker.
 * @property {Job} job
 * @property {string} receipt
 * @property {boolean} isHeld False once the job has an outcome, or its lock is gone.
 * @property {number} lockMs The lock's first duration.
 * @property {number} lockedAt When the lock was taken or last renewed.
 * @property {"none" | "pending" | "refused"} renewal
 * @property {number} deadline When it times out.
 * @property {QueueError} [timeoutError] Set when it has timed out.
 */

/** @typedef {{action: "accept" | "release" | "reject" | "return" | "renew", run: Run, error?: string, delayMs?: number}} Update */

/**
 * Runs one call of `work`. Each of its `concurrency` slots goes through these states:
 *
 *   free -> requested -> running -> finished -> requested again, by the request that settles its job
 *
 * One request in flight settles and renews, and never waits. A second one polls for the slots that
 * the first could not fill. Both ask only for free slots, so every job starts when it arrives.
 */
class Worker {
  /** How often locks and timeouts are checked. One timer for all jobs costs less than one for each. */
  static #TICK_MS = 100;
  /** How long a handler gets to stop after its job was aborted. */
  static #ABORT_MS = 10_000;

  #connection;
  #path;
  #handler;
  #concurrency;
  #timeoutMs;
  #graceMs;
  #retries;
  /** Each job starts from the context of `work`, so none sees what another has stored. */
  #inNewContext = AsyncLocalStorage.snapshot();

  #requested = 0;
  /** @type {Set<Run>} Includes the handlers whose locks are gone. */
  #running = new Set();
  /** @type {Update[]} */
  #renewals = [];
  /** @type {Update[]} */
  #finished = [];
  /** @type {Update[]} They go last and alone, so that their refusal cannot lose a finished job. */
  #handedBack = [];
  #maxUpdates = MAX_JOBS;
  #settling = false;
  #polling = false;

  /** @type {"working" | "stopping" | "overdue"} */
  #state = "working";
  #lockMs = Infinity;
  /** @type {NodeJS.Timeout | undefined} */
  #tickTimer;
  /** @type {NodeJS.Timeout | undefined} */
  #graceTimer;
  /** @type {unknown} */
  #refusal;
  /** @type {PromiseWithResolvers<void>} */
  #done = Promise.withResolvers();
  /** Deferred, so that the jobs that finish together share a request. */
  #stepSoon = coalesce(() => this.#step());

  /**
   * @param {Connection} connection
   * @param {string} path
   * @param {(job: Job) => unknown} handler
   * @param {WorkOptions} options
   */
  constructor(connection, path, handler, { concurrency = 1, timeout = "30m", graceMs = 8_000 }) {
    if (typeof handler !== "function") fail("The handler must be a function");
    if (types.isGeneratorFunction(handler)) fail(NO_GENERATOR);
    if (!Number.isInteger(concurrency) || concurrency < 1) fail("concurrency must be a positive integer");
    if (!(graceMs >= 0)) fail("graceMs must not be negative");
    this.#connection = connection;
    this.#path = path;
    this.#handler = handler;
    this.#concurrency = concurrency;
    this.#timeoutMs = timeoutMilliseconds(timeout);
    this.#graceMs = graceMs;
    this.#retries = new Retries(connection, Infinity);
  }

  async run() {
    this.#step();
    await this.#done.promise;
    clearTimeout(this.#tickTimer);
    clearTimeout(this.#graceTimer);
    if (this.#refusal) throw this.#refusal;
  }

  /** Takes no more jobs, and hands back those that still run after the grace period. */
  stop() {
    if (this.#state !== "working") return;
    this.#state = "stopping";
    this.#graceTimer = setTimeout(() => this.#handBack(), Math.min(this.#graceMs, MAX_TIMER_MS));
    this.#stepSoon();
  }

  /** The snooze lets the handler stop, and keeps a job that hangs from coming first after each restart. */
  #handBack() {
    this.#state = "overdue";
    for (const run of this.#running) {
      if (run.isHeld) this.#handedBack.push({ action: "return", run, delayMs: Worker.#ABORT_MS });
      run.isHeld = false;
      abortJob(run.job, new QueueError("The worker has stopped, and has handed the job back"));
    }
    this.#stepSoon();
  }

  #step() {
    if (!this.#settling) {
      const updates = this.#nextUpdates();
      if (updates.length > 0) void this.#settle(updates);
    }
    if (!this.#polling && this.#freeSlots() > 0) void this.#poll();

    if (this.#state === "working" || this.#settling || this.#polling) return;
    if (!this.#running.values().some((run) => run.isHeld)) this.#done.resolve();
  }

  #nextUpdates() {
    this.#renewals = this.#renewals.filter(({ run }) => run.isHeld);
    const renewals = this.#renewals.splice(0, this.#maxUpdates);
    const updates = renewals.concat(this.#finished.splice(0, this.#maxUpdates - renewals.length));
    return updates.length > 0 ? updates : this.#handedBack.splice(0, this.#maxUpdates);
  }

  #freeSlots() {
    if (this.#state !== "working") return 0;
    const free = this.#concurrency - this.#requested - this.#running.size - this.#finished.length;
    return Math.max(0, Math.min(free, MAX_JOBS));
  }

  /** @param {Update[]} updates */
  async #settle(updates) {
    this.#settling = true;
    await this.#exchange(updates, "0s");
    this.#settling = false;
    this.#stepSoon();
  }

  async #poll() {
    this.#polling = true;
    await this.#exchange([], POLL);
    this.#polling = false;
    this.#stepSoon();
  }

  /**
   * Sends the updates, and starts the jobs of the response.
   *
   * @param {Update[]} updates
   * @param {string} wait
   */
  async #exchange(updates, wait) {
    const max = this.#freeSlots();
    this.#requested += max;
    const reply = await this.#connection.request(`${this.#path}?max=${max}&wait=${wait}`, encodeUpdates(updates));
    if (reply.status !== 200) await this.#recover(reply, updates, max);
    this.#requested -= max;
    if (reply.status === 200) this.#receive(reply.body, updates);
  }

  /**
   * @param {{jobs: WireJob[], gone?: string[], lockMs?: number}} body
   * @param {Update[]} updates
   */
  #receive({ jobs, gone = [], lockMs = this.#lockMs }, updates) {
    const now = performance.now();
    this.#retries.reset();
    this.#lockMs = lockMs;
    if (gone.length > 0) this.#lose(updates.filter(({ run }) => gone.includes(run.receipt)));
    for (const { action, run } of updates) {
      if (action === "renew") Object.assign(run, { lockedAt: now, renewal: "none" });
    }
    const deadline = now + this.#timeoutMs;
    for (const wire of jobs) {
      void this.#start({ job: new Job(wire), receipt: wire.receipt, isHeld: true, lockMs, lockedAt: now, renewal: "none", deadline });
    }
  }

  /**
   * Puts a failed request's updates back for the next one, unless that would fail too.
   *
   * @param {Reply} reply
   * @param {Update[]} updates
   * @param {number} max
   */
  async #recover(reply, updates, max) {
    const outcomes = updates.filter(({ action }) => action !== "renew");
    const renewals = updates.filter(({ action }) => action === "renew");
    if (reply.isOwn && reply.status === 409 && renewals.length > 0) {
      // The group allows no renewals. The broker has applied the outcomes.
      for (const { run } of renewals) {
        run.renewal = "refused";
        this.#connection.report(errorOf(reply), run.job);
      }
      return;
    }
    if (this.#state === "overdue") return this.#lose(outcomes);
    if (updates.length > 1 && isTooLarge(reply)) this.#maxUpdates = updates.length >> 1;
    try {
      // The broker turns idle polls away when too many wait, which harms no job.
      await this.#retries.wait(reply, { quietly: reply.status === 429 && updates.length === 0 });
      this.#renewals.unshift(...renewals);
    } catch (refusal) {
      this.#refusal ??= refusal;
      this.stop();
      // The broker may have refused only to lock or to renew.
      if (max === 0 && renewals.length === 0) return this.#lose(outcomes);
    }
    this.#finished.unshift(...outcomes);
  }

  /** @param {Update[]} updates Those that the broker has not confirmed. */
  #lose(updates) {
    for (const { action, run } of updates) {
      // A job that has finished meanwhile is reported with its outcome.
      if (action === "renew" && !run.isHeld) continue;
      run.isHeld = false;
      this.#abort(run, new QueueError(`The broker did not confirm '${action}', so the job may run again`));
    }
  }

  /**
   * @param {Run} run
   * @param {QueueError} reason
   */
  #abort({ job }, reason) {
    abortJob(job, reason);
    this.#connection.report(reason, job);
  }

  #tickSoon() {
    this.#tickTimer ??= setTimeout(() => {
      this.#tickTimer = undefined;
      const now = performance.now();
      for (const run of this.#running) {
        if (now >= run.deadline) this.#timeOut(run, now);
        if (run.isHeld) this.#keepLock(run, now);
      }
      if (this.#running.size > 0) this.#tickSoon();
      this.#stepSoon();
    }, Worker.#TICK_MS);
  }

  /**
   * Renews a lock after a third of its duration.
   *
   * @param {Run} run
   * @param {number} now
   */
  #keepLock(run, now) {
    const ageMs = now - run.lockedAt;
    if (run.renewal === "none" && ageMs >= Math.min(run.lockMs, this.#lockMs) / 3) {
      run.renewal = "pending";
      this.#renewals.push({ action: "renew", run });
    } else if (run.renewal === "refused" && ageMs >= run.lockMs) {
      this.#lose([{ action: "renew", run }]);
    }
  }

  /**
   * Aborts the job. If its handler ignores that, a retry would overlap it, so the job is rejected.
   *
   * @param {Run} run
   * @param {number} now
   */
  #timeOut(run, now) {
    const problem = `The job took longer than the option 'timeout' of ${this.#timeoutMs / 1000} s`;
    if (run.timeoutError) {
      const error = new QueueError(`${problem}, and its handler did not stop`);
      this.#connection.report(error, run.job);
      this.#finish({ action: "reject", run, error: describe(error) });
    } else {
      run.deadline = now + Worker.#ABORT_MS;
      run.timeoutError = new QueueError(problem);
      this.#abort(run, run.timeoutError);
    }
  }

  /** @param {Run} run */
  async #start(run) {
    if (this.#state !== "working") return this.#finish({ action: "return", run });
    this.#running.add(run);
    this.#tickSoon();
    /** @type {Update} */
    let outcome = { action: "accept", run };
    try {
      const result = await this.#inNewContext(this.#handler, run.job);
      if (typeof result === "object") await completion(result);
    } catch (error) {
      if (run.isHeld && !run.timeoutError) outcome = this.#outcomeOf(run, error);
    }
    // A handler that was told to stop may have returned with its work unfinished.
    this.#finish(run.timeoutError ? { action: "release", run, error: describe(run.timeoutError) } : outcome);
  }

  /**
   * @param {Run} run
   * @param {unknown} error What its handler threw.
   * @returns {Update}
   */
  #outcomeOf(run, error) {
    const verdict = /** @type {any} */ (error)?.[VERDICT];
    if (verdict === "snooze") return { action: "return", run, delayMs: /** @type {Snooze} */ (error).delayMs };
    this.#connection.report(error, run.job);
    if (verdict === "reject") return { action: "reject", run, error: describe(error) };
    // A shutdown also ends child processes and connections, which is not the job's fault.
    return this.#state === "working" ? { action: "release", run, error: describe(error) } : { action: "return", run };
  }

  /** @param {Update} outcome */
  #finish(outcome) {
    this.#running.delete(outcome.run);
    if (outcome.run.isHeld) this.#finished.push(outcome);
    outcome.run.isHeld = false;
    this.#stepSoon();
  }
}

const NO_GENERATOR = "A handler must not be or return a generator or a lazy map, because nothing would run it";

/**
 * Waits for the work that a handler has returned, as with `mails.map(async …)`.
 *
 * @param {unknown} result
 */
async function completion(result) {
  if (types.isGeneratorObject(result) || kindOf(result) === "Iterator Helper") fail(NO_GENERATOR);
  if (!Array.isArray(result)) return;
  // A retry must not overlap the promises that are still pending after one has failed.
  const outcomes = await Promise.allSettled(result.filter((item) => typeof item?.then === "function"));
  for (const outcome of outcomes) if (outcome.status === "rejected") throw outcome.reason;
}

/** @param {Update[]} updates */
function encodeUpdates(updates) {
  /** @type {Record<string, unknown[]>} */
  const body = {};
  for (const { action, run, error, delayMs } of updates) {
    const { receipt } = run;
    (body[action] ??= []).push(delayMs ? { receipt, delayMs } : error ? { receipt, error } : receipt);
  }
  return JSON.stringify(body);
}

/** @param {unknown} error Anything can be thrown, even a value whose conversion to text throws. */
function describe(error) {
  try {
    // The reason of "fetch failed" or of an AggregateError is in the errors that it wraps.
    const chain = new Set([error]);
    for (const link of chain) {
      const inner = link instanceof AggregateError ? link.errors[0] : link instanceof Error ? link.cause : undefined;
      if (inner != null && chain.size < 5) chain.add(inner);
    }
    const texts = [...chain].map((link) => (link instanceof Error || typeof link === "string" ? String(link) : inspect(link)));
    return texts.join(", caused by ").slice(0, MAX_ERROR_CHARS).toWellFormed();
  } catch {
    return "An error that cannot be printed";
  }
}

/** Stops the process's workers at SIGTERM and SIGINT. */
class Shutdown {
  static #SIGNALS = /** @type {const} */ (["SIGTERM", "SIGINT"]);
  /** @type {Set<Worker>} */
  static #workers = new Set();
  /** @type {NodeJS.Signals | undefined} A signal that would have ended the process without this class. */
  static #intercepted;

  /** @param {NodeJS.Signals} signal */
  static #onSignal = (signal) => {
    if (process.listenerCount(signal) === 1) this.#intercepted = signal;
    for (const worker of this.#workers) worker.stop();
  };

  /** @param {Worker} worker */
  static add(worker) {
    // It runs first, so that it also counts the listeners that were added with `once`.
    if (this.#workers.size === 0) for (const signal of this.#SIGNALS) process.prependListener(signal, this.#onSignal);
    this.#workers.add(worker);
    if (this.#intercepted) worker.stop();
  }

  /** @param {Worker} worker */
  static remove(worker) {
    this.#workers.delete(worker);
    if (this.#workers.size > 0) return;
    for (const signal of this.#SIGNALS) process.off(signal, this.#onSignal);
    // A server or an abandoned handler must not keep the process alive. The code after `work` gets a second.
    if (this.#intercepted) setTimeout(() => process.kill(process.pid, this.#intercepted), 1_000).unref();
  }
}

// HTTP

/**
 * @typedef {object} Reply
 * @property {string} origin
 * @property {number} status 0 if there was no valid response.
 * @property {boolean} [isOwn] Whether it is from minikafka, and not from a proxy.
 * @property {boolean} [isMarked] Whether it has the header with which minikafka marks its responses.
 * @property {any} [body]
 * @property {number} [retryAfterMs]
 * @property {any} [cause] Why there was no valid response.
 */

/** Sends requests to one of the brokers, and changes to the next when that one fails. */
class Connection {
  /** @type {Map<string, "proxy" | "minikafka">} What has responded at each URL, to any queue of this process. */
  static #responders = new Map();
  /** @type {Set<string>} The URLs whose responses have been marked. Elsewhere, a proxy may drop the mark. */
  static #marking = new Set();
  /** @type {Map<string, http.Agent>} Queues share connections, because some programs create a queue for each send. */
  static #agents = new Map();

  #brokers;
  #current = 0;
  #token;
  #onError;

  /**
   * @param {string[]} urls
   * @param {QueueOptions} options
   */
  constructor(urls, { user, password = "", token, ca, cert, key, onError = printError }) {
    if (urls.length === 0) fail("A queue needs a URL");
    for (const [name, pem] of Object.entries({ ca, cert, key })) {
      if (pem && !String(pem).includes("-----BEGIN")) fail(`${name} must be PEM text, such as readFileSync(path), not a path`);
    }
    this.#brokers = urls.map((text) => {
      const url = URL.parse(text);
      // After an unescaped / ? or # in a password, its first part would be logged as the address.
      if (!url || !/^https?:$/.test(url.protocol) || (url.pathname + url.search + url.hash).includes("@")) {
        return fail("The URL must look like http://localhost:8080, and a login in it must be percent-encoded");
      }
      const prefix = url.pathname.replace(/\/+$/, "");
      const transport = url.protocol === "https:" ? https : http;
      const login = user ? `${user}:${password}` : url.username && decodeURIComponent(`${url.username}:${url.password}`);
      const agentName = [url.protocol, ca, cert, key].join("|");
      const newAgent = () => new transport.Agent({ keepAlive: true, timeout: SILENCE_MS, ca, cert, key });
      return {
        origin: url.origin,
        prefix,
        url: url.origin + prefix,
        host: url.hostname.replace(/^\[|\]$/g, ""),
        port: url.port,
        basic: login && `Basic ${Buffer.from(login).toString("base64")}`,
        transport,
        agent: Connection.#agents.getOrInsertComputed(agentName, newAgent),
      };
    });
    this.#token = token;
    this.#onError = onError;
  }

  get hasResponded() {
    return this.#brokers.some(({ url }) => Connection.#responders.has(url));
  }

  get hasReachedBroker() {
    return this.#brokers.some(({ url }) => Connection.#responders.get(url) === "minikafka");
  }

  /**
   * @param {unknown} error
   * @param {Job} [job]
   */
  report(error, job) {
    Promise.try(this.#onError, error, job).catch((failure) => printError(failure, job));
  }

  /**
   * @param {string} path
   * @param {string} [json] The body of a POST. Without it, the request is a GET.
   * @returns {Promise<Reply>} Never rejects.
   */
  async request(path, json) {
    const index = this.#current;
    const { origin, prefix, url, host, port, basic, transport, agent } = this.#brokers[index];
    /** @type {Reply} */
    let reply;
    try {
      const token = typeof this.#token === "function" ? await this.#token() : this.#token;
      /** @type {http.OutgoingHttpHeaders} */
      const headers = { "content-type": "application/json" };
      if (token || basic) headers.authorization = token ? `Bearer ${token.trim()}` : basic;
      const method = json ? "POST" : "GET";
      reply = await roundTrip(transport, { method, host, port, path: prefix + path, headers, agent }, json, origin);
      // A gateway's error can have the same body as the broker's.
      if (reply.isMarked) Connection.#marking.add(url);
      else if (reply.status !== 200 && Connection.#marking.has(url)) reply.isOwn = false;
      if (reply.isOwn || !Connection.#responders.has(url)) Connection.#responders.set(url, reply.isOwn ? "minikafka" : "proxy");
    } catch (cause) {
      reply = { origin, status: 0, cause };
    }
    if (!reply.isOwn || reply.status >= 500) this.#current = (index + 1) % this.#brokers.length;
    return reply;
  }
}

/**
 * @param {typeof http | typeof https} transport Not `fetch`, which takes six times the CPU.
 * @param {http.RequestOptions} options
 * @param {string | undefined} json
 * @param {string} origin
 * @returns {Promise<Reply>}
 */
function roundTrip(transport, options, json, origin) {
  return new Promise((resolve, reject) => {
    const request = transport.request(options, (response) => {
      /** @type {Buffer[]} */
      const chunks = [];
      response.on("data", (chunk) => chunks.push(chunk));
      response.on("error", reject);
      response.on("end", () => {
        const status = response.statusCode ?? 0;
        const body = parseJson((chunks.length === 1 ? chunks[0] : Buffer.concat(chunks)).toString());
        const isOwn = status === 200 ? Boolean(json ? Array.isArray(body?.jobs) : body?.topics) : typeof body?.message === "string";
        const isMarked = "minikafka-api" in response.headers;
        if (status === 200 && !isOwn) reject(new Error("The response is not from minikafka"));
        else resolve({ origin, status, isOwn, isMarked, body, retryAfterMs: 1000 * Number(response.headers["retry-after"]) });
      });
    });
    // The agent's own timeout shrinks to a proxy's Keep-Alive hint.
    request.setTimeout(SILENCE_MS, () => request.destroy(new Error(`No response for ${SILENCE_MS / 1000} s`)));
    request.on("error", (/** @type {NodeJS.ErrnoException} */ error) => {
      // The broker or a proxy has closed an idle connection.
      const isStale = request.reusedSocket && (error.code === "ECONNRESET" || error.code === "EPIPE");
      if (isStale) resolve(roundTrip(transport, options, json, origin));
      else reject(error);
    });
    request.end(json);
  });
}

/** Decides whether and when a failed request is repeated. */
class Retries {
  #connection;
  #limitMs;
  #count = 0;
  #since = 0;
  /** Since when a proxy has denied every request. */
  #deniedSince = Infinity;
  #reportedAt = -Infinity;

  /**
   * @param {Connection} connection
   * @param {number} limitMs
   */
  constructor(connection, limitMs) {
    this.#connection = connection;
    this.#limitMs = limitMs;
  }

  reset() {
    this.#count = 0;
    this.#deniedSince = Infinity;
  }

  /**
   * Waits until the next try, or throws the reply's error.
   *
   * @param {Reply} reply
   */
  async wait(reply, { quietly = false } = {}) {
    const now = performance.now();
    if (this.#count++ === 0) this.#since = now;
    const isDenial = !reply.isOwn && [401, 403, 404].includes(reply.status);
    this.#deniedSince = isDenial ? Math.min(this.#deniedSince, now) : Infinity;
    const error = errorOf(reply);
    if (this.#isFinal(reply, now)) throw error;
    if (!quietly && now - this.#reportedAt > 30_000) {
      this.#reportedAt = now;
      this.#connection.report(new QueueError(`Retrying: ${error.message}`, error));
    }
    // The random part spreads the clients that a restart has disconnected together.
    const backoffMs = Math.min(50 * 2 ** this.#count, 1_000) * (0.5 + Math.random() / 2);
    await sleep(Math.min(reply.retryAfterMs || backoffMs, MAX_PAUSE_MS));
  }

  /**
   * @param {Reply} reply
   * @param {number} now
   */
  #isFinal({ status, isOwn }, now) {
    // While its broker restarts, a proxy can respond with any status.
    const isTemporary = [0, 408, 429].includes(status) || status >= 500 || (!isOwn && this.#connection.hasReachedBroker);
    const limitMs = this.#connection.hasResponded ? this.#limitMs : FIRST_CONTACT_MS;
    return !isTemporary || now - this.#since > limitMs || now - this.#deniedSince > SEND_RETRY_MS;
  }
}

/**
 * Whether the request was too large for a slow link or for a proxy.
 *
 * @param {Reply} reply
 */
function isTooLarge({ status, isOwn }) {
  return status === 408 || (status === 413 && !isOwn);
}

/** @param {Reply} reply */
function errorOf({ origin, status, body, cause }) {
  if (status === 0) return new QueueError(`${origin}: ${cause?.message || cause?.code || cause}`, { cause });
  // The caller has sent a job, and knows nothing of its batch.
  const message = String(body?.message ?? http.STATUS_CODES[status] ?? "Error").replace(/^jobs\[0\]: /, "");
  return new QueueError(`${message} (${status} from ${origin})`, { status });
}

/**
 * @param {unknown} error
 * @param {Job} [job]
 */
function printError(error, job) {
  const source = job ? `minikafka: job ${job.partition}:${job.offset}, attempt ${job.attempt}:` : "minikafka:";
  try {
    console.error(source, error instanceof QueueError || error instanceof Reject ? error.message : error);
  } catch {
    console.error(source, describe(error));
  }
}

// Helpers

/**
 * An ignored option could run a job too early or twice, so an unknown one is refused.
 *
 * @param {keyof typeof OPTIONS} call
 * @param {object} options
 */
function checkOptions(call, options) {
  if (kindOf(options) !== "Object") fail(`The options of ${call} must be an object, not this ${kindOf(options)}`);
  for (const name in options) {
    if (OPTIONS[call].includes(name)) continue;
    const hint = OUR_NAMES.has(name) ? `ours is ${OUR_NAMES.get(name)}` : `it has ${OPTIONS[call].join(", ")}`;
    fail(`${call} has no option '${name}'; ${hint}`);
  }
}

/**
 * Returns "Object" for plain objects and for instances of ordinary classes, and otherwise a name such as "Map".
 *
 * @param {unknown} value
 */
function kindOf(value) {
  return Object.prototype.toString.call(value).slice("[object ".length, -1);
}

const UNIT_MS = [86_400_000, 3_600_000, 60_000, 1_000, 1];
const DURATION = new RegExp(
  String.raw`^\+?(?=\d)${["d|days?", "h|hours?", "m|mins?|minutes?", "s|secs?|seconds?", "ms"]
    .map((unit) => String.raw`(?:(\d+(?:\.\d+)?) ?(?:${unit}) ?)?`)
    .join("")}$`,
);

/**
 * @param {string} what
 * @param {Duration} duration
 */
function milliseconds(what, duration) {
  if (typeof duration === "number" && duration >= 0) return duration;
  const parts = typeof duration === "string" && DURATION.exec(duration);
  if (!parts) return fail(`${what} must be milliseconds or text such as "30s", not ${inspect(duration)}`);
  return UNIT_MS.reduce((sum, unitMs, i) => sum + unitMs * Number(parts[i + 1] ?? 0), 0);
}

/** @param {Duration} timeout */
function timeoutMilliseconds(timeout) {
  return milliseconds("timeout", timeout) || fail("timeout must be positive; Infinity turns it off");
}

/**
 * Returns a function whose calls in one turn of the event loop cause one call of `action`.
 *
 * @param {() => void} action
 */
function coalesce(action) {
  let isScheduled = false;
  const run = () => {
    isScheduled = false;
    action();
  };
  return () => {
    if (!isScheduled) setImmediate(run);
    isScheduled = true;
  };
}

/** @param {string} text A proxy's error page is not JSON. */
function parseJson(text) {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

/**
 * @param {string} what
 * @param {string} name
 */
function pathSegment(what, name) {
  return typeof name === "string" && name ? encodeURIComponent(name) : fail(`The ${what} needs a name`);
}

/**
 * @param {string} message
 * @returns {never}
 */
function fail(message) {
  throw new TypeError(message);
}
