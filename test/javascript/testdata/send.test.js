import assert from "node:assert/strict";
import { test } from "node:test";
import { GENESIS, Network, accountOf, connect, createKey, dataText, keyOf, recordId, signRecord } from "posnet-client";
import { expect, fundedKey, open, otherURL, storedTransfer, tokens, urls } from "./fixture.js";

test("an address can be a URL object, but must not be empty", async (t) => {
  assert.equal((await open(t, new URL(`http://${urls[0]}/chain/`)).call("status")).name, "alice");
  for (const form of ["", []]) assert.throws(() => new Network(form), /address/);
});

test("data arrives unchanged, and only plain text counts as text", async (t) => {
  const network = open(t);
  const receiver = accountOf("cafe");
  const sent = ["<b>茶</b>", "\x1b[2J", "\u202eabc", Uint8Array.of(0xff, 0), "x".repeat(64)];
  for (const data of sent) expect(await network.transfer("dev0", receiver, 0, { data }), "committed");

  const first = await network.history(receiver, { limit: 3 });
  const second = await network.history(receiver, { cursor: first.next });
  const received = [...first.records, ...second.records].reverse().map(({ record }) => record.data);

  assert.deepEqual(received, sent.map((data) => Buffer.from(data).toString("hex")));
  assert.deepEqual(received.map(dataText), [sent[0], undefined, undefined, undefined, sent[4]]);
  await assert.rejects(network.history("dev1", { cursor: first.next }), { status: 400 });
});

test("names and keys work wherever an account does", async (t) => {
  const network = open(t);
  const { key } = await network.call("status");
  const own = createKey();

  for (const [name, account] of [["Alice", key], ["label:Shop", accountOf("Shop")], [own, own.account]]) {
    const { id, height } = expect(await network.transfer("dev3", name, 1), "committed");
    assert.equal((await network.history(account)).records[0].record.id, id);
    assert.equal((await network.history(name)).account, account);
    assert.equal((await network.balance(name)).account, account);

    for await (const { record } of network.follow({ account: name, from: height })) {
      assert.equal(record.id, id);
      break;
    }
  }

  for (const name of ["zoe", "label:", "Label:Shop"]) await assert.rejects(network.balance(name), /not an account/);
});

test("a single connection takes a key as the receiver", async (t) => {
  const client = await connect(urls[0]);
  t.after(() => client.close());
  const receiver = createKey();

  const id = await client.mint(receiver, 1);
  for await (const { record } of open(t).follow({ account: receiver.account, from: 1 })) {
    assert.equal(record.id, id);
    break;
  }
});

test("bad input moves no token and uses no nonce", async (t) => {
  const network = open(t);
  const key = await fundedKey(10, network);

  for (const amount of [-1, 1.5, "1", undefined, NaN, 2 ** 53]) {
    await assert.rejects(network.transfer(key, "dev1", amount), /amount is/);
  }
  await assert.rejects(network.transfer(key, "zoe", 1), /"zoe" is not an account/);
  await assert.rejects(network.transfer(key, "dev1", 1, { data: 7 }), /data is 7/);
  for (const options of ["invoice", 7, Uint8Array.of(1), { memo: "invoice" }]) {
    await assert.rejects(network.transfer(key, "dev1", 1, options), /options must be an object with only data, /);
  }
  await assert.rejects(network.transfer(key, "dev1", 1, { wait: "false" }), /wait is the string false/);
  await assert.rejects(network.mint(key.account, 1, { data: "invoice" }), /options/);
  await assert.rejects(network.transfer(key, "dev1", 1, { data: "x".repeat(4097) }), /ledger.maxDataBytes/);
  await assert.rejects(network.balance({ ...key, account: undefined }), /"\[object Object]" is not an account/);

  const transfer = { sender: key.account, receiver: "dev1", amount: 1 };
  for (const data of ["invoice", "AB", Uint8Array.of(10)]) {
    await assert.rejects(network.send({ ...transfer, data }, key), /lower-case hex/);
  }
  for (const record of [transfer, { ...transfer, sender: GENESIS }, { type: "reading", author: "dev1", bpm: 1 }]) {
    await assert.rejects(network.send(record, "dev0"), /the key must be/);
  }

  await assert.rejects(network.transfer(key.secret, "dev1", 1), (error) => !error.message.includes(key.secret));
  await assert.rejects(network.transfer(key, "dev1", 1, { signal: AbortSignal.abort() }), /nothing was sent/);
  await assert.rejects(network.call("merge", { pool: [] }), /only reads/);
  await assert.rejects(network.delegate(key, "alice", 1), /staking/);

  expect(await network.transfer(key, "dev1", 0), "dropped", /amount/);
  expect(await network.transfer(key, "cafe".padEnd(64, "0"), 1), "dropped", /receiver/);
  expect(await network.transfer(key, "dev1", 1, { data: "x".repeat(65) }), "dropped", /maxDataBytes/);
  expect(await open(t, otherURL).transfer("dev0", "dev1", 1, { data: "x" }), "dropped", /maxDataBytes/);
  expect(await network.mint(key.account, 1_000_001), "dropped", /amount/);

  const { balance, pendingNonce } = await network.balance(key.account);
  assert.deepEqual([balance, pendingNonce], [10, 0]);
});

