// A hook imports the helper, as in a CommonJS file. Each suite's network must last for its tests, and then close.
import assert from "node:assert/strict";
import { before, describe, test } from "node:test";

for (const name of ["the suite that imports", "a later suite"]) {
  describe(name, () => {
    let network;

    before(async (suite) => {
      const { startNetwork } = await import("posnet-client/testing");
      network = await startNetwork(suite, { sample: "single" });
    });

    test("has an open network", async (t) => {
      await network.use(t);
      await network.client.mint("label:till", 5);
      assert.equal((await network.client.balance("label:till")).balance, 5);
    });
  });
}
