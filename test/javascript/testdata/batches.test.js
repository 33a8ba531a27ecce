// Concurrent calls of one key share requests. test/clients has the situations that all clients share.
import assert from "node:assert/strict";
import { AsyncLocalStorage } from "node:async_hooks";
import { test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { RejectedError, createKey } from "posnet-client";
import { expect, fundedKey, open, tokens } from "./fixture.js";

/** A node that makes no blocks. */
const idleURL = process.env.IDLE_URL;

const times = (count, call) => Array.from({ length: count }, (_, i) => call(i));

/** Returns the requests of a client from now on, by operation. merge can take the place of that operation. */
async function intercept(network, merge = (send) => send()) {
  const client = await network.client();
  const original = client.call.bind(client);
  const requests = { balance: [], merge: [], pool: [], record: [] };

  client.call = (op, args) => {
    requests[op]?.push(args);
    return op === "merge" ? merge(() => original(op, args), requests.merge.length) : original(op, args);
  };
  return requests;
}

/** Returns the amounts of an account's records that the next block can take. A reading has 0. */
async function readyAmounts(network, name) {
  const { account, pendingNonce, queued = 0 } = await network.balance(name);
  const { pool } = await network.call("pool", { limit: 10_000 });
  const own = pool.filter(({ sender, author }) => (sender ?? author) === account).sort((a, b) => a.nonce - b.nonce);

  assert.deepEqual([pendingNonce, queued], [own.length, 0]);
  return own.map(({ amount = 0 }) => amount);
}

test("concurrent payments share the balance, the merges and the wait", async (t) => {
  const network = open(t, idleURL);
  const requests = await intercept(network);

  const outcomes = times(450, () => network.transfer("dev5", "dev1", 1));
  while (requests.merge.length < 3 || requests.balance.length < 5) await sleep(10); // the calls wait for a block
  network.close();

  for (const outcome of await Promise.all(outcomes)) expect(outcome, "unknown", /closed/);
  assert.deepEqual(requests.merge.map(({ pool }) => pool.length), [1, 400, 49]);
  assert.equal(requests.balance.filter((args) => "minHeight" in args).length, 1);
  assert.equal(requests.record.length, 0);
});

test("a loop that does not wait reads the pool only for records that it has not sent", async (t) => {
  const [network, other] = [open(t, idleURL), open(t, idleURL)];
  const key = createKey();
  const requests = await intercept(network);
  const pay = (client, amount) => client.transfer(key, "dev1", amount, { wait: false });

  for (let i = 0; i < 20; i++) expect(await network.transfer("dev0", key, 5, { wait: false }), "pooled");
  assert.equal(requests.pool.length, 0);

  for (let i = 0; i < 20; i++) expect(await pay(network, 1), "pooled");
  assert.equal(requests.pool.length, 1);

  expect(await pay(other, 70), "pooled");
  expect(await pay(network, 11), "dropped", /has 10 after/);
  expect(await pay(network, 10), "pooled");
  expect(await pay(network, 1), "dropped", /has 0 after/);
});

test("calls that wait share their requests with calls that do not", async (t) => {
  const network = open(t);
  const key = await fundedKey(100, network);
  const requests = await intercept(network);

  const outcomes = await Promise.all(times(100, (i) => network.transfer(key, "dev1", 1, { wait: i % 10 !== 5 })));

  outcomes.forEach((outcome, i) => expect(outcome, i % 10 === 5 ? "pooled" : "committed"));
  assert.deepEqual([requests.merge.length, requests.pool.length], [2, 0]);
});

test("unpayable calls share a read of the pool, but no later call relies on it", async (t) => {
  const [network, other] = [open(t, idleURL), open(t, idleURL)];
  const key = createKey();
  const requests = await intercept(network);
  const pay = (amount, wait = false) => network.transfer(key, "dev1", amount, { wait });

  // A call that waits cannot spend income that is still in the pool.
  expect(await other.transfer("dev0", key, 20, { wait: false }), "pooled");
  const outcomes = await Promise.all(times(63, (i) => pay(i % 3 === 1 ? 21 : 1, i % 3 === 2)));

  outcomes.forEach((outcome, i) => expect(outcome, i % 3 === 0 && i < 60 ? "pooled" : "dropped"));
  assert.equal(requests.pool.length, 1);

  expect(await other.transfer("dev0", key, 5, { wait: false }), "pooled");
  expect(await pay(6), "dropped", /has 5 after/);
  expect(await pay(5), "pooled");
});

test("a call that does not wait counts the records that a waiting call has ignored", async (t) => {
  const [network, other] = [open(t, idleURL), open(t, idleURL)];
  const { balance } = await network.balance("dev7");
  expect(await other.transfer("dev7", "dev1", balance - 3, { wait: false }), "pooled");

  const waiting = network.transfer("dev7", "dev1", 1);
  const outcomes = await Promise.all([3, 2].map((amount) => network.transfer("dev7", "dev1", amount, { wait: false })));
  network.close();

  expect(outcomes[0], "dropped", /has 2 after/);
  expect(outcomes[1], "pooled");
  expect(await waiting, "unknown", /closed/);
});

test("the proofs of a connection share its genesis", async (t) => {
  const network = open(t);
  const outcomes = await Promise.all(times(3, () => network.transfer("dev0", "dev1", 1)));
  const client = await network.client();
  const call = t.mock.method(client, "call");

  for (const { id } of outcomes) await client.verifyRecord(id);
  assert.equal(call.mock.calls.filter(({ arguments: [op] }) => op === "genesis").length, 1);
});

test("each call signs once, in order and in its own context, whatever becomes of its neighbors", async (t) => {
  const network = open(t, idleURL);
  const context = new AsyncLocalStorage();
  const aborted = new AbortController();
  const signed = [];

  const pay = (amount) => network.transfer("dev2", "dev1", amount, {
    wait: false,
    data: amount === 3 ? "x".repeat(65) : undefined,
    signal: amount === 5 ? aborted.signal : undefined,
    onpending() {
      signed.push(context.getStore());
      if (amount === 2) throw new Error("the disk is full");
      if (amount === 6) aborted.abort();
    },
  });
  const outcomes = times(7, (i) => context.run(i + 1, pay, i + 1).then(({ state }) => state, () => "thrown"));

  const states = await Promise.all(outcomes);
  assert.deepEqual(states, ["pooled", "thrown", "dropped", "pooled", "dropped", "pooled", "pooled"]);
  assert.deepEqual(signed, [1, 2, 3, 4, 5, 6, 7]);
  assert.deepEqual((await readyAmounts(network, "dev2")).filter(Boolean), [1, 4, 6, 7]);
});

test("a refused record takes neither the tokens of a later one, nor a nonce if it is the last", async (t) => {
  const network = open(t, idleURL);
  const { balance } = await network.balance("dev3");
  const pay = (amount, data) => network.transfer("dev3", "dev1", amount, { wait: false, data });
  const tooLong = "x".repeat(65);

  const outcomes = await Promise.all([pay(balance, tooLong), pay(balance), pay(0, tooLong), pay(0, tooLong)]);
  assert.deepEqual(outcomes.map(({ state }) => state), ["dropped", "pooled", "dropped", "dropped"]);
  assert.deepEqual(await readyAmounts(network, "dev3"), [balance]);
});

test("an overloaded node gets the same records again, except for one whose call has ended", async (t) => {
  const network = open(t, idleURL);
  const aborted = new AbortController();

  // The sixth merge is the reading that fills the gap.
  await intercept(network, async (send, number) => {
    if ([2, 3, 6].includes(number)) throw new RejectedError(429, "the pool is full");
    return send();
  });

  let signatures = 0;
  const options = { wait: false, onpending: () => signatures++ };
  const impatient = { ...options, signal: aborted.signal, onprogress: () => aborted.abort() };
  const pay = (i) => network.transfer("dev4", "dev1", i + 1, i === 2 ? impatient : options);
  const outcomes = await Promise.all(times(5, pay));

  expect(outcomes[2], "dropped", /the pool is full/);
  assert.equal(signatures, 5);
  assert.deepEqual(await readyAmounts(network, "dev4"), [1, 2, 0, 4, 5]);
});

test("calls that wait together notice that the node has dropped a record", async (t) => {
  const [network, other] = [open(t), open(t)];
  const key = await fundedKey(10, network, other);

  // The funds are checked before another program spends most of them. Only the first call sees the conflict.
  let rival;
  await intercept(network, async (send) => {
    await (rival ??= other.transfer(key, "dev1", 8));
    return send();
  });

  const outcomes = await Promise.all([1, 5, 1].map((amount) => network.transfer(key, "dev1", amount)));
  expect(outcomes[1], "dropped", /amount is 5/);

  const paid = outcomes.filter(({ state }) => state === "committed").length;
  assert.equal(await tokens(network, key), 2 - paid);
  expect(outcomes[2], "committed");
});

test("records that were committed despite a 503 are not signed again", async (t) => {
  const [network, other] = [open(t), open(t)];
  const key = await fundedKey(100, network);

  let hasFailed = false;
  await intercept(network, async (send, number) => {
    await send();
    if (number === 1 || hasFailed) return;

    hasFailed = true;
    for (let account; !account || account.nonce < account.pendingNonce; await sleep(10)) {
      account = await other.balance(key);
    }
    throw new RejectedError(503, "the node is stopping");
  });

  let signatures = 0;
  const onpending = () => signatures++;
  const outcomes = await Promise.all(times(20, () => network.transfer(key, "dev1", 1, { onpending })));

  for (const outcome of outcomes) expect(outcome, "committed");
  assert.deepEqual([signatures, await tokens(network, key)], [20, 80]);
});

test("calls that end after a 503 are unknown", async (t) => {
  const network = open(t, idleURL);
  await intercept(network, async (send) => {
    await send();
    throw new RejectedError(503, "the node is stopping");
  });

  const outcomes = await Promise.all(times(5, () => {
    const call = new AbortController();
    return network.transfer("dev6", "dev1", 1, { signal: call.signal, onprogress: () => call.abort() });
  }));

  for (const outcome of outcomes) expect(outcome, "unknown", /stopping/);
  assert.deepEqual(await readyAmounts(network, "dev6"), [1, 1, 1, 1, 1]);
});
