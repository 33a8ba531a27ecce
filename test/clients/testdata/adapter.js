// Makes the calls of ../adapter_test.go with the npm package.
import { createInterface } from "node:readline";
import { mock } from "node:test";
import { inspect } from "node:util";
import { Network, keyOf } from "posnet-client";

/** @type {Network | undefined} */
let network;
let records;
/** @type {Promise<unknown>[]} A loop begins with the request for its first record. */
const requested = [];

const nullsFor = (...names) => Object.fromEntries(names.map((name) => [name, null]));

async function first({ topic, from, bookmark, emptyBookmark, validator, endsAtHeight, atNextBlock, nulls }) {
  const options = atNextBlock ? {} : { from, bookmark: emptyBookmark ? "" : bookmark };
  if (validator) options.validator = validator;
  if (nulls) Object.assign(options, nullsFor("account", "after", "bookmark", "onheight", "onwait", "signal"));

  let reported;
  if (endsAtHeight) {
    const loop = new AbortController();
    options.signal = loop.signal;
    options.onheight = (_, next) => {
      reported = next;
      loop.abort();
    };
  }

  for await (const item of topic === "events" ? network.followEvents(options) : network.follow(options)) {
    return { state: "committed", height: item.height, index: item.index, bookmark: item.bookmark };
  }
  return { state: "committed", bookmark: reported };
}

async function print({ secret }) {
  const key = keyOf(secret);
  const errors = await Promise.allSettled([
    network.transfer(secret, "dev1", 1),
    network.transfer("dev0", JSON.stringify(key), 1),
    network.transfer("dev0", "dev1", secret),
    network.transfer("dev0", "dev1", 1, { data: { ...key } }),
  ]);

  // A browser's console knows no custom inspection.
  throw new Error(inspect([key, errors], { customInspect: false, depth: 5 }));
}

/** The number of calls of onpending so far. */
let callbacks = 0;
/** @type {Map<number, AbortController>} By the number of a callback. */
const cancelAt = new Map();

/** @param {number} cancelAfter */
function cancelingOptions(cancelAfter) {
  const controller = new AbortController();

  function onpending() {
    if (cancelAfter > 0) cancelAt.set(callbacks + cancelAfter, controller);
    cancelAt.get(++callbacks)?.abort();
  }
  return { signal: controller.signal, onpending };
}

async function call(request) {
  const { op, addresses, env, timeoutMillis, key, receiver, amount, data, noWait, pending, nulls } = request;
  const options = {
    ...(nulls && nullsFor("data", "wait", "timeout", "signal", "onpending", "onprogress")),
    ...(noWait && { wait: false }),
    ...(data && { data }),
    ...request.options,
  };

  if (op === "first") return first(request);
  if (op === "print") return print(request);
  if (op === "block") return { state: "committed", height: (await network.call("block", { height: 1 })).index };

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
  network = new Network(addresses, nulls ? nullsFor("networkId", "timeout") : { timeout: timeoutMillis });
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

  const calls = request.calls?.map((one) => ({ ...one, options: cancelingOptions(one.cancelAfter ?? 0) }));
  const results = await Promise.all((calls ?? Array(1 + request.copies).fill(request)).map(resultOf));
  mock.timers.reset();
  console.log(JSON.stringify(results));
}
network?.close();
