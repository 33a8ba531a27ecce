// node:test reveals only the names of a test's ancestors, so the tests of this suite look like subtests of the test.
import { before, beforeEach, describe, test } from "node:test";
import { startNetwork } from "posnet-client/testing";

describe("the till", { concurrency: true }, () => {
  let network;
  let release;
  const released = new Promise((resolve) => (release = resolve));
  before(async (suite) => (network = await startNetwork(suite, { sample: "single" })));
  beforeEach((t) => network.use(t));

  test("refunds", () => released);
  describe("refunds", () => test("would undo the payments of the other", () => release()));
});
