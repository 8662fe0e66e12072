// A strict TypeScript application. Each expected error proves that a type is checked.
import { once } from "node:events";
import { type Counts, Job, Queue, Snooze } from "minikafka";

type Mail = { text: string };

const queue = new Queue<Mail>(process.env.URL!, process.env.TOPIC!);

async function handle(job: Job<Mail>): Promise<void> {
  console.log("started", job.json().text);
  if (job.json().text === "hangs") await once(job.signal, "abort");
}

export async function onlyCompiled(): Promise<Counts> {
  // @ts-expect-error
  await queue.send({ txet: "quick" });
  // @ts-expect-error
  await queue.send({ text: "quick" }, { delay: 1 });
  // @ts-expect-error
  await queue.work((job) => job.json().txet);
  await queue.work("group", () => Promise.reject(new Snooze("30s")), { timeout: Infinity });
  const { id, duplicate } = await queue.send({ text: "quick" }, { id: "17", at: "+1d" });
  if (id && !duplicate) await queue.cancel(id);
  await queue.repeat("digest", { text: "quick" }, { cron: "@daily", zone: "Europe/Berlin" });
  // @ts-expect-error
  await queue.repeat("digest", { text: "quick" }, { zone: "Europe/Berlin" });
  await handle(Job.of({ text: "quick" }));
  return queue.counts();
}

for (const text of ["quick", "hangs"]) await queue.send({ text }, { headers: new Headers({ a: "1" }) });
await queue.work(handle, { graceMs: 1000 });
