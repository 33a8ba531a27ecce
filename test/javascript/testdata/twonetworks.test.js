// Two shared networks of one process each keep the code of a test that has timed out off their chains.
import assert from "node:assert/strict";
import { before, beforeEach, describe, test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { startNetwork } from "posnet-client/testing";

describe("two networks", () => {
  let early;
  let late;
  before(async (suite) => {
    early = await startNetwork(suite, { sample: "single" });
    late = await startNetwork(suite, { sample: "single" });
  });
  beforeEach((t) => early.use(t));

  test("only one has had turns", () => {});
  test("and a further one", () => {});

  describe("both", () => {
    let isNextTest = false;
    let leftover;
    beforeEach((t) => late.use(t));

    const payAll = () => Promise.allSettled([early, late].map(({ client }) => client.mint("label:shop", 1)));

    async function payLater() {
      while (!isNextTest) await sleep(10);
      return payAll();
    }

    test("a timeout", { todo: true, timeout: 50 }, () => (leftover = payLater()));
    test("after the timeout", async () => {
      isNextTest = true;

      assert.deepEqual((await leftover).map(({ reason }) => reason?.name), ["ResetError", "ResetError"]);
      assert.deepEqual((await payAll()).map(({ value }) => value?.state), ["committed", "committed"]);
    });
  });
});
