// Sends genuine and forged webhooks to the manual's nginx hook, or verifies them as a worker with
// the manual's verify.mjs. The libraries only compute here, and make no requests.
// Usage: webhooks.js send URL
//        webhooks.js work URL USER:PASSWORD VERIFY_MODULE
const assert = require("node:assert");
const { CloudEvent, HTTP } = require("cloudevents");
const { Webhook } = require("standardwebhooks");
const { webhooks } = require("stripe");

const [mode, url, login, verifyModule] = process.argv.slice(2);
const secret = `whsec_${btoa("the endpoint's secret")}`;
const otherSecret = `whsec_${btoa("another secret")}`;

// A signature covers the white space and the encoding too.
const payload = '{\r\n  "object": "event",\t"data": {"name": "Zoë"}\n}\n';

const signers = {
  stripe: (secrets, timestamp) => ({
    "Stripe-Signature": webhooks.generateTestHeaderString({ payload, secret: secrets[0], timestamp }),
  }),
  standard: (secrets, timestamp) => ({
    "Webhook-Id": "msg_1",
    "Webhook-Timestamp": timestamp,
    "Webhook-Signature": secrets.map((one) => new Webhook(one).sign("msg_1", new Date(timestamp * 1000), payload)).join(" "),
  }),
};

async function send(name, headers, body = payload) {
  const response = await fetch(`${url}/hooks/stripe`, { method: "POST", headers: { "Webhook-Case": name, ...headers }, body });
  assert.equal(response.status, 200, await response.text());
}

async function sendAll() {
  const now = Math.floor(Date.now() / 1000);
  for (const [sender, sign] of Object.entries(signers)) {
    await send(`${sender} genuine`, sign([secret], now));
    if (sender === "standard") await send("standard rotated", sign([otherSecret, secret], now));
    await send(`${sender} changed`, sign([secret], now), payload.replace("Zoë", "Eve"));
    await send(`${sender} wrong-secret`, sign([otherSecret], now));
    // The sender must not be able to choose the time against which it is verified.
    await send(`${sender} replayed`, { ...sign([secret], now - 3600), "Minikafka-Timestamp": (now - 3600) * 1000 });
    await send(`${sender} unsigned`, {});
  }
  const event = new CloudEvent({ id: "17", type: "order.paid", source: "/shop", partitionkey: "eu", data: { name: "Zoë" } });
  for (const encoding of ["binary", "structured"]) {
    const { headers, body } = HTTP[encoding](event);
    await send(`cloudevents ${encoding}`, headers, body);
  }
}

function attempt(action) {
  try {
    return `accepted ${action()}`;
  } catch {
    return "refused";
  }
}

async function workAll() {
  const manual = await import(verifyModule);
  const { Queue } = await import("../../../clients/minikafka.mjs");
  const [user, password] = login.split(":");
  const stop = new AbortController();
  await new Queue(url, "payments", { user, password }).work("workers", verify, { signal: stop.signal });

  function verify(job) {
    const sent = job.headers;
    const name = sent["webhook-case"];
    const [sender] = name.split(" ");
    let outcome;
    if (sender === "cloudevents") {
      const event = manual.cloudEvent(job);
      event.validate();
      outcome = `accepted ${event.data.name} in ${event.type} ${event.id} from ${event.source} for ${event.partitionkey}`;
    } else {
      outcome = attempt(() => manual[`${sender}Event`](job, secret).data.name);
      // This control shows that the event really is too old for the library's usual call.
      const usual = attempt(() =>
        sender === "stripe" ? webhooks.constructEvent(job.bytes(), sent["stripe-signature"], secret) : new Webhook(secret).verify(job.bytes(), sent));
      if (outcome !== "refused") outcome += `, but ${usual} by the worker's clock`;
    }
    console.log(`${name}: ${outcome}`);
    if (name === "cloudevents structured") stop.abort();
  }
}

(mode === "send" ? sendAll : workAll)();
