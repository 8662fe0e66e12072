// A client for minikafka's job queues. It needs Node.js 26 and nothing else: copy it into your project.
//
//   const queue = new Queue("http://localhost:8080", "mails");
//   await queue.send({ to: "ada" }, { key: "order-17" });
//   await queue.work("mailers", async (job) => sendMail(job.json()), { concurrency: 64 });
//
// The manual is docs/develop/http.md, and the protocol is docs/reference/jobs-openapi.yaml.

import http from "node:http";
import https from "node:https";
import { setTimeout as sleep } from "node:timers/promises";
import { inspect } from "node:util";
import { getHeapStatistics } from "node:v8";

// The broker's limits for one request.
const MAX_JOBS = 500;
const MAX_BYTES = 1024 * 1024;
const MAX_ERROR_CHARS = 1024;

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

/**
 * @typedef {object} QueueOptions
 * @property {string} [user] Logs in with `password`. The URL can hold both instead.
 * @property {string} [password]
 * @property {string | (() => string | Promise<string>)} [token] A bearer token, or a function that returns the current one.
 * @property {string | Buffer} [ca] The certificates to trust, as PEM text.
 * @property {string | Buffer} [cert] A client certificate, as PEM text.
 * @property {string | Buffer} [key] The private key of `cert`, as PEM text.
 * @property {(error: unknown, job?: Job) => void} [onError] Learns of failed jobs, lost locks and retries. The default prints them.
 *
 * @typedef {object} SendOptions
 * @property {string | Uint8Array} [key] Jobs with the same key are stored in the order of their calls.
 * @property {Record<string, string | Uint8Array | null>} [headers]
 * @property {Date | string} [at] The due time in a schedule: a date, or a delay such as "+1d".
 *
 * @typedef {object} WorkOptions
 * @property {number} [concurrency] How many jobs run at once. The default is 1.
 * @property {AbortSignal} [signal] Stops the worker, as SIGTERM and SIGINT do.
 * @property {number} [graceMs] How long running jobs can take after a stop. The default of 8 s fits into `docker stop`.
 *
 * @typedef {{partition: number, offset: number}} Position
 */

/** A topic of jobs. It needs no closing, because idle connections do not keep the process alive. */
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
    this.#connection = new Connection([url].flat(), options);
    this.#topic = pathSegment("topic", topic);
    this.#sender = new Sender(this.#connection, `/v1/topics/${this.#topic}/batch`);
  }

  /**
   * Stores a job, and resolves when it is fsynced. Concurrent calls share requests.
   * A retry after a lost response can store the job twice.
   *
   * @param {unknown} value A string is sent as text, bytes as they are, and anything else as JSON.
   * @param {SendOptions} [options]
   * @returns {Promise<Position>}
   */
  send(value, options = {}) {
    return this.#sender.add(() => encodeJob(serialize(value), options));
  }

  /**
   * Cancels the job with this key in a schedule.
   *
   * @param {string | Uint8Array} key
   * @returns {Promise<Position>}
   */
  cancel(key) {
    // With `at`, an ordinary topic refuses the request instead of storing an empty job.
    return this.#sender.add(() => encodeJob(null, { key: key ?? fail("cancel needs the job's key"), at: "now" }));
  }

  /**
   * Runs the group's jobs until SIGTERM, SIGINT or `signal`. A job is done when its handler returns.
   * If the handler throws, the job is retried later, unless the error is a {@link Reject}.
   * Locks are renewed on the event loop, so a handler must leave long computations to another thread.
   *
   * @param {string} group The workers of a group share the jobs.
   * @param {(job: Job) => unknown} handler
   * @param {WorkOptions} [options]
   * @returns {Promise<void>} Rejects if the broker refuses the worker, as for a wrong password or topic.
   */
  async work(group, handler, { concurrency = 1, signal, graceMs = 8_000 } = {}) {
    if (typeof handler !== "function") fail("The handler must be a function");
    if (!Number.isInteger(concurrency) || concurrency < 1) fail("concurrency must be a positive integer");
    if (!(graceMs >= 0)) fail("graceMs must not be negative");
    const path = `/v1/groups/${pathSegment("group", group)}/topics/${this.#topic}/work`;
    if (signal?.aborted) return;

    const worker = new Worker(this.#connection, path, handler, concurrency, graceMs);
    const stop = () => worker.stop();
    signal?.addEventListener("abort", stop);
    Shutdown.add(worker);
    try {
      await worker.run();
    } finally {
      Shutdown.remove(worker);
      signal?.removeEventListener("abort", stop);
    }
  }
}

