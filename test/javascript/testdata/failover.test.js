import assert from "node:assert/strict";
import { test } from "node:test";
import { ConnectionError, ResetError, connect } from "posnet-client";
import { control, expect, fundedKey, open, otherURL, startProxy, tokens, urls } from "./fixture.js";

test("a lost response does not double a payment or a mint", async (t) => {
  const proxy = await startProxy(t, urls[0]);
  const network = open(t, proxy.url);
  const key = await fundedKey(10, network);

  const states = [];
  const options = {
    onprogress: ({ state }) => states.push(state),
    onpending() {
      proxy.onresponse = () => {
        proxy.onresponse = undefined;
        proxy.target = urls[urls.indexOf(proxy.target) + 1];
        proxy.cut();
      };
    },
  };
  expect(await network.transfer(key, "dev1", 3, options), "committed");
  expect(await network.mint(key.account, 100, options), "committed");

  assert.equal(states[0], "unknown");
  assert.equal(await tokens(network, key), 107);
});

test("the client leaves a node that hangs", async (t) => {
  const proxy = await startProxy(t, urls[0]);
  const network = open(t, [proxy.url, urls[1]]);
  const key = await fundedKey(10, network);

  proxy.onresponse = () => {};
  await assert.rejects(connect(proxy.url, { timeout: 50 }), ConnectionError);
  await assert.rejects(network.transfer(key, "dev1", 5, { timeout: 50 }), /nothing was sent: timeout/);

  expect(await network.transfer(key, "dev1", 3), "committed");
  assert.equal(await tokens(network, key), 7);
});

test("a reset ends waits, reads and loops, and nothing is paid on the new chain", async (t) => {
  const proxy = await startProxy(t, urls[0]);
  const network = open(t, proxy.url);
  const loop = assert.rejects(network.follow({ account: "dev8" }).next(), ResetError);

  const onpending = () => {
    proxy.target = otherURL;
    proxy.cut();
  };
  const { reset, pending } = expect(await network.transfer("dev0", "dev1", 3, { onpending }), "unknown", /reset/);
  assert.equal(reset, true);
  await loop;
  await assert.rejects(network.balance("dev0"), ResetError);

  const reloaded = open(t, otherURL);
  expect(await reloaded.resolve(pending, { key: "dev0" }), "unknown", /reset/);
  assert.equal((await reloaded.balance("dev0")).pendingNonce, 0);

  const pinned = open(t, [otherURL, urls[1]], { networkId: pending.networkId });
  assert.equal((await pinned.call("status")).name, "bob");
});

test("a wrong address does not turn an outage into a reset", async (t) => {
  const { networkId } = await open(t).call("status");
  const proxy = await startProxy(t, urls[0]);
  const network = open(t, [proxy.url, otherURL], { networkId });

  const options = {
    onpending() {
      proxy.onresponse = proxy.cut;
    },
    onprogress({ reason }) {
      if (reason?.includes("cannot connect")) proxy.onresponse = undefined;
    },
  };
  expect(await network.transfer("dev0", "dev1", 3, options), "committed");
});

test("a reset is reported while another node is down", async (t) => {
  const [replaced, down] = [await startProxy(t, urls[0]), await startProxy(t, urls[1])];
  const network = open(t, [replaced.url, down.url]);
  await network.client();

  down.onresponse = down.cut;
  replaced.target = otherURL;
  replaced.cut();
  await assert.rejects(network.balance("dev0"), ResetError);
});

test("payment and loop leave a node that is cut off from the others", async (t) => {
  const network = open(t);
  const key = await fundedKey(10, network);
  const { head } = await network.balance(key.account);
  await control("isolate", 0);

  const next = network.follow({ account: key.account, from: head + 1 }).next();
  const { id } = expect(await network.transfer(key, "dev1", 3), "committed");
  assert.equal((await next).value.id, id);
  await assert.rejects(open(t, urls[0]).call("proof", { id }), { status: 404 });

  await control("stop", 0);
  await control("start", 0);
});

test("payments are unknown without a quorum, and commit once after all pools were lost", async (t) => {
  const network = open(t);
  const closing = open(t);
  const key = await fundedKey(1000, network, closing);
  await control("stop", 2, 3);

  const closed = await closing.transfer(key, "dev1", 1, { onprogress: () => closing.close() });
  const { pending } = expect(closed, "unknown", /closed/);
  expect(await network.resolve(pending, { timeout: 100 }), "unknown", /timeout after 100 ms/);

  const outcomes = [network.resolve(pending, { key })];
  await new Promise((onprogress) => outcomes.push(network.transfer(key, "dev1", 10, { onprogress })));
  await control("stop", 0, 1);
  outcomes.push(network.transfer(key, "dev1", 100));
  await control("start", 1, 2, 3);

  for (const outcome of await Promise.all(outcomes)) expect(outcome, "committed");
  assert.equal(await tokens(network, key), 889);
});
