import assert from "node:assert/strict";
import { once } from "node:events";
import net from "node:net";
import { Network, createKey } from "posnet-client";

export const urls = process.env.POSNET_URLS.split(",");
export const otherURL = process.env.OTHER_URL;

/** Returns a client that is closed after the test. */
export function open(t, addresses = urls, options = {}) {
  const network = new Network(addresses, options);
  t.after(() => network.close());
  return network;
}

/** Asserts the state of an outcome, and returns the outcome. */
export function expect(outcome, state, reason) {
  assert.equal(outcome.state, state, JSON.stringify(outcome));
  if (reason) assert.match(outcome.reason, reason);
  return outcome;
}

/** Returns a new key whose tokens all the clients see. */
export async function fundedKey(amount, network, ...others) {
  const key = createKey();
  const { height } = expect(await network.mint(key.account, amount), "committed");

  for (const other of others) await other.call("balance", { account: key.account, minHeight: height });
  return key;
}

export const tokens = async (network, { account }) => (await network.balance(account)).balance;

/** Returns what a program has stored if it crashes just before it sends a transfer. */
export async function storedTransfer(network, key, amount) {
  let stored;
  const onpending = (pending) => {
    stored = JSON.stringify(pending);
    throw new Error("crash");
  };

  await assert.rejects(network.transfer(key, "dev9", amount, { onpending }), /crash/);
  return JSON.parse(stored);
}

/** Stops, starts, isolates or prunes nodes by their index. */
export async function control(action, ...nodes) {
  for (const node of nodes) {
    const response = await fetch(`${process.env.CONTROL_URL}/${action}/${node}`, { method: "POST" });
    assert.equal(await response.text(), "");
  }
}

/** Starts a TCP proxy. A test can change its target, and set onresponse to intercept what the node sends. */
export async function startProxy(t, target) {
  const sockets = [];
  const proxy = { target, cut: () => sockets.splice(0).forEach((socket) => socket.destroy()) };

  const server = net.createServer((client) => {
    const [host, port] = proxy.target.split(":");
    const node = net.connect(port, host);
    sockets.push(client, node);

    client.on("error", () => node.destroy()).pipe(node);
    node.on("error", () => client.destroy()).on("end", () => client.end());
    node.on("data", (data) => (proxy.onresponse ? proxy.onresponse() : client.write(data)));
  });
  await once(server.listen(0, "127.0.0.1"), "listening");

  t.after(() => {
    server.close();
    proxy.cut();
  });
  proxy.url = `127.0.0.1:${server.address().port}`;
  proxy.firstEnd = new Promise((resolve) => server.once("connection", (client) => client.on("close", resolve)));
  return proxy;
}
