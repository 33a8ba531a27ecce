import assert from "node:assert/strict";
import { test } from "node:test";
import { startNetwork } from "posnet-client/testing";

test("a test decides when blocks are made", async (t) => {
  const network = await startNetwork(t, { spec: 'builder: {when: "false"}', attach: true }); // no POSNET_URLS

  const third = network.waitHeight(3);
  assert.equal(await network.mine(2), 2);
  await assert.rejects(network.waitHeight(3, { timeout: 50 }), /no block 3 after 50 ms: .* height 2; .* call mine/);
  await assert.rejects(network.waitEvent({ kinds: ["join"], timeout: 50 }), /no event .*join.* height 2; .* call mine/);
  for (const filter of [{ kinds: ["jail"] }, { account: "dev1" }]) {
    await assert.rejects(network.waitEvent({ ...filter, timeout: 50 }), /^(?!.*mine).*staking/);
  }
  assert.equal(await network.mine(), 3);
  await third;

  const fourth = network.client.events({ to: 4, minHeight: 4 });
  await network.mine();
  assert.equal((await fourth).index.head, 4);

  await assert.rejects(network.mine(0), /blocks is the number 0/);
  await assert.rejects(network.waitHeight(3n), /height is the bigint 3/);
  await assert.rejects(network.waitHeight(3, 500), /must be an object/);
  await assert.rejects(network.waitEvent({ kind: "jail" }), /unknown option "kind"/);
  await assert.rejects(network.waitEvent({ kinds: ["gaol"], from: 9 }), { name: "RejectedError" });
  await assert.rejects(network.waitEvent({ validator: "dav" }, { timeout: 50 }), /dav is not among the validators/);

  const interrupted = assert.rejects(network.waitHeight(5), /closed or reset/);
  await network.reset();
  await interrupted;
  assert.equal(await network.mine(), 1);

  await network.fault("partition alice,bob --for 1h");
  await assert.rejects(network.mine(), /two thirds/);

  await network.close();
  await assert.rejects(network.mine(), /the network is closed/);
});

test("waits survive the restart of their node, and see a slash", async (t) => {
  const network = await startNetwork(t, { spec: { staking: { epochBlocks: 4 } } });
  const deposits = { kinds: ["deposit"], account: "dev0" };

  const { height } = await network.client.delegate("dev0", "bob", 2);
  const later = network.waitEvent({ ...deposits, from: height + 1 });
  await network.stop("alice");
  await network.client.delegate("dev0", "bob", 1);
  await network.start("alice");

  assert.equal((await later).amount, 1);
  assert.equal((await network.waitEvent(deposits)).amount, 2);

  await network.fault("equivocate dave --for 1h");
  const slashing = network.waitEvent({ kinds: ["slash"], validator: "dave" });
  while (!(await network.client.events({ kinds: ["slash"] })).events.length) await network.mine(5);
  assert.equal((await slashing).reason, "doubleSign");
});

test("a revert keeps the client, and ends its loops and waits", async (t) => {
  const network = await startNetwork(t);
  const { client } = network;
  await client.transfer("dev0", "dev1", 1);
  const prepared = await network.checkpoint();
  assert.equal(prepared.height, 1);

  await network.mine(5);
  const records = client.follow({ from: 1 });
  await records.next();
  const ended = [
    assert.rejects(records.next(), { name: "ResetError", message: /reverted/ }),
    assert.rejects(network.waitHeight(50), /reverted/),
  ];

  await network.revert(prepared);
  await Promise.all(ended);
  assert.equal((await client.balance("dev1")).head, 1);
  assert.equal(await network.mine(), 2);

  await assert.rejects(network.revert(Promise.resolve(prepared)), /await network.checkpoint/);
  await network.reset();
  await assert.rejects(network.revert(prepared), /a reset has deleted it/);
});
