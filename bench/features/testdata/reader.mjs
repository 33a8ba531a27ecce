// Serves the requests of ../readers_test.go with the JavaScript client.
import { createInterface } from "node:readline";
import { Network } from "posnet-client";

const network = new Network(process.argv[2]);

/** @param {number} count */
async function follow(count) {
  const records = [];
  for await (const record of network.follow({ account: "dev0", from: 1 })) {
    if (records.push(record) === count) break;
  }
  return records;
}

/** @type {Record<string, (count: number, record: string) => Promise<unknown[]>>} */
const operations = {
  status: async () => [await network.call("status")],
  balance: async () => [await network.balance("dev0")],
  history: async (limit) => (await network.history("dev0", { limit })).records,
  blocks: async (limit) => (await network.call("blocks", { start: 0, limit })).blocks,
  events: async (limit) => (await network.events({ kinds: ["deposit"], limit })).events,
  follow,
  proof: async (_, record) => [await (await network.client()).verifyRecord(record)],
};

for await (const line of createInterface(process.stdin)) {
  const { op, count, record } = JSON.parse(line);
  console.log((await operations[op](count, record)).length);
}
network.close();
