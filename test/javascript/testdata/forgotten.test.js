// No hook closes this network, and the run must still end.
import { before, describe, test } from "node:test";
import { startNetwork } from "posnet-client/testing";

describe("a forgotten network", () => {
  let network;
  before(async () => (network = await startNetwork(null, { sample: "single" })));

  test("is open during its tests", () => network.mine());
});
