// Is like reader/main.go for the npm package of a release. It also verifies the first record of each type.
import assert from "node:assert/strict";
import { Network, parseAccount, recordId, verifyDoubleSign } from "posnet-client";

const network = new Network(process.env.POSNET_URL);
const last = parseAccount(process.argv[2]);
const ids = { follow: [], blocks: [] };

const verifiedTypes = new Set();
let head;
for await (const { id, height, record } of network.follow({ from: 1 })) {
  ids.follow.push(recordId(record));
  head = height;
  if (record.receiver === last) break;

  if (verifiedTypes.has(record.type)) continue;
  verifiedTypes.add(record.type);

  const client = await network.client();
  if (record.type === "evidence") verifyDoubleSign(record.doubleSign, (await client.genesis()).networkId);
  assert.equal((await client.verifyRecord(id)).height, height);
}

const client = await network.client();
assert.equal((await client.verifyDraw(head)).header.height, head);

for (let start = 0; start < head; start += 100) {
  const limit = Math.min(head - start, 100);
  const { blocks } = await network.call("blocks", { start, limit, ids: true, times: true });
  for (const item of blocks.flatMap((block) => block.items)) {
    if (item.type !== "signers") ids.blocks.push(recordId(item));
    assert.equal(recordId(item), item.id);
  }
}

console.log(JSON.stringify(ids));
network.close();
