// One suite for all runners, environments and bundles. It imports nothing, so that it also runs in a browser.
// Each case gets the package, a client, the URL of its node, and a function that evaluates code in another realm.

function equal(got, want) {
  const [a, b] = [JSON.stringify(got), JSON.stringify(want)];
  if (a !== b) throw new Error(`got ${a}, want ${b}`);
}

async function rejects(promise, pattern) {
  const error = await promise.then(() => "no error", (error) => error);
  if (!pattern.test(String(error))) throw new Error(`got ${error}, want ${pattern}`);
  return error;
}

async function committed(sending) {
  const outcome = await sending;
  equal([outcome.state, outcome.reason], ["committed", undefined]);
  return outcome;
}

const cases = {
  async bytes({ posnet, network, foreign }) {
    const sources = [
      '"é!"',
      "Uint8Array.of(195, 169, 33)",
      "Uint8Array.of(0, 195, 169, 33, 0).subarray(1, 4)",
      "Uint8Array.of(195, 169, 33).buffer",
    ];
    const own = Uint8Array.of(195, 169, 33);
    const values = [...sources.map((code) => foreign(code)), own, own.buffer];
    if (globalThis.Buffer) values.push(Buffer.from("é!"));
    if (globalThis.TextEncoder) values.push(new TextEncoder().encode("é!"));

    await Promise.all(values.map(async (data) => {
      const { id } = await committed(network.transfer("dev0", "label:café", 0, { data }));
      equal(posnet.dataText((await network.call("record", { id })).record.data), "é!");
      equal(posnet.hex(posnet.hash(data)), posnet.hex(posnet.hash(own)));
      if (typeof data !== "string") equal(posnet.hex(data), "c3a921");
    }));

    await committed(network.transfer("dev0", "label:no data", 1, { data: null }));
    for (const data of [5, 5n, [1], {}, Uint16Array.of(256), new DataView(own.buffer)]) {
      await rejects(network.transfer("dev0", "dev1", 1, { data }), /^TypeError: data /);
    }
  },

  async numbers({ posnet, network }) {
    equal([posnet.u32(258), posnet.u32(258n)].map(posnet.hex), ["00000102", "00000102"]);

    for (const amount of [5n, "5", 0.5, -1, NaN, 2 ** 53, null, undefined]) {
      await rejects(network.transfer("dev0", "dev1", amount), /^TypeError: amount is the /);
    }
    await rejects(network.call("block", { height: 1n }), /TypeError: .*BigInt/);
  },

  async keysAndStoredRecords({ posnet, network, foreign }) {
    const copy = (value) => foreign(`(${JSON.stringify(value)})`);
    const key = copy(posnet.createKey());
    await Promise.all([1, 2].map(() => committed(network.mint(key.account, 5))));

    let stored;
    const outcome = await committed(network.transfer(key, "dev1", 3, { onpending: (p) => (stored = copy(p)) }));
    equal(await network.resolve(stored, copy({ key })), outcome);
    equal((await network.balance(key.account)).balance, 7);
  },

  async addresses({ posnet, url, foreign }) {
    const { host, port } = new URL(url);

    for (const address of [host, Number(port), new URL(url), foreign(`["${url}", "${host}"]`)]) {
      const network = new posnet.Network(address);
      equal((await network.balance("dev9").finally(() => network.close())).balance, 1_000_000);
    }
    await rejects(posnet.connect(`https://${host}`), /^ConnectionError: cannot connect/);
  },

  async oneConnection({ posnet, url }) {
    const node = await posnet.connect(new URL(url), { signal: new AbortController().signal });

    try {
      const { id, height } = await node.committed(await node.transfer("dev2", "dev1", 1));
      equal((await node.verifyRecord(id)).height, height);
      equal((await node.verifyDraw(height)).header.height, height);

      const held = { sender: posnet.parseAccount("dev3"), receiver: posnet.parseAccount("dev1"), amount: 1, nonce: 2 };
      await rejects(node.committed(await node.send(held, "dev3"), { timeout: 1 }), /still pooled/);
    } finally {
      node.close();
    }
  },

  async signals({ network }) {
    const { id, height } = await committed(network.transfer("dev0", "dev4", 1));
    const controller = new AbortController();
    const { signal } = controller;

    const seen = [];
    for await (const record of network.follow({ account: "dev4", from: height, signal })) {
      seen.push(record.id);
      controller.abort(new Error("enough"));
    }

    equal(seen, [id]);
    await rejects(network.transfer("dev0", "dev4", 1, { signal }), /nothing was sent: enough/);
  },

  async errorsAndTimeouts({ posnet, network }) {
    const missing = await rejects(network.call("record", { id: "01".repeat(32) }), /^RejectedError/);
    equal([missing instanceof posnet.RejectedError, missing instanceof Error, missing.status], [true, true, 404]);

    await rejects(network.call("balance", { account: "dev0", minHeight: 1e6 }, { timeout: 20 }), /timeout after 20 ms/);
  },
};

async function testClient(context) {
  for (const [name, run] of Object.entries(cases)) {
    await run(context).catch((cause) => {
      throw new Error(`${name}: ${cause}`, { cause });
    });
  }
}

async function testPackage(posnet, { startNetwork }, foreign) {
  const network = await startNetwork(null, foreign('({ spec: { validators: [{ name: "solo", stake: 1 }] } })'));

  try {
    await rejects(network.waitHeight(1, { timeout: 20 }), /the chain is at height 0/);
    await testClient({ posnet, network: network.client, url: network.urls[0], foreign });
  } finally {
    await network.close();
  }
}

module.exports = { testClient, testPackage };
