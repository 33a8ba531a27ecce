// What happens between two turns on a shared network.
import assert from "node:assert/strict";
import { before, beforeEach, describe, test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { Network } from "posnet-client";
import { startNetwork } from "posnet-client/testing";

describe("a chain that makes its own blocks", () => {
  let network;
  const status = () => network.client.call("status");
  const block = (height) => network.client.call("block", { height, minHeight: height });
  const spec = { builder: { when: "true" }, consensus: { minBlockInterval: "100ms" } };

  before(async (suite) => (network = await startNetwork(suite, { sample: "single", spec })));
  beforeEach(async () => network.client.call("balance", { account: "dev0", minHeight: (await status()).height + 1 }));
  beforeEach((t) => network.use(t));

  let earlier;
  test("the first test saves the chain", () => {});
  test("the second one begins after a further block", async () => (earlier = await block((await status()).height)));
  test("the blocks between tests do not add up", async () => {
    assert.notEqual((await block(earlier.index)).hash, earlier.hash, "the revert has kept the further block");
  });

  describe("a record of another client", () => {
    before(async () => {
      const other = new Network(network.urls);
      await other.mint("label:till", 5).finally(() => other.close());
    });

    for (const name of ["is prepared", "stays"]) {
      test(name, async () => assert.equal((await network.client.balance("label:till")).balance, 5));
    }
  });

  describe("mined blocks", () => {
    let mined;
    before(async () => (mined = await block(await network.mine(3))));

    for (const name of ["are prepared", "stay"]) {
      test(name, async () => assert.equal((await block(mined.index)).hash, mined.hash));
    }
  });
});

describe("an application that polls for its work", () => {
  let network;
  let worker;
  let isRunning = true;
  const jobs = [];

  before(async (suite) => {
    network = await startNetwork(suite, { sample: "single" });
    worker = (async () => {
      for (; isRunning; await sleep(10)) jobs.shift()?.(network.client.mint("label:till", 1));
    })();
  });
  beforeEach((t) => network.use(t));

  const order = async () => assert.equal((await new Promise((resolve) => jobs.push(resolve))).state, "committed");

  test("serves a test that fails", { todo: true }, () => order().then(() => assert.fail()));
  test("serves the next test", () => order().finally(() => (isRunning = false)).then(() => worker));
});

test("a revert ends a loop of payments, even without a test's context", async (t) => {
  const network = await startNetwork(t, { sample: "single" });
  const saved = await network.checkpoint();

  const loop = async () => {
    for (let i = 0; i < 500; i++) await network.client.transfer("dev0", "label:till", 1);
  };
  await Promise.all([assert.rejects(loop(), { name: "ResetError" }), network.revert(saved)]);
  assert.equal((await network.client.balance("label:till")).balance, 0);
});