test("equal payments of one key through two nodes all count once", async (t) => {
  const clients = urls.map((url) => open(t, url));
  const key = await fundedKey(100, ...clients);

  const outcomes = await Promise.all(Array.from({ length: 20 }, (_, i) => clients[i % 2].transfer(key, "dev1", 1)));
  const minHeight = Math.max(...outcomes.map((outcome) => expect(outcome, "committed").height));

  assert.equal(new Set(outcomes.map(({ id }) => id)).size, 20);
  assert.equal((await clients[0].call("balance", { account: key.account, minHeight })).balance, 80);
});

test("a key can be read from a file with a line end", () => {
  const key = createKey();

  for (const end of ["\n", "\r\n"]) assert.deepEqual({ ...keyOf(key.secret + end) }, { ...key });
  assert.throws(() => keyOf(`${key.secret}\n${key.secret}\n`), /32 bytes/);
});

test("one connection reports an invalid receiver as the node's rejection", async (t) => {
  const client = await connect(urls[0]);
  t.after(() => client.close());

  await assert.rejects(client.mint("nobody", 1), { status: 400 });
  await assert.rejects(client.transfer({ account: GENESIS }, undefined, 1), { status: 400 });
});

test("one connection fills the gap after an overdraft, but not one that the caller made", async (t) => {
  const client = await connect(urls[0]);
  t.after(() => client.close());
  const key = await fundedKey(100, open(t));

  const [overdraft, valid] = await Promise.all([500, 7].map((amount) => client.transfer(key, "dev1", amount)));
  await client.committed(valid);
  await assert.rejects(client.committed(overdraft), { status: 409 });

  const early = await client.send({ sender: key.account, receiver: key.account, amount: 1, nonce: 3 }, key);
  await assert.rejects(client.committed(early, { timeout: 300 }), /still pooled.*nonce/);
});

/** Returns a stored transfer with other values. */
function modified(pending, key, fields) {
  const record = signRecord({ ...pending.record, ...fields }, key, pending.networkId);
  return { ...pending, record, id: recordId(record) };
}

test("a dropped record cannot commit when its sender gets tokens", async (t) => {
  const network = open(t);
  const key = await fundedKey(10, network);
  const overdraft = modified(await storedTransfer(network, key, 1), key, { amount: 50 });

  expect(await network.resolve(overdraft), "unknown", /without a key/);
  expect(await network.resolve(overdraft, { key }), "dropped", /amount is 50/);

  expect(await network.mint(key.account, 90), "committed");
  await assert.rejects((await network.client()).call("merge", { pool: [overdraft.record] }), /nonce/);
  assert.equal(await tokens(network, key), 100);
});

test("a record behind a gap commits", async (t) => {
  const network = open(t);
  const key = await fundedKey(10, network);
  const third = modified(await storedTransfer(network, key, 1), key, { nonce: 2 });

  expect(await network.resolve(third, { key }), "committed");
  assert.equal(await tokens(network, key), 9);
});

test("a stored record pays at most once", async (t) => {
  const network = open(t);
  const key = await fundedKey(10, network);
  const stored = await storedTransfer(network, key, 3);
  const sameNonce = await storedTransfer(network, key, 4);

  const outcomes = await Promise.all(urls.map((url) => open(t, url).resolve(stored, { key })));
  assert.deepEqual(expect(outcomes[0], "committed"), outcomes[1]);
  assert.deepEqual(await network.resolve(stored), outcomes[0]);
  expect(await network.resolve(sameNonce, { key }), "dropped", /nonce 0/);

  await assert.rejects(network.resolve({ ...stored, id: sameNonce.id }), /damaged/);
  await assert.rejects(network.resolve(stored, { key: "dev0" }), /the key must be/);
  assert.equal(await tokens(network, key), 7);
});

test("a stored mint expires", async (t) => {
  const network = open(t);
  const { account } = await fundedKey(1, network);
  const { networkId } = await network.call("status");
  const record = { sender: GENESIS, receiver: account, amount: 1, t: Date.now() / 1000 - 3 * 3600 };

  expect(await network.resolve({ id: recordId(record), networkId, height: 0, record }), "dropped", /expired/);
});
