// The Node side of the table in ClientCases.java. Its arguments are a case, a URL and a topic.
import { AsyncLocalStorage } from "node:async_hooks";
import { once } from "node:events";
import { setTimeout as sleep } from "node:timers/promises";

const { Job, Queue, Snooze } = await import(`${process.env.CLIENTS}/minikafka.mjs`);
const [name, url, topic] = process.argv.slice(2);
const print = console.log;
const errors = [];
const queue = new Queue(url, topic, { onError: (error, job) => errors.push({ error, job }) });
const stop = new AbortController();
const forever = () => new Promise(() => {});
const failLater = () => sleep(50).then(() => Promise.reject(new Error("failed later")));

/** Prints the error of each call, or "ok". */
async function attempt(...calls) {
  for (const call of calls) print(await Promise.try(call).then(() => "ok", (error) => `refused: ${error.message}`));
}

/** Sends the jobs and a last one, which stops the worker. */
async function work(values, handler, options = {}, on = queue) {
  await Promise.all([...values, "last"].map((value) => on.send(value)));
  await on.work(topic, (job) => (job.text() === "last" ? stop.abort() : handler(job)), { signal: stop.signal, ...options });
}

/** The count follows a send after a moment. */
async function printDelayed(expected) {
  const deadline = performance.now() + 30_000;
  while ((await queue.counts()).delayed !== expected && performance.now() < deadline) await sleep(20);
  print("delayed:", (await queue.counts()).delayed);
}

const printSent = ({ offset, id, duplicate }) => print(offset, id, duplicate ? "duplicate" : "first");
const raise = (error) => Promise.reject(error);

