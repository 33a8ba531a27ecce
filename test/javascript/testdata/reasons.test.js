import assert from "node:assert/strict";
import { describe, test } from "node:test";
import { recordId, signRecord } from "posnet-client";
import { expect, fundedKey, open, startProxy, tokens, urls } from "./fixture.js";

const dialects = JSON.parse(process.env.DIALECT_URLS);

for (const [name, url] of Object.entries(dialects)) {
  test(`${name}: a lost nonce pays once, and another rejection is final`, async (t) => {
    const network = open(t, url);
    const other = open(t);
    const key = await fundedKey(100, network);

    let rival;
    const onpending = () => (rival ??= other.transfer(key, "dev1", 10));
    expect(await network.transfer(key, "dev1", 1, { onpending }), "committed");
    expect(await network.transfer(key, "dev1", 1, { data: "x".repeat(65) }), "dropped");

    assert.equal(await tokens(network, key), 89);
  });

  test(`${name}: a record that was dropped for a lower nonce commits, and an overdraft does not`, async (t) => {
    const network = open(t, url);
    const key = await fundedKey(200, network);
    const { networkId, height } = await network.call("status");

    // The pool keeps a hundred records behind a dropped one.
    const pool = Array.from({ length: 102 }, (_, nonce) => {
      const record = { sender: key.account, receiver: key.account, amount: nonce ? 1 : 201, nonce, t: 1 };
      return signRecord(record, key, networkId);
    });
    const client = await network.client();
    await client.call("merge", { pool });
    await assert.rejects(client.committed(recordId(pool[101])), { status: 409 });

    const resolve = (record) =>
      network.resolve({ id: recordId(record), networkId, height, record, signer: key.account }, { key });
    expect(await resolve(pool[0]), "dropped");
    expect(await resolve(pool[101]), "committed");
  });

  test(`${name}: errors have their reasons`, async (t) => {
    const client = await open(t, url).client();
    await assert.rejects(client.call("dance"), { status: 404, reason: "UnknownOperation" });
  });
}

test("a mint with a wrong clock counts once", async (t) => {
  const key = await fundedKey(1, open(t));
  const now = Date.now();
  t.mock.method(Date, "now", () => now + 86_400_000);

  for (const url of Object.values(dialects)) expect(await open(t, url).mint(key.account, 1), "committed");
  assert.equal(await tokens(open(t), key), 1 + Object.keys(dialects).length);
});

/** Returns the first reason for which a loop waits, and ends the loop. */
function firstWait(network, method, options) {
  return new Promise((onwait, reject) => {
    network[method]({ ...options, onwait }).next().then(reject, reject);
  }).finally(() => network.close());
}

describe("loops do not wait in silence", { concurrency: true }, () => {
  for (const method of ["follow", "followEvents"]) {
    test(`${method}: a position beyond the head is an error`, async (t) => {
      const network = open(t);
      const { height } = await network.call("status");

      const positions = [{ from: height + 2 }, { after: { height: height + 1, index: 0 } }];
      await Promise.all(positions.map((position) => assert.rejects(network[method](position).next(), RangeError)));
    });

    test(`${method}: with a pinned id, the nodes merely lag`, async (t) => {
      await assert.rejects(open(t)[method]({ from: 5000, onwait() {} }).next(), /to wait, set networkId/);

      const { networkId } = await open(t).call("status");
      assert.match(await firstWait(open(t, urls, { networkId }), method, { from: 5000 }), /beyond the newest block/);
    });

    test(`${method}: a node that hangs is reported`, async (t) => {
      const proxy = await startProxy(t, urls[0]);
      const onheight = () => (proxy.onresponse = () => {});
      assert.match(await firstWait(open(t, proxy.url), method, { onheight }), /does not respond/);
    });
  }
});
