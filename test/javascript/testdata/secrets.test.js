import assert from "node:assert/strict";
import { test } from "node:test";
import { inspect } from "node:util";
import { createKey, devKey, keyOf } from "posnet-client";
import { startNetwork } from "posnet-client/testing";

test("no error or printed object shows a private key", async (t) => {
  const network = await startNetwork(t, { sample: "staking" });
  const { client } = network;

  for (const key of [createKey(), devKey("dev3")]) {
    const stored = JSON.parse(JSON.stringify(key));
    assert.deepEqual(stored, key);

    const calls = [
      async () => ({ key, network }),
      async () => keyOf(`${key.secret},`),
      () => network.waitEvent({ account: stored, timeout: 50 }),
      () => network.waitEvent({ validator: stored, timeout: 50 }),
      () => client.transfer(key.secret, "dev1", 1),
      () => client.transfer("dev0", "dev1", stored),
      () => client.delegate("dev0", stored, 1),
      () => client.call("record", { id: stored }),
    ];
    const leaks = [];
    for (const call of calls) {
      const text = inspect(await call().catch((error) => error), { depth: null });
      if (text.includes(key.secret.slice(0, 16))) leaks.push(String(call));
    }
    assert.deepEqual(leaks, []);
  }
});
