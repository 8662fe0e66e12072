// Sends a webhook that Stripe's library has signed, and verifies it as a worker. The library only
// computes signatures here, and makes no requests.
// Usage: stripe_webhook.js URL PASSWORD
const { webhooks } = require("stripe");

const [url, password] = process.argv.slice(2);
const secret = "whsec_test";

function post(user, path, headers = {}, body = undefined) {
  const Authorization = `Basic ${btoa(`${user}:${password}`)}`;
  return fetch(url + path, { method: "POST", headers: { Authorization, ...headers }, body });
}

async function main() {
  // The signature covers the white space and the encoding too.
  const payload = '{\r\n  "object": "event",\t"data": {"object": {"name": "Zoë"}}\n}\n';
  const headers = {
    "Content-Type": "application/json; charset=utf-8",
    "Stripe-Signature": webhooks.generateTestHeaderString({ payload, secret }),
  };
  console.log("send", (await post("hooks", "/topics/payments/records", headers, payload)).status);

  const job = await post("worker", "/groups/workers/topics/payments/next");
  console.log("next", job.status);
  const body = Buffer.from(await job.arrayBuffer());
  const signature = new URLSearchParams(job.headers.get("Minikafka-Headers")).get("stripe-signature");
  console.log("verified", webhooks.constructEvent(body, signature, secret).data.object.name);
  try {
    webhooks.constructEvent(body.subarray(0, -1), signature, secret);
  } catch (error) {
    console.log("changed body:", error.type);
  }
  const receipt = job.headers.get("Minikafka-Receipt");
  console.log("accept", (await post("worker", `/receipts/${receipt}/accept`)).status);
}

main();
