import { Network, accountOf, connect, dataText, devName } from "posnet-client";

export async function main(url: string): Promise<void> {
  const network = new Network([url]);
  const account = accountOf("shop");

  const outcome = await network.transfer("dev0", account, 5, { data: "tea", timeout: Infinity });
  if (outcome.state !== "committed") throw new Error(outcome.reason);

  const node = await connect(url);
  const proof = await node.verifyRecord(outcome.id);
  const balance: number = (await node.call("balance", { account })).balance;
  node.close();

  for await (const { record } of network.follow({ account, from: proof.header.height })) {
    if ("receiver" in record) {
      console.log(`${devName(record.sender)} paid ${record.amount} for ${dataText(record.data)}; balance ${balance}`);
    }
    network.close();
  }
}

// An empty storage returns null.
export async function resume(network: Network, bookmark: string | null, save: (bookmark: string) => void) {
  for await (const item of network.follow({ bookmark, signal: null, onheight: (_, next) => save(next) })) {
    save(item.bookmark);
  }
}
