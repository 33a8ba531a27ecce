/* global afterEach, expect, test */
const { closeNetworks, startNetwork } = require("posnet-client/testing");

const timeout = 120_000; // Jest's default is too short for a busy host

afterEach(closeNetworks, timeout);

test("the network starts", async () => {
  const network = await startNetwork();

  expect(network.validators).toContain("alice");
}, timeout);
