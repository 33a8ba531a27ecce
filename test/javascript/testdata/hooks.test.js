// On a chain that grows by itself, the blocks for which a hook has waited stay, whatever its suite is named.
// The blocks between the tests of a suite do not add up.
import assert from "node:assert/strict";
import { closeNetworks, startNetwork } from "posnet-client/testing";

const isVitest = Boolean(process.env.VITEST);
const runner = await import(isVitest ? "vitest" : "node:test");
const { beforeEach, describe, test } = runner;
const [beforeAll, afterAll] = isVitest ? [runner.beforeAll, runner.afterAll] : [runner.before, runner.after];

describe("a growing chain", () => {
  let network;
  const spec = { builder: { when: "true" }, consensus: { minBlockInterval: "100ms" } };
  const block = (height) => network.client.call("block", { height, minHeight: height });
  const nextBlock = async () => block((await network.client.call("status")).height + 1);

  beforeAll(async () => void (network = await startNetwork(null, { sample: "single", spec })));
  afterAll(() => closeNetworks());

  let beforeTurn;
  beforeEach(async () => void (beforeTurn = await nextBlock()));
  beforeEach((t) => network.use(t));

  function declareTests() {
    let awaited;
    let between;
    const isInChain = async ({ index, hash }) => (await block(index)).hash === hash;

    beforeAll(async () => void (awaited = await nextBlock().then(nextBlock)));

    test("the first test has the hook's block", async () => assert.ok(await isInChain(awaited)));
    test("so has the second", async () => {
      between = beforeTurn;
      assert.ok(await isInChain(awaited));
    });
    test("the block before the second is gone", async () => assert.ok(!(await isInChain(between))));
  }

  test("an earlier test", () => {});

  describe("a nested suite", declareTests);
  describe("a nested suite", declareTests);
  describe("its sibling", () => {
    test("an earlier test", () => {});
    describe("a nested suite", declareTests);
  });
});
