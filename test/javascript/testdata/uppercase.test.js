// Each hash, key and account that a caller passes has the same effect in upper case.
import assert from "node:assert/strict";
import { test } from "node:test";
import * as posnet from "posnet-client";
import { fundedKey, open, urls } from "./fixture.js";

const inUpperCase = (text) => text.toUpperCase();
const unchanged = (text) => text;

async function first(loop) {
  for await (const item of loop) return item;
}

test("hex digits in upper case", async (t) => {
  const network = open(t);
  const client = await network.client();
  const key = await fundedKey(10_000, network);
  const { account } = key;
  const uuid = "abcdef00-0000-0000-0000-00000000000a";

  const { networkId, genesis } = await client.genesis();
  const [{ key: validator, vrfKey }] = genesis.validators;
  const { id, height } = await network.delegate(key, validator, 1000);
  const proof = await client.verifyRecord(id);
  const { header, set, seed } = await client.verifyDraw(height);
  const { certificate } = proof;
  const vote = posnet.voteSignBytes(networkId, certificate);
  const output = posnet.verifyProof(vrfKey, seed, height, header.proof);

  const keyIn = (as) => ({ account: as(account), secret: as(key.secret) });
  const transferIn = (as) => ({ sender: as(account), receiver: as(validator), amount: 1 });
  const stakeIn = (as) => ({ type: "delegate", sender: as(account), validator: as(validator), amount: 100 });

  /** Returns a record from its block, without what differs between two calls. */
  async function stored(sending) {
    const sent = await sending;
    const { record } = await client.committed(sent.id ?? sent);
    return { ...record, t: 0, nonce: 0, signature: "", prev_hash: "" };
  }

  const calls = [
    (as) => open(t, urls, { networkId: as(networkId) }).call("block", { height }),
    (as) => open(t, [...urls, ...urls], { networkId: as(networkId) }).call("block", { height }),
    (as) => network.call("block", { hash: as(certificate.block) }),
    (as) => network.balance(as(account)).then((response) => response.account),
    (as) => network.history(as(account)).then((response) => response.records),
    (as) => network.delegations(as(account)).then((response) => response.delegations.length),
    (as) => first(network.follow({ account: as(account), from: 1 })),
    (as) => network.events({ validator: as(validator), to: height }).then((response) => response.events),

    (as) => stored(network.mint(as(account), 1)),
    (as) => stored(network.transfer(keyIn(as), as(validator), 1)),
    (as) => stored(network.delegate(keyIn(as), as(validator), 100)),
    (as) => stored(network.undelegate(keyIn(as), as(validator), 100)),
    (as) => stored(network.send(transferIn(as), keyIn(as))),
    (as) => stored(network.send(stakeIn(as), keyIn(as))),
    async (as) => {
      const { pending } = await network.transfer(key, validator, 1, { wait: false });
      return stored(network.resolve(pending, { key: keyIn(as) }));
    },

    (as) => stored(client.mint(as(account), 1)),
    (as) => stored(client.transfer(keyIn(as), as(validator), 1)),
    (as) => stored(client.send(transferIn(as), keyIn(as))),
    (as) => stored(client.send(stakeIn(as), keyIn(as))),
    (as) => client.committed(as(id)).then((response) => response.record),
    (as) => client.verifyRecord(as(id)),
    (as) => client.proofFile(as(id)),

    (as) => ({ ...posnet.keyOf(as(key.secret)) }),
    (as) => posnet.parseAccount(as(account)),
    (as) => posnet.devName(as(posnet.devKey("dev1").account)),
    (as) => posnet.isPublicKey(as(account)),
    (as) => posnet.recordId({ ...stakeIn(as), t: 1 }),
    (as) => posnet.recordId({ ...transferIn(as), receiver: as(uuid), t: 1 }),
    (as) => posnet.signRecord({ ...transferIn(as), t: 1 }, keyIn(as), as(networkId)).signature,
    (as) => posnet.verifySignature(as(certificate.signatures[0].signature), vote, as(validator)),
    (as) => posnet.voteSignBytes(as(networkId), certificate),
    (as) => posnet.certifiedStake(as(networkId), set, header, certificate),
    (as) => posnet.verifyPath({ ...proof, id: as(id) }, as(header.recordsRoot)),
    (as) => posnet.draw(as(seed), height, [{ key: validator, weight: 1000 }]),
    (as) => posnet.genesisSeed(as(seed), [as("a".repeat(64)), "b".repeat(64), as("c".repeat(64))]),
    (as) => posnet.nextSeed(as(seed), height, as(output)),
    (as) => posnet.verifyProof(as(vrfKey), as(seed), height, as(header.proof)),
  ];

  for (const call of calls) {
    await t.test(String(call), async () => assert.deepEqual(await call(inUpperCase), await call(unchanged)));
  }
});

test("the checks of form stay strict, and a label keeps its case", () => {
  const digits = "AB".repeat(32);

  assert.throws(() => posnet.unhex(digits), /lower case/);
  assert.equal(posnet.isKeyed(digits), false);
  assert.equal(posnet.parseAccount(`label:${digits}`), posnet.accountOf(digits));
});
