// Runs under posnet up. Suites that run at once must not undo the payments of each other.
import assert from "node:assert/strict";
import { setTimeout as sleep } from "node:timers/promises";
import { startNetwork } from "posnet-client/testing";

const isVitest = Boolean(process.env.VITEST);
const runner = await import(isVitest ? "vitest" : "node:test");
const { beforeEach, describe, test } = runner;
const [beforeAll, afterAll] = isVitest ? [runner.beforeAll, runner.afterAll] : [runner.before, runner.after];
const concurrently = isVitest ? { concurrent: true } : { concurrency: true };

const networks = [];
afterAll(() => Promise.all(networks.map((network) => network.close())));

async function start(attach) {
  const network = await startNetwork(null, { attach, sample: "single" });
  networks.push(network);
  return network;
}

const balance = async ({ client }, account) => (await client.balance(account)).balance;

/** It polls, because code that awaits a promise of a test can count as part of that test. */
async function until(condition) {
  while (!condition()) await sleep(10);
}

describe("suites that each attach", concurrently, () => {
  let running = 0;

  for (const account of ["label:one", "label:two"]) {
    describe("a suite", () => {
      let network;
      beforeAll(async () => void (network = await start(true)));
      beforeEach((t) => network.use(t));

      test("has the network for itself", async () => {
        running++;
        await network.client.transfer("dev0", account, 50);
        await sleep(500);

        assert.deepEqual([running--, await balance(network, account)], [1, 50]);
      });
    });
  }
});

describe("a test that uses two attachments", () => {
  let both;
  beforeAll(async () => void (both = [await start(true), await start(true)]));
  beforeEach((t) => both[0].use(t));
  beforeEach((t) => both[1].use(t));

  for (const name of ["pays with both", "finds no earlier payment"]) {
    test(name, async () => {
      for (const { client } of both) await client.transfer("dev0", "label:both", 1);
      assert.equal(await balance(both[0], "label:both"), 2);
    });
  }
});

for (const attach of [true, false]) {
  describe(`a preparation during the turn of another suite, with attach: ${attach}`, concurrently, () => {
    let shared;
    let stage;
    beforeAll(async () => void (shared = await start(attach)));

    describe("the suite with the turn", () => {
      beforeEach((t) => shared.use(t));

      test("can still pay", async () => {
        stage = "has the turn";
        await until(() => stage === "has tried");
        await shared.client.transfer("dev0", "label:holder", 5).finally(() => (stage = "has paid"));

        assert.deepEqual([await balance(shared, "label:holder"), await balance(shared, "label:late")], [5, 0]);
      });
    });

    describe("the late suite", () => {
      let network;
      let results;

      beforeAll(async () => {
        await until(() => stage === "has the turn");
        network = attach ? await start(true) : shared;
        results = await Promise.allSettled([network.client.mint("label:late", 7), network.mine()]);

        stage = "has tried";
        await until(() => stage === "has paid");
      });
      beforeEach((t) => network.use(t));

      test("is refused, and can pay in its own turn", async () => {
        for (const { reason } of results) assert.match(String(reason), /would undo/);
        assert.equal((await network.client.mint("label:late", 7)).state, "committed");
      });
    });
  });
}