const cases = {
  async unknownOptions() {
    await attempt(
      () => queue.send("job", { delay: 86_400_000 }),
      () => queue.send("job", { runAt: new Date() }),
      () => queue.send("job", { jobId: "17" }),
      () => queue.send("job", { attempts: 3 }),
      () => queue.send("job", new Date()),
      () => queue.cancel("key", { force: true }),
      () => new Queue(url, topic, { username: "alice" }),
      () => queue.work(topic, print, { concurency: 2, signal: AbortSignal.abort() }),
      () => Job.of("job", { attempts: 2 }),
    );
  },

  async valuesThatJsonCannotHold() {
    const bad = [forever(), new Blob(["a"]), new Set([1]), new Error("a"), new Map([[1, 2]]), NaN, Infinity];
    for (const value of bad) await attempt(() => queue.send(value), () => queue.send({ a: [{ value }] }));
  },

  async valuesThatJsonHolds() {
    class Point {
      x = 1;
      y = undefined;
    }
    const values = [new Point(), { 1: [1, null] }, { empty: {}, map: Object.assign(new Map(), { toJSON: () => "own" }) }];
    await work(values, (job) => print("got", job.text()));
  },

  async headersInAnyMap() {
    for (const headers of [new Headers({ a: "1" }), new Map([["a", "2"]])]) await queue.send("job", { headers });
    await work([], (job) => print("a =", job.headers.a));
  },

  async timeWithoutZone() {
    const later = new Queue(url, `${topic}.later`);
    await attempt(...[NaN, "2099-01-01T12:00:00", new Date()].map((at) => () => later.send("job", { key: "k", at })));
  },

  async oddDelays() {
    await attempt(...[new Date(NaN), "1200", "+30d"].map((at) => () => queue.send("job", { at })));
    await printDelayed(1);
  },

  async readFailure() {
    await queue.send("job");
    await attempt(() => new Queue(url, "missing").send("job"));
  },

  async queueForEachSend() {
    for (let i = 0; i < 20; i++) await new Queue(url, topic).send("job");
  },

  unreadFailure() {
    process.on("unhandledRejection", (error) => print("reported:", error.message));
    void new Queue(url, "missing").send("job");
  },

  exitBeforeSend() {
    const reporting = new Queue(url, topic, { onError: (error) => print("reported:", error.message) });
    process.on("exit", () => void reporting.send("at the exit"));
    void reporting.send("before the exit");
    process.exit();
  },

  async exitAfterSend() {
    await new Queue(url, topic).send("job");
    process.exit();
  },

  async passwordInUrl() {
    const passwords = ["Zx9/Qw+k=", "4711/Qw", "4711?Qw", "4711#Qw"];
    await attempt(...passwords.map((password) => () => new Queue(`http://alice:${password}@127.0.0.1:1`, topic)));
  },

  async returnedWork() {
    const results = {
      one: failLater,
      many: () => [failLater(), sleep(300).then(() => print("the rest has ended"))],
      generator: function* () {},
      fine: () => (print("the next job runs"), [sleep(1), "text"]),
    };
    await work(Object.keys(results), (job) => results[job.text()]());
    await attempt(() => queue.work(topic, results.generator, { signal: stop.signal }));
  },

  lazyMap: () => work(["job"], () => [1].values().map(failLater)),

  wrappedErrors() {
    const inner = new Error("inner");
    return work(["cause", "group"], (job) => raise(job.text() === "cause" ? new Error("outer", { cause: inner }) : new AggregateError([inner])));
  },

  async verdictsFromElsewhere() {
    const copy = await import(`${process.env.CLIENTS}/minikafka.mjs?copy`);
    await work(["reject", "snooze"], (job) => raise(job.text() === "reject" ? new copy.Reject("no") : new copy.Snooze("1m")));
  },

  oddExceptions: () => work(["a", "b"], (job) => raise(job.text() === "a" ? undefined : AbortSignal.abort().reason)),

  async renewalWhileStopping() {
    await work(["long"], () => sleep(7_000, stop.abort()), { graceMs: 60_000 });
    print("errors:", errors.length);
  },

  async contextOfEachJob() {
    const tenant = new AsyncLocalStorage();
    const handle = (job) => {
      print("tenant:", tenant.getStore());
      tenant.enterWith(job.text());
    };
    for (const value of ["a", "b"]) await queue.send(value);
    await tenant.run("of the worker", () => work(["c"], handle, { concurrency: 2 }));
  },

  async timeout() {
    await work(["hangs"], (job) => once(job.signal, "abort").then(() => print("aborted")), { timeout: "1s" });
    await attempt(...[0, Infinity].map((timeout) => () => queue.work(topic, print, { timeout, signal: stop.signal })));
  },

  ignoredTimeout: () => work(["hangs"], forever, { timeout: "1s" }),

  async handBack() {
    const handle = (job) => (job.text() === "hangs" ? forever() : stop.abort());
    await work(["hangs", "stops"], handle, { concurrency: 2, graceMs: 1000 });
    const restarted = new AbortController();
    await queue.work(topic, (job) => restarted.abort(print("next:", job.text())), { signal: restarted.signal });
  },

  async unprintableError() {
    const bad = Object.assign(new Error(), { toString: () => JSON.parse("") });
    console.error = () => {};
    const failing = new Queue(url, topic, { onError: failLater });
    await work(["bad"], () => Promise.reject(bad), {}, failing);
  },

  async twoWorkers() {
    await Promise.all([queue.send("a"), queue.send("b")]);
    let started = 0;
    const handle = async (job) => {
      if (++started === 2) process.kill(process.pid, "SIGTERM");
      await once(job.signal, "abort");
    };
    await Promise.all([queue, new Queue(url, topic)].map((each) => each.work(topic, handle, { graceMs: 100 })));
    print("both have stopped");
  },

  async renewalDisabled() {
    const handle = (job) => (job.text() === "short" ? sleep(100) : once(job.signal, "abort").then(() => stop.abort()));
    await work([...Array(25).fill("short"), "long"], handle);
    for (const { error, job } of errors) print(`${job?.text()}: ${error.message}`);
  },

  async loweredLock() {
    await work(["short", "long"], (job) => job.text() === "long" && sleep(7_000));
    print("errors:", errors.length);
  },

  async snooze() {
    await attempt(...["1h30m", "+1d", 0, "25h", "soon", -1].map((delay) => () => new Snooze(delay)));
    await queue.send("job");
    let runs = 0;
    const handle = (job) => {
      print("attempt", job.attempt);
      if (++runs === 1) throw new Snooze("1.5s");
      stop.abort();
    };
    await queue.work(topic, handle, { signal: stop.signal });
    print("errors:", errors.length);
  },

  async outage() {
    await queue.send("before");
    const worker = queue.work(topic, (job) => job.text() === "last" && stop.abort(), { signal: stop.signal });
    await Promise.all([worker, queue.send("during").then(() => queue.send("last"))]);
  },

  async stopDuringOutage() {
    await work(["job"], () => stop.abort(), { graceMs: 500 });
    print("has stopped:", errors.at(-1).error.message);
  },

  async jobDuringStop() {
    await queue.send("job");
    await queue.work(topic, print, { signal: AbortSignal.timeout(500) });
  },

  async lastingDenial() {
    await queue.send("job");
    const realNow = performance.now.bind(performance);
    performance.now = () => 50 * realNow();
    const started = performance.now();
    await attempt(() => queue.work(topic, print));
    print("two minutes have passed:", performance.now() - started > 120_000 ? "yes" : "no");
  },

  wrongPath: () => attempt(() => queue.send("job")),

  async secondQueue() {
    await queue.send("job");
    await attempt(() => new Queue(url, topic, { onError() {} }).send("job"));
  },

  async largeBatches() {
    const sendAll = () => Promise.all(Array.from({ length: 1000 }, () => queue.send("x".repeat(2000))));
    await attempt(sendAll, sendAll);
  },

  async slowResponse() {
    await attempt(() => queue.send("fast"), () => queue.send("slow"));
    print("errors:", errors.length);
  },

  sendTimeout: () =>
    attempt(
      () => queue.send("lost", { timeout: "300ms" }),
      () => queue.send("lost", { signal: AbortSignal.timeout(300) }),
      () => queue.send("kept", { timeout: "1m" }),
    ),

  async idlePoll() {
    await work([], print);
    print("errors:", errors.length);
  },

  jobOf() {
    const job = Job.of({ to: "ada" }, { id: "i", key: "k", headers: { a: "1" }, attempt: 3 });
    print(job.json().to, job.id, job.key, job.headers.a, job.attempt, Job.of(Buffer.from([255])).bytes()[0]);
  },

  async defaultGroupAndCounts() {
    for (const value of ["a", "b", "c"]) await queue.send(value);
    const handle = async () => {
      print("counts:", Object.values(await queue.counts()).join(" "));
      stop.abort();
    };
    await queue.work(handle, { signal: stop.signal });
    await attempt(() => queue.counts(topic), () => queue.counts("missing"));
  },

  stoppedQueue: async () => print((await queue.counts()).stopped.code),

  async doubleClick() {
    const results = await Promise.all(["pay-17", "pay-17", "pay-18"].map((id) => queue.send("pay", { id, key: "ada" })));
    results.forEach(printSent);
  },

  async idOfAJob() {
    await queue.send("now", { id: "pay-17" });
    await queue.send("later", { id: "trial-17", at: "now" });
    const handle = (job) => {
      print(`${job.text()}:`, job.id ?? job.key);
      if (job.text() === "later") stop.abort();
    };
    await queue.work(handle, { signal: stop.signal });
  },

  lostResponseWithId: async () => printSent(await queue.send("pay", { id: "pay-17" })),

  async lostResponseWithDelay() {
    const sent = await queue.send("remind", { at: "+1d" });
    print("in the schedule:", sent.topic === `${topic}.later` ? "yes" : "no");
    await printDelayed(1);
    await queue.cancel(sent.id);
    await printDelayed(0);
  },

  async replaceAndCancel() {
    for (const id of ["a", "b"]) await queue.send("old", { id, at: "+1d" });
    await printDelayed(2);
    await Promise.all([queue.cancel("a"), queue.send("new", { id: "b", at: "now" })]);
    await queue.work((job) => stop.abort(print("got", job.text())), { signal: stop.signal });
    await printDelayed(0);
  },

  async retryBeforeCancel() {
    const sent = queue.send("remind", { id: "a", at: "+1d" });
    await new Promise(setImmediate);
    await Promise.all([sent, queue.repeat("a", "digest", { cron: "@yearly" }), queue.cancel("a")]);
    await printDelayed(0);
  },

  async mixedSends() {
    await Promise.all(Array.from({ length: 300 }, (_, i) => queue.send("job", i % 3 ? {} : { at: "+1d" })));
    print("waiting:", (await queue.counts()).waiting);
    await printDelayed(100);
  },

  async recurringJob() {
    for (const zone of [undefined, "Europe/Berlin"]) await queue.repeat("digest", { to: "ada" }, { cron: "0 6 29 2 *", zone });
    await printDelayed(1);
    await queue.cancel("digest");
    await printDelayed(0);
  },

  badIdsAndOptions: () =>
    attempt(
      ...["", "é".repeat(129), "\ud800", 17].map((id) => () => queue.send("job", { id })),
      () => queue.cancel(17),
      () => queue.send("job", { cron: "@daily" }),
      () => queue.repeat("a", "job", { zone: "UTC" }),
      () => queue.repeat("a", "job", { cron: "@daily", tz: "UTC" }),
      () => queue.repeat("a", "job", { cron: 6 }),
      () => queue.send("job", { id: "é".repeat(128), at: "+1d" }),
    ),

  async refusedAmongOthers() {
    const good = { cron: "0 6 29 2 *" };
    const results = [good, { cron: "61 * * * *" }, good, { ...good, zone: "Mars" }, good].map((each, i) => queue.repeat(`${i}`, "job", each));
    await Promise.allSettled(results);
    await attempt(...results.map((result) => () => result));
    await printDelayed(3);
  },

  async refusedKind() {
    const results = await Promise.allSettled(Array.from({ length: 601 }, (_, i) => queue.send("job", i ? {} : { at: "+1d" })));
    print("stored:", results.filter(({ status }) => status === "fulfilled").length);
  },

  async ownSchedule() {
    const later = new Queue(url, `${topic}.later`);
    await Promise.all([
      later.send("other", { key: "c", at: "+1d" }),
      later.repeat("a", "old", { cron: "0 6 29 2 *" }),
      later.send("old", { key: "a", at: "+1d" }),
      later.send("new", { key: "a" }),
      later.cancel("c"),
    ]);
    await later.send("by its ID", { id: "b", at: "now" });
    const handle = (job) => {
      print(`got ${job.key}: ${job.text()}`);
      if (job.key === "b") stop.abort();
    };
    await queue.work(handle, { signal: stop.signal });
  },
};

await cases[name]();
