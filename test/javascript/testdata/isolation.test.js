// A call belongs to the chain on which it began.
import assert from "node:assert/strict";
import { test } from "node:test";
import { startNetwork } from "posnet-client/testing";

test("random calls end with a revert or a reset", async (t) => {
  let state = Number(process.env.POSNET_TEST_SEED ?? 1);
  t.diagnostic(`to replay, set POSNET_TEST_SEED=${state}`);
  /** @param {number} limit */
  const random = (limit) => (state = (state * 48271 + 1) % (2 ** 31 - 1)) % limit;

  const network = await startNetwork(t, { sample: "staking", spec: { builder: { when: "manual" } } });
  const saved = await network.checkpoint();
  const calls = [
    () => network.client.transfer("dev0", "label:shop", 1, { wait: false }),
    () => network.client.transfer("dev1", "alice", 1, { wait: false }),
    () => network.client.mint("label:shop", 1, { wait: false }),
    () => network.client.delegate("dev1", "alice", 100, { wait: false }),
    () => network.mine(1 + random(200)),
    () => network.fault("delay 1ms"),
    () => network.set({ builder: { when: "true" } }),
    () => network.stop("dave"),
    () => network.start("dave"),
  ];

  for (const turn of ["at once", "after a response", "offline", "reset"]) {
    for (const validator of turn === "offline" ? network.validators : []) await network.stop(validator);

    const kinds = turn === "offline" ? calls.length - 4 : calls.length;
    const ended = Promise.allSettled(Array.from({ length: 30 }, () => calls[random(kinds)]()));
    if (turn === "after a response") await network.client.balance("dev0");
    await (turn === "reset" ? network.reset() : network.revert(saved));
    await ended;

    const later = await network.client.transfer("dev0", "label:shop", 7, { wait: false });
    const height = await network.mine();
    const { items } = await network.client.call("block", { height, ids: true });
    const sent = items.filter(({ type }) => type !== "signers");
    assert.deepEqual([height, sent.map(({ id }) => id)], [saved.height + 1, [later.id]], turn);

    const { faults, peers } = await network.client.call("status");
    assert.deepEqual([faults, peers], [undefined, 3], turn);
  }
});

test("only a revert that happens ends the calls", async (t) => {
  const network = await startNetwork(t);
  const saved = await network.checkpoint();

  const missing = () => assert.rejects(network.revert({ name: "missing", height: 0 }), /missing/);
  await Promise.all([network.client.mint("label:shop", 1), network.mine(3), network.waitHeight(2), missing()]);

  await network.stop("carol");
  await network.stop("dave");
  const calls = [network.set({ validators: [{ name: "bob", stake: 7 }] }), network.stop("bob"), network.mine()];
  await Promise.all([...calls.map((call) => assert.rejects(call, { name: "ResetError" })), network.revert(saved)]);
  assert.equal(await network.mine(), 1);
});
