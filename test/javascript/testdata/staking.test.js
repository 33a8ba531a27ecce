import assert from "node:assert/strict";
import { test } from "node:test";
import { accountOf, recordId } from "posnet-client";
import { expect, fundedKey, open, tokens } from "./fixture.js";

test("a delegation earns rewards, and unbonds", async (t) => {
  const network = open(t);
  const delegationAfter = async (outcome) => {
    await network.call("staking", { minHeight: expect(outcome, "committed").height + 8 });
    return (await network.delegations("dev0")).delegations[0];
  };

  const bonded = await delegationAfter(await network.delegate("dev0", "alice", 500_000));
  assert(bonded.tokens > 500_000, JSON.stringify(bonded));

  const reduced = await delegationAfter(await network.undelegate("dev0", bonded.validator, 100));
  assert.equal(reduced.unbonding.length, 1);

  const ended = await delegationAfter(await network.undelegate("dev0", "alice", "all"));
  assert.equal(ended.tokens, 0);

  const { items: [signers] } = await network.call("block", { height: -1, ids: true, times: true });
  assert.equal(recordId(signers), signers.id);
});

test("invalid staking records move no token, and leave no gap", async (t) => {
  const network = open(t);
  const key = await fundedKey(10, network);

  await assert.rejects(network.delegate(key, "zoe", 1), /no validator "zoe": use alice/);
  await assert.rejects(network.undelegate(key, "alice"), /amount is/);
  expect(await network.delegate(key, accountOf("zoe"), 1), "dropped", /validator/);
  expect(await network.delegate(key, "alice", 0), "dropped", /amount/);
  expect(await network.delegate(key, "alice", 2 ** 53 - 1), "dropped", /the sender has 10/);
  expect(await network.undelegate(key, "alice", "all"), "dropped");

  expect(await network.transfer(key, "dev1", 1), "committed");
  assert.equal(await tokens(network, key), 9);
});
