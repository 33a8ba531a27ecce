import assert from "node:assert/strict";
import { test } from "node:test";
import { Network, connect, dataText } from "posnet-client";

const sendOptions = ["timeout", "signal", "wait", "onpending"];

test("each optional argument accepts null, and a wrong one gets a short error with its name", async (t) => {
  const network = new Network(null, null);
  const client = await connect(null, null);
  t.after(() => [network, client].forEach((c) => c.close()));

  const { pending } = await network.transfer("dev0", "dev1", 1, { wait: false });
  const follow = async (options) => {
    const loop = network.follow(options);
    await Promise.all([loop.next(), network.transfer("dev2", "dev1", 1)]);
    await loop.return();
  };

  for (const [call, names] of [
    [(o) => network.resolve(pending, o), ["key", "timeout", "signal", "wait"]],
    [(o) => network.transfer("dev0", "dev1", 1, o), ["data", ...sendOptions]],
    [(o) => network.send({ sender: "dev0", receiver: "dev1", amount: 1, ...o }, "dev0"), ["data"]],
    [(o) => network.mint("dev1", 1, o), sendOptions],
    [(o) => network.call("status", null, o), ["timeout", "signal"]],
    [(o) => network.client(o), ["timeout", "signal"]],
    [(o) => network.history("dev0", o), ["limit", "cursor"]],
    [(o) => network.events(o), ["account", "validator", "kinds", "from", "to", "limit", "cursor"]],
    [follow, ["account", "from", "after", "bookmark", "onheight", "signal"]],
    [async (o) => (await connect(null, o)).close(), ["timeout", "signal"]],
    [(o) => client.transfer("dev3", "dev1", 1, o), ["data"]],
    [(o) => client.call("pool", o), ["limit"]],
    [(o) => client.committed(pending.id, o), []],
  ]) {
    await call(null);
    await call(Object.fromEntries(names.map((name) => [name, null])));

    for (const name of names) {
      const isHelpful = ({ message }) => message.includes(name) && message.length < 500;
      await assert.rejects(call({ [name]: ["z".repeat(10_000)] }), isHelpful, `${name} of ${call}`);
    }
  }
  assert.equal(dataText(null), dataText(undefined));
});
