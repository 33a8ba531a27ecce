import assert from "node:assert/strict";
import { test } from "node:test";
import { control, expect, open, storedTransfer, urls } from "./fixture.js";

test("a payment in a pruned block is neither dropped nor skipped", async (t) => {
  const pruning = open(t, urls[0]);
  const stored = await storedTransfer(pruning, "dev0", 1);
  const outcome = expect(await pruning.resolve(stored), "committed");

  for (let i = 0; i < 3; i++) expect(await pruning.transfer("dev1", "dev2", 1), "committed");
  for (const action of ["stop", "prune", "start"]) await control(action, 0);

  const payments = { account: "dev0", from: outcome.height };
  expect(await pruning.resolve(stored, { key: "dev0" }), "unknown", /pruned/);
  await assert.rejects(pruning.follow(payments).next(), { status: 404, reason: "Pruned" });

  const both = open(t);
  assert.deepEqual(await both.resolve(stored), outcome);
  assert.equal((await both.follow(payments).next()).value.id, outcome.id);
});
