// Is compiled as an ES module and as CommonJS.
import { Network } from "posnet-client";
import { closeNetworks, startNetwork } from "posnet-client/testing";

export async function main(): Promise<number> {
  const network = await startNetwork(null, { sample: "staking", spec: { staking: {} }, attach: true });
  const client: Network = network.client;

  await client.transfer(network.account(0), "dev1", 5, { data: new ArrayBuffer(1) });
  const sent = await client.transfer("dev0", "dev1", 5, { wait: false });
  if (sent.state === "pooled") await client.resolve(sent.pending);

  // @ts-expect-error: a call that waits never ends as pooled
  if ((await client.mint("dev0", 5)).state === "pooled") return 0;

  await network.waitHeight(await network.mine(3), { timeout: 1000 });
  const { amount } = await network.waitEvent({ kinds: ["payout"], from: 2 });

  // @ts-expect-error: no such kind
  await network.waitEvent({ kinds: ["payday"] });

  await closeNetworks();
  return amount;
}
