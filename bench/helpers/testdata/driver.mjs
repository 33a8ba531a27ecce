// Times the operations of ../helpers_test.go with the JavaScript helper, or with anvil.
import { spawn } from "node:child_process";
import { createInterface } from "node:readline";
import { startNetwork } from "posnet-client/testing";

async function startPosnet(program, sample) {
  const network = await startNetwork(null, { program, sample: sample || undefined });
  const height = async () => (await network.client.call("status")).height;
  await height();
  let saved;

  return {
    height,
    transfer: () => network.client.transfer("dev0", "dev1", 1),
    mine1: () => network.mine(1),
    mine200: () => network.mine(200),
    checkpoint: async () => (saved = await network.checkpoint()),
    revert: () => network.revert(saved).then(height),
    close: () => network.close(),
  };
}

async function startAnvil(program) {
  const child = spawn(program, ["--host", "127.0.0.1", "--port", "0"], { stdio: ["ignore", "pipe", "inherit"] });
  process.on("exit", () => child.kill());

  const address = await new Promise((resolve) => {
    createInterface(child.stdout).on("line", (line) => {
      if (line.startsWith("Listening on ")) resolve(line.split(" ")[2]);
    });
  });

  async function call(method, ...params) {
    const body = JSON.stringify({ jsonrpc: "2.0", id: 1, method, params });
    const headers = { "content-type": "application/json" };
    const { result, error } = await (await fetch(`http://${address}`, { method: "POST", headers, body })).json();
    if (error) throw new Error(`${method}: ${error.message}`);
    return result;
  }

  const [from, to] = await call("eth_accounts");
  let saved;

  return {
    height: async () => Number(await call("eth_blockNumber")),
    transfer: () => call("eth_sendTransactionSync", { from, to, value: "0x1" }),
    mine1: () => call("anvil_mine", 1),
    mine200: () => call("anvil_mine", 200),
    checkpoint: async () => (saved = await call("evm_snapshot")),
    revert: () => call("evm_revert", saved),
    close: () => child.kill(),
  };
}

const [subject, program, sample] = process.argv.slice(2);
const start = subject === "anvil" ? startAnvil : startPosnet;
let network;

for await (const operation of createInterface(process.stdin)) {
  const began = performance.now();
  if (operation === "start") network = await start(program, sample);
  else await network[operation]();

  const millis = performance.now() - began;
  console.log(JSON.stringify({ millis, height: await network.height() }));
}
await network?.close();
