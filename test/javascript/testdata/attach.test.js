// Runs under posnet test, which has stopped alice.
import assert from "node:assert/strict";
import { test } from "node:test";
import { startNetwork } from "posnet-client/testing";

test("uses the given network, but does not control it", async (t) => {
  const network = await startNetwork(t, { attach: true, manifest: "does not apply" });
  assert.equal(network.urls.join(), process.env.POSNET_URLS);
  assert.deepEqual(network.validators, ["alice", "bob", "carol", "dave"]);
  assert.equal(network.canRevert, false);

  for (const method of ["fault", "stop", "start", "reset", "logs", "set", "checkpoint", "revert"]) {
    await assert.rejects(network[method]("bob"), /needs the test's own network/);
  }

  const { height } = await network.client.transfer(network.account(0), network.account(99).account, 5);
  assert.ok(await network.mine(3) >= height + 3);
});

test("the network outlives a test, and is used only on request", async (t) => {
  const [attached, own] = [await startNetwork(t, { attach: true }), await startNetwork(t)];
  await attached.waitHeight(4);

  assert.equal((await attached.client.balance("dev99")).balance, 5);
  assert.equal((await own.client.balance("dev99")).balance, 0);
  assert.equal(await own.mine(), 1);

  await attached.client.transfer("dev0", "dev1", 1); // ends the step
});
