// PROGRAM is a posnet that lacks the newer commands.
import assert from "node:assert/strict";
import { test } from "node:test";
import { startNetwork } from "posnet-client/testing";

test("an error says what the program is too old for", async (t) => {
  const network = await startNetwork(t, { program: process.env.PROGRAM });

  for (const [method, argument] of Object.entries({ mine: 1, set: {}, checkpoint: null, revert: "seed" })) {
    await assert.rejects(network[method](argument), new RegExp(`too old for ${method}`));
  }
});
