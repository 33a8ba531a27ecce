import type { Client, Network } from "posnet-client";

export async function mistakes(network: Network, node: Client): Promise<void> {
  await network.transfer("dev0", "dev1", "5"); // error: an amount is a number
  await network.transfer("alice", "dev1", 5); // error: not a key
  await network.transfer("dev0", "dev1", 5, { memo: "tea" }); // error: the option is data
  await network.undelegate("dev0", "alice", "half"); // error: a number or all

  await network.call("status");
  await network.call("polo"); // error: no such operation
  await network.call("balance"); // error: the account is missing
  await network.call("merge", { pool: [] }); // error: not a read
  await node.call("pool", { limmit: 3 }); // error: no such argument

  console.log((await node.call("status")).heigth); // error: no such field
  console.log((await network.balance("dev0")).balance.length); // error: a number
  console.log((await network.mint("dev0", 5)).height); // error: it may not be committed
  console.log((await network.history("dev0")).records[0].record.receiver); // error: it may not be a transfer
}
