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

  assert.equal((await network.delegations("alice")).delegations[0].name, "alice");
  expect(await network.transfer(key, "dev1", 1), "committed");
  assert.equal(await tokens(network, key), 9);
});

test("the stream of events has those of the pages", async (t) => {
  const network = open(t);
  const filter = { account: "dev1", validator: "alice", kinds: ["deposit", "bond"] };
  expect(await network.delegate("dev1", "alice", 70), "committed");

  const followed = [];
  for await (const event of network.followEvents({ ...filter, from: 1 })) {
    if (followed.push(event) === 2) break;
  }
  assert.deepEqual(followed.map(({ kind, amount }) => [kind, amount]), [["deposit", 70], ["bond", 70]]);

  const first = await network.events({ ...filter, limit: 1 });
  const second = await network.events({ ...filter, cursor: first.next });
  assert.deepEqual([...first.events, ...second.events], followed);
  assert(first.index.complete);

  for await (const event of network.followEvents({ ...filter, after: followed[0] })) {
    assert.deepEqual(event, followed[1]);
    break;
  }
  await assert.rejects(network.events({ kinds: ["reward"] }), { status: 400 });
  await assert.rejects(network.follow({ kinds: ["ban"] }).next(), TypeError);
});
