// Tests share a network: their own, or that of posnet up.
import assert from "node:assert/strict";
import { before, beforeEach, describe, test } from "node:test";
import { startNetwork } from "posnet-client/testing";

describe("concurrent tests", { concurrency: true }, () => {
  let network;
  before(async (suite) => {
    network = await startNetwork(suite, { attach: true });
    await network.mine(2);
  });
  beforeEach((t) => network.use(t));

  for (const name of ["first", "second"]) {
    test(name, async () => {
      assert.deepEqual(await network.checkpoint("seed"), { name: "seed", height: 2 });
      await network.client.mint("label:shop", 1);
      await network.revert("seed");
      await network.set({ builder: { when: "manual" } });
      assert.equal(await network.mine(), 3);
      await assert.rejects(network.reset());
    });

    test(`${name} failure`, { todo: true, timeout: 50 }, () => network.mine(5000));
  }

  test("parent", async (t) => {
    await network.mine();
    for (const name of ["a", "b"]) await t.test(name, async () => assert.equal(await network.mine(), 4));
  });
});

describe("a network that no hook closes", { skip: Boolean(process.env.POSNET_URLS) }, () => {
  let network;
  before(async () => {
    const names = ["sample", "spec", "manifest", "files", "program", "attach"];
    network = await startNetwork(null, Object.fromEntries(names.map((name) => [name, null])));
  });

  test("optional arguments accept null", async () => {
    await network.waitHeight(await network.mine(null), null);
    await network.waitHeight(1, { timeout: null });
    await assert.rejects(network.waitEvent({ kinds: null, from: null, timeout: 1 }, null), /no event/);

    const saved = await network.checkpoint(null);
    await network.deleteCheckpoint(saved);
    await assert.rejects(network.revert(saved));
  });

  test("an error names a wrong argument, or its limit", async () => {
    for (const method of ["fault", "set", "stop", "start", "checkpoint", "revert", "deleteCheckpoint"]) {
      await assert.rejects(network[method](5), /is the number 5/);
      await assert.rejects(network[method]("x ".repeat(2 ** 20)), /^.{0,200}limit.{0,200}$/);
    }
    for (const name of ["sample", "spec", "manifest", "files", "program"]) {
      await assert.rejects(startNetwork(null, { [name]: 5 }), new RegExp(`${name} is`));
    }
    await assert.rejects(startNetwork(null, { spec: "x".repeat(2 ** 21) }), /spec exceeds/);
  });
});
