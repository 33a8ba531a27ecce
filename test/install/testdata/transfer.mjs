import assert from "node:assert/strict";
import { test } from "node:test";
import { startNetwork } from "posnet-client/testing";

test("a transfer is final", async (t) => {
  const { client } = await startNetwork(t);

  await client.transfer("dev0", "dev1", 50);

  assert.equal((await client.balance("dev1")).balance, 1_000_050);
});
