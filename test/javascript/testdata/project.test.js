// Runs twice under one posnet up, in the directory of its project.
import assert from "node:assert/strict";
import { before, beforeEach, describe, test } from "node:test";
import { startNetwork } from "posnet-client/testing";

const balance = async ({ client }, account) => (await client.balance(account)).balance;

let shared;
before(async (file) => {
  shared = await startNetwork(file, { attach: true });
  await shared.client.mint("label:file", 1);
});

describe("the network of the file", () => {
  beforeEach((t) => shared.use(t));
  test("has its preparation once", async () => assert.equal(await balance(shared, "label:file"), 1));
});

describe("a later suite", () => {
  let network;
  before(async (suite) => {
    network = await startNetwork(suite, { attach: true });
    await network.client.mint("label:suite", 1);
  });
  beforeEach((t) => network.use(t));
  test("has its preparation once", async () => assert.equal(await balance(network, "label:suite"), 1));
});

test("a helper with only the addresses of another network leaves this one alone", async (t) => {
  const other = await startNetwork(t, { sample: "single" });
  const { env } = process;
  process.env = { ...env, POSNET_URLS: other.urls.join(), POSNET_URL: "", POSNET_UP: "" };
  const attached = await startNetwork(t, { attach: true }).finally(() => (process.env = env));

  const height = async () => (await shared.client.call("status")).height;
  const earlier = await height();
  await assert.rejects(attached.mine(), /POSNET_DIR/);
  assert.equal(await height(), earlier);
});