/**
 * @typedef {{key?: string | null, keyBase64?: string, value?: string | null, valueBase64?: string}} WirePair
 * @typedef {WirePair & Position & {receipt: string, attempt: number, timestamp: number, headers?: WirePair[]}} WireJob
 */

/** @type {(job: Job, reason: Error) => void} */
let abortJob;

/** One attempt at a job. A key or header is a Buffer only if it is not UTF-8. */
export class Job {
  #wire;
  /** @type {AbortController | undefined} */
  #controller;

  static {
    abortJob = (job, reason) => (job.#controller ??= new AbortController()).abort(reason);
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

  /** When the job was sent or became due. */
  get timestamp() {
    return new Date(this.#wire.timestamp);
  }

  /** @returns {Record<string, string | Buffer | null>} */
  get headers() {
    return Object.fromEntries((this.#wire.headers ?? []).map((h) => [h.key ?? h.keyBase64, decodeField(h.value, h.valueBase64)]));
  }

  /** Aborts when this worker no longer holds the job, so that another may run it. */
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

  json() {
    return JSON.parse(this.text());
  }
}

/** A handler throws this to fail its job without another attempt. */
export class Reject extends Error {
  name = "Reject";
}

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
 * @typedef {{json: string, bytes: number, key: string}} EncodedJob
 * @typedef {EncodedJob & {resolve: (position: Position) => void, reject: (error: unknown) => void}} Send
 */

/**
 * Sends jobs in batches: those that arrive while requests are in flight share the next one. Two
 * requests can be in flight, so that this process encodes while the broker writes. They never have
 * a key in common, so a retry cannot reorder a key's jobs.
 */
class Sender {
  /** What a waiting job costs beside its text. */
  static #OVERHEAD_BYTES = 500;
  static #MAX_HELD_BYTES = getHeapStatistics().heap_size_limit / 8;

  #connection;
  #path;
  /** @type {Send[]} */
  #waiting = [];
  /** @type {Set<string>} */
  #keysInFlight = new Set();
  #requests = 0;
  #heldBytes = 0;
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
   * @param {() => EncodedJob} encode Its exception rejects the result.
   * @returns {Promise<Position>}
   */
  add(encode) {
    return new Promise((resolve, reject) => {
      if (this.#heldBytes > Sender.#MAX_HELD_BYTES) {
        throw new QueueError("Unsent jobs fill an eighth of the heap; await earlier sends first");
      }
      const { json, bytes, key } = encode();
      this.#heldBytes += bytes + Sender.#OVERHEAD_BYTES;
      this.#waiting.push({ json, bytes, key, resolve, reject });
      this.#flushSoon();
    });
  }

  #flush() {
    while (this.#requests < 2) {
      const batch = this.#nextBatch();
      if (batch.length === 0) return;
      void this.#send(batch);
    }
  }

  #nextBatch() {
    let count = 0;
    let bytes = 0;
    for (const job of this.#waiting) {
      bytes += job.bytes + 1;
      if (count === MAX_JOBS || (count > 0 && bytes > MAX_BYTES) || this.#keysInFlight.has(job.key)) break;
      count++;
    }
    return this.#waiting.splice(0, count);
  }

  /** @param {Send[]} batch */
  async #send(batch) {
    this.#requests++;
    for (const { key } of batch) if (key) this.#keysInFlight.add(key);
    try {
      await this.#store(batch);
    } catch (error) {
      // The waiting jobs would fail in the same way, each batch after its own retries.
      const waiting = this.#waiting.splice(0);
      for (const job of batch.concat(waiting)) job.reject(error);
      this.#forget(waiting);
    }
    this.#forget(batch);
    for (const { key } of batch) this.#keysInFlight.delete(key);
    this.#requests--;
    this.#flushSoon();
  }

  /** @param {Send[]} jobs */
  #forget(jobs) {
    for (const { bytes } of jobs) this.#heldBytes -= bytes + Sender.#OVERHEAD_BYTES;
  }

  /**
   * Settles each job's promise, or throws an error that is not the fault of any one job.
   *
   * @param {Send[]} jobs
   */
  async #store(jobs) {
    const retries = new Retries(this.#connection, SEND_RETRY_MS);
    while (jobs.length > 0) {
      const reply = await this.#connection.post(this.#path, `{"jobs":[${jobs.map((job) => job.json).join()}]}`);
      // A 503 can have stored the jobs of some partitions.
      jobs = jobs.filter((job, i) => {
        const result = reply.body?.jobs?.[i];
        if (result?.offset === undefined) return true;
        job.resolve(result);
        return false;
      });
      if (jobs.length === 0) return;
      if (![400, 409, 413].includes(reply.status)) {
        await retries.wait(reply);
      } else if (jobs.length === 1) {
        return jobs[0].reject(errorOf(reply));
      } else {
        // Nothing was stored. Halving finds the bad jobs, and also fits a proxy's lower limit.
        await this.#store(jobs.splice(0, jobs.length >> 1));
      }
    }
  }
}

/** @param {unknown} value */
function serialize(value) {
  if (typeof value === "string") return value;
  if (ArrayBuffer.isView(value)) return new Uint8Array(value.buffer, value.byteOffset, value.byteLength);
  if (value instanceof ArrayBuffer) return new Uint8Array(value);
  return (value !== null && JSON.stringify(value)) || fail(`A job needs a value, not ${inspect(value)}`);
}

/**
 * @param {string | Uint8Array | null} value
 * @param {SendOptions} options
 * @returns {EncodedJob}
 */
function encodeJob(value, { key, headers, at }) {
  let json = `{${encodeField("value", value)}`;
  if (key != null) json += `,${encodeField("key", key)}`;
  if (at != null) json += `,"at":${JSON.stringify(at instanceof Date ? at.toISOString() : at)}`;
  if (headers != null) {
    const pairs = Object.entries(headers).map(([k, v]) => `{${encodeField("key", k)},${encodeField("value", v)}}`);
    json += `,"headers":[${pairs.join()}]`;
  }
  json += "}";
  // Text and bytes can be the same key.
  const text = key instanceof Uint8Array ? Buffer.from(key).toString() : key;
  return { json, bytes: Buffer.byteLength(json), key: text == null ? "" : `=${text}` };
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

/** @typedef {{action: "accept" | "release" | "reject" | "return" | "renew", receipt: string, job: Job, error?: string}} Update */

/**
 * Runs one call of `work`. Each of its `concurrency` slots goes through these states:
 *
 *   free -> requested -> running -> finished -> requested again, by the request that settles its job
 *
 * One request in flight settles and renews, and never waits. A second one polls for the slots that
 * the first could not fill. Both ask only for free slots, so every job starts when it arrives.
 */
class Worker {
  #connection;
  #path;
  #handler;
  #concurrency;
  #graceMs;
  #retries;

  #requested = 0;
  /** Includes the handlers whose locks are gone. */
  #running = 0;
  /** @type {Map<string, Job>} The running jobs that this worker holds, by receipt. */
  #held = new Map();
  /** @type {Update[]} */
  #finished = [];
  /** @type {Update[]} */
  #renewals = [];
  #settling = false;
  #polling = false;

  /** @type {"working" | "stopping" | "overdue"} */
  #state = "working";
  #lockMs = Infinity;
  /** @type {NodeJS.Timeout | undefined} */
  #renewTimer;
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
   * @param {number} concurrency
   * @param {number} graceMs
   */
  constructor(connection, path, handler, concurrency, graceMs) {
    this.#connection = connection;
    this.#path = path;
    this.#handler = handler;
    this.#concurrency = concurrency;
    this.#graceMs = graceMs;
    this.#retries = new Retries(connection, Infinity);
  }

  async run() {
    this.#step();
    await this.#done.promise;
    clearInterval(this.#renewTimer);
    clearTimeout(this.#graceTimer);
    if (this.#refusal) throw this.#refusal;
  }

  /** Takes no more jobs, and hands back those that still run after the grace period. */
  stop() {
    if (this.#state !== "working") return;
    this.#state = "stopping";
    // A longer timeout would overflow, and fire at once.
    this.#graceTimer = setTimeout(() => this.#handBack(), Math.min(this.#graceMs, 2 ** 31 - 1));
    this.#stepSoon();
  }

  #handBack() {
    this.#state = "overdue";
    for (const [receipt, job] of this.#held) {
      this.#finish({ action: "return", receipt, job });
      abortJob(job, new QueueError("The worker has stopped, and has handed the job back"));
    }
    this.#stepSoon();
  }

  #step() {
    if (!this.#settling) {
      const renewals = this.#renewals.splice(0, MAX_JOBS).filter(({ receipt }) => this.#held.has(receipt));
      const updates = renewals.concat(this.#finished.splice(0, MAX_JOBS - renewals.length));
      if (updates.length > 0) void this.#settle(updates);
      else if (this.#renewals.length > 0) this.#stepSoon();
    }
    if (!this.#polling && this.#freeSlots() > 0) void this.#poll();

    const isBusy = this.#settling || this.#polling || this.#held.size > 0;
    if (this.#state !== "working" && !isBusy) this.#done.resolve();
  }

  #freeSlots() {
    if (this.#state !== "working") return 0;
    const free = this.#concurrency - this.#requested - this.#running - this.#finished.length;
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
    const reply = await this.#connection.post(`${this.#path}?max=${max}&wait=${wait}`, encodeUpdates(updates));
    if (reply.status !== 200) {
      await this.#recover(reply, updates, max);
      this.#requested -= max;
      return;
    }
    this.#requested -= max;
    this.#retries.reset();
    const { jobs, gone, lockMs } = reply.body;
    if (gone?.length > 0) this.#lose(updates.filter(({ receipt }) => gone.includes(receipt)));
    if (lockMs > 0 && lockMs < this.#lockMs) this.#renewWithin(lockMs);
    for (const wire of jobs) void this.#start(new Job(wire), wire.receipt);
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
    if (this.#state === "overdue") return this.#lose(outcomes);
    try {
      await this.#retries.wait(reply);
      if (this.#renewals.length === 0) this.#renewals = renewals;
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
    for (const { action, receipt, job } of updates) {
      // A job that has finished meanwhile is reported with its outcome.
      if (action === "renew" && !this.#held.delete(receipt)) continue;
      const error = new QueueError(`The broker did not confirm '${action}', so the job may run again`);
      abortJob(job, error);
      this.#connection.report(error, job);
    }
  }

  /**
   * One timer renews all running jobs, three times in the shortest lock that the group has had.
   *
   * @param {number} lockMs
   */
  #renewWithin(lockMs) {
    const renew = () => {
      this.#renewals = Array.from(this.#held, ([receipt, job]) => ({ action: "renew", receipt, job }));
      this.#stepSoon();
    };
    this.#lockMs = lockMs;
    clearInterval(this.#renewTimer);
    this.#renewTimer = setInterval(renew, lockMs / 3);
    renew();
  }

  /**
   * @param {Job} job
   * @param {string} receipt
   */
  async #start(job, receipt) {
    this.#held.set(receipt, job);
    if (this.#state !== "working") return this.#finish({ action: "return", receipt, job });
    this.#running++;
    try {
      await this.#handler.call(undefined, job);
      this.#finish({ action: "accept", receipt, job });
    } catch (error) {
      if (this.#held.has(receipt)) this.#connection.report(error, job);
      // A shutdown also ends child processes and connections, which is not the job's fault.
      const action = error instanceof Reject ? "reject" : this.#state === "working" ? "release" : "return";
      const text = error instanceof Error || typeof error === "string" ? String(error) : inspect(error);
      this.#finish({ action, receipt, job, error: text.slice(0, MAX_ERROR_CHARS).toWellFormed() });
    }
    this.#running--;
  }

  /** @param {Update} outcome */
  #finish(outcome) {
    if (this.#held.delete(outcome.receipt)) this.#finished.push(outcome);
    this.#stepSoon();
  }
}

/** @param {Update[]} updates */
function encodeUpdates(updates) {
  /** @type {Record<string, unknown[]>} */
  const body = {};
  for (const { action, receipt, error } of updates) {
    (body[action] ??= []).push(action === "release" || action === "reject" ? { receipt, error } : receipt);
  }
  return JSON.stringify(body);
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
 * @property {any} [body]
 * @property {number} [retryAfterMs]
 * @property {any} [cause] Why there was no valid response.
 */

/** Posts JSON to one of the brokers, and changes to the next when that one fails. */
class Connection {
  #brokers;
  #current = 0;
  #token;
  #onError;
  hasResponded = false;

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
      if (!url || !/^https?:$/.test(url.protocol)) return fail("The URL must look like http://localhost:8080");
      const transport = url.protocol === "https:" ? https : http;
      const login = user ? `${user}:${password}` : url.username && decodeURIComponent(`${url.username}:${url.password}`);
      return {
        origin: url.origin,
        prefix: url.pathname.replace(/\/+$/, ""),
        host: url.hostname.replace(/^\[|\]$/g, ""),
        port: url.port,
        basic: login && `Basic ${Buffer.from(login).toString("base64")}`,
        transport,
        agent: new transport.Agent({ keepAlive: true, timeout: SILENCE_MS, ca, cert, key }),
      };
    });
    this.#token = token;
    this.#onError = onError;
  }

  /**
   * @param {unknown} error
   * @param {Job} [job]
   */
  report(error, job) {
    try {
      this.#onError(error, job);
    } catch (failure) {
      printError(failure, job);
    }
  }

  /**
   * @param {string} path
   * @param {string} json
   * @returns {Promise<Reply>} Never rejects.
   */
  async post(path, json) {
    const index = this.#current;
    const { origin, prefix, host, port, basic, transport, agent } = this.#brokers[index];
    /** @type {Reply} */
    let reply;
    try {
      const token = typeof this.#token === "function" ? await this.#token() : this.#token;
      /** @type {http.OutgoingHttpHeaders} */
      const headers = { "content-type": "application/json" };
      if (token || basic) headers.authorization = token ? `Bearer ${token}` : basic;
      reply = await roundTrip(transport, { method: "POST", host, port, path: prefix + path, headers, agent }, json, origin);
      this.hasResponded = true;
    } catch (cause) {
      reply = { origin, status: 0, cause };
    }
    if (reply.status === 0 || reply.status >= 500) this.#current = (index + 1) % this.#brokers.length;
    return reply;
  }
}

/**
 * @param {typeof http | typeof https} transport Not `fetch`, which takes six times the CPU.
 * @param {http.RequestOptions} options
 * @param {string} json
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
        if (status !== 200) resolve({ origin, status, body, retryAfterMs: 1000 * Number(response.headers["retry-after"]) });
        else if (Array.isArray(body?.jobs)) resolve({ origin, status, body });
        else reject(new Error("The response is not from minikafka"));
      });
    });
    request.on("timeout", () => request.destroy(new Error(`No response for ${SILENCE_MS / 1000} s`)));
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
  }

  /**
   * Waits until the next try, or throws the reply's error.
   *
   * @param {Reply} reply
   */
  async wait(reply) {
    const now = performance.now();
    if (this.#count++ === 0) this.#since = now;
    const error = errorOf(reply);
    const isTemporary = [0, 408, 429, 500, 502, 503, 504].includes(reply.status);
    if (!isTemporary || now - this.#since > (this.#connection.hasResponded ? this.#limitMs : FIRST_CONTACT_MS)) throw error;
    if (now - this.#reportedAt > 30_000) {
      this.#reportedAt = now;
      this.#connection.report(new QueueError(`Retrying: ${error.message}`, error));
    }
    // The random part spreads the clients that a restart has disconnected together.
    const backoffMs = Math.min(50 * 2 ** this.#count, 1_000) * (0.5 + Math.random() / 2);
    await sleep(Math.min(reply.retryAfterMs || backoffMs, MAX_PAUSE_MS));
  }
}

/** @param {Reply} reply */
function errorOf({ origin, status, body, cause }) {
  if (status === 0) return new QueueError(`${origin}: ${cause?.message || cause?.code || cause}`, { cause });
  return new QueueError(`${body?.message ?? http.STATUS_CODES[status]} (${status} from ${origin})`, { status });
}

/**
 * @param {unknown} error
 * @param {Job} [job]
 */
function printError(error, job) {
  const source = job ? `minikafka: job ${job.partition}:${job.offset}, attempt ${job.attempt}:` : "minikafka:";
  console.error(source, error instanceof QueueError || error instanceof Reject ? error.message : error);
}

// Helpers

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
