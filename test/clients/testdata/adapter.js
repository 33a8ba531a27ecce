// Makes the calls of ../adapter_test.go with the npm package.
import { createInterface } from "node:readline";
import { mock } from "node:test";
import { inspect } from "node:util";
import { Network } from "posnet-client";

/** @type {Network | undefined} */
let network;
let records;
/** @type {Promise<unknown>[]} A loop begins with the request for its first record. */
const requested = [];

async function call({ op, addresses, env, timeoutMillis, key, receiver, amount, noWait, pending }) {
  const options = noWait ? { wait: false } : {};

  if (op === "transfer") return network.transfer(key, receiver, amount, options);
  if (op === "mint") return network.mint(receiver, amount, options);
  if (op === "resolve") return network.resolve(pending, { key });
  if (op === "follow") {
    records = network.follow({ account: receiver, signal: AbortSignal.timeout(60_000) });
    requested.push(records.next());
    return { state: "opened" };
  }
  if (op === "next") {
    records ??= network.follow({ account: receiver, from: 1 });
    return { state: "committed", id: (await (requested.pop() ?? records.next())).value.id };
  }

  records = undefined;
  network?.close();
  Object.assign(process.env, env);
  network = new Network(addresses, { timeout: timeoutMillis });
  await network.balance("dev0");
  return { state: "opened" };
}

async function resultOf(request) {
  try {
    const outcome = await call(request);
    return { ...outcome, state: outcome.state.replace("dropped", "failed"), text: inspect(outcome) };
  } catch (error) {
    return { state: "failed", text: inspect(error, { depth: 5 }) };
  }
}

for await (const line of createInterface(process.stdin)) {
  const request = JSON.parse(line);
  if ("frozenAt" in request) mock.timers.enable({ now: request.frozenAt * 1000 });

  const results = await Promise.all(Array.from({ length: 1 + request.copies }, () => resultOf(request)));
  mock.timers.reset();
  console.log(JSON.stringify(results));
}
network?.close();
