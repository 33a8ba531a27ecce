import assert from "node:assert/strict";
import { test } from "node:test";
import { GENESIS, createKey, recordId } from "posnet-client";
import { control, expect, open, startProxy, urls } from "./fixture.js";

/** Sends transfers to a new account, and some to another. It returns their ids in the order of the chain. */
async function pay(network, account, count) {
  const payments = Array.from({ length: count }, () => network.transfer("dev0", account, 1));
  expect(await network.transfer("dev1", "dev2", 1), "committed");

  return (await Promise.all(payments)).map((outcome) => expect(outcome, "committed").id);
}

async function take(records, count, each) {
  const ids = [];
  for await (const entry of records) {
    assert.equal(recordId(entry.record), entry.id);
    if (ids.push(entry.id) === count) break;
    await each?.(entry);
  }
  return ids;
}

test("each record arrives once and in order, across lost connections and a restart", async (t) => {
  const network = open(t);
  const proxy = await startProxy(t, urls[0]);
  const { account } = createKey();

  const sent = await pay(network, account, 5);
  const received = take(open(t, proxy.url).follow({ account, from: 1 }), 15, proxy.cut);
  sent.push(...await pay(network, account, 5));
  await control("stop", 0);
  await control("start", 0);
  sent.push(...await pay(network, account, 5));

  assert.deepEqual(await received, sent);
});

test("a loop resumes within a block", async (t) => {
  const network = open(t);
  const { account } = createKey();
  const pool = [1, 2, 3].map((amount) => ({ sender: GENESIS, receiver: account, amount }));
  await (await network.client()).call("merge", { pool });

  const positions = [];
  const all = await take(network.follow({ account, from: 1 }), 3, (entry) => positions.push(entry));

  assert.equal(positions[0].height, positions[1].height);
  assert.deepEqual(await take(network.follow({ account, after: positions[0] }), 2), all.slice(1));
});

test("a loop without a start sees only new records, and ends with its client", async (t) => {
  const network = open(t);
  const { account } = createKey();
  await pay(network, account, 1);

  let records;
  let first;
  await new Promise((onheight) => {
    records = network.follow({ account, from: null, onheight });
    first = records.next();
  });
  const [id] = await pay(network, account, 1);
  assert.equal((await first).value.id, id);

  const second = records.next();
  network.close();
  assert.equal((await second).done, true);
});

test("a slow loop disconnects, and misses nothing", async (t) => {
  const network = open(t);
  const proxy = await startProxy(t, urls[0]);
  const { account } = createKey();

  const records = open(t, proxy.url).follow({ account, from: 1 });
  await pay(network, account, 1);
  await records.next();

  const pool = Array(2100).fill({ sender: GENESIS, receiver: account, amount: 1 });
  const merged = await (await network.client()).call("merge", { pool });
  await proxy.firstEnd;
  const sent = [...merged.records.map(({ id }) => id), ...await pay(network, account, 1)];

  assert.deepEqual((await take(records, sent.length)).sort(), sent.sort());
});

test("an invalid start is an error", async (t) => {
  const network = open(t);

  await assert.rejects(network.follow({ from: -1 }).next(), { status: 400 });
  await assert.rejects(network.follow({ after: { height: 1 } }).next(), /index/);
  for (const options of ["dev1", { height: 1 }]) await assert.rejects(network.follow(options).next(), /options/);
  await assert.rejects(network.follow({ account: "" }).next(), /not an account/);
});
