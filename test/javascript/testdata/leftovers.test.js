// The cleanups of a test, and its loops of payments or mining, must not change the chain of a later test.
import assert from "node:assert/strict";
import { before, beforeEach, describe, test } from "node:test";
import { startNetwork } from "posnet-client/testing";

const calls = {
  transfer: (network) => network.client.transfer("dev0", "label:shop", 1),
  mint: (network) => network.client.mint("label:shop", 1),
  "transfer without waiting": (network) => network.client.transfer("dev0", "label:shop", 1, { wait: false }),
  mine: (network) => network.mine(),
};

for (const [name, call] of Object.entries(calls)) {
  describe(name, () => {
    let network;
    let leftover;
    before(async (suite) => (network = await startNetwork(suite, { sample: "single" })));
    beforeEach((t) => network.use(t));

    async function loop() {
      for (let i = 0; i < 500; i++) await call(network);
    }

    async function expectPreparedChain() {
      await Promise.allSettled([leftover]);

      const { balance, head } = await network.client.balance("label:shop");
      assert.deepEqual({ balance, head }, { balance: 0, head: 0 });
    }

    test("a cleanup", (t) => t.after(() => call(network)));
    test("after the cleanup", expectPreparedChain);

    test("a timeout in a loop", { todo: true, timeout: 50 }, () => (leftover = loop()));
    test("after the timeout", expectPreparedChain);

    test("a failure next to a loop", { todo: true }, () => {
      leftover = loop();
      return Promise.all([leftover, network.waitHeight(2).then(() => assert.fail())]);
    });
    test("after the failure", expectPreparedChain);

    test("a forgotten payment", () => void network.client.transfer("dev0", "label:shop", 1));
    test("after the payment", expectPreparedChain);
  });
}

test("a test can use a network that ends with it", async (t) => {
  const network = await startNetwork(t, { sample: "single" });
  await network.use(t);
  assert.equal(await network.mine(), 1);
});
