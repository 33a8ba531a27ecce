// Sends each kind of record with the npm package of a release, and prints the account that has sent them.
import assert from "node:assert/strict";
import { Network, createKey } from "posnet-client";

const network = new Network(process.env.POSNET_URL);
const key = createKey();

const outcomes = [
  await network.mint(key.account, 100),
  await network.transfer(key, "dev50", 10, { data: "hello" }),
  await network.send({ type: "reading", author: key.account, bpm: 72 }, key),
  await network.delegate(key, "bob", 50),
  await network.undelegate(key, "bob", 20),
];
for (const outcome of outcomes) assert.equal(outcome.state, "committed", outcome.reason);

const { records } = await network.history(key.account);
assert.deepEqual(records.map((r) => r.id).reverse(), outcomes.map((o) => o.id));
assert.equal((await network.delegations(key.account)).delegations[0].name, "bob");
assert.equal((await network.transfer(key, "dev50", 1000)).state, "dropped");

console.log(JSON.stringify(key.account));
network.close();
