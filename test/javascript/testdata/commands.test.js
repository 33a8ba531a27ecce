// The helper hides nothing that its commands know.
import assert from "node:assert/strict";
import { describe, test } from "node:test";
import { setImmediate } from "node:timers/promises";
import { startNetwork } from "posnet-client/testing";

describe("commands", { concurrency: true }, () => {
  test("a warning reaches the user once", async (t) => {
    const warnings = [];
    process.on("warning", ({ message }) => warnings.push(message));

    const network = await startNetwork(t, { sample: "single", spec: { builder: { when: "manual" } } });
    await network.client.mint("label:till", 5, { wait: false });
    await network.checkpoint();
    await network.stop("alice");
    await setImmediate(); // Node delivers a warning in the next tick

    assert.equal(warnings.filter((text) => /record/.test(text)).length, 1, warnings.join());
    assert.ok(warnings.some((text) => /halted/.test(text)), warnings.join());
  });

  test("a wait that cannot end fails with the message of the command", async (t) => {
    const network = await startNetwork(t, { sample: "single" });
    await network.stop("alice");
    await assert.rejects(network.set({ builder: { when: "manual" } }), /start alice/);
  });

  test("so does one that leaves a node running", async (t) => {
    const network = await startNetwork(t);
    for (const name of ["carol", "dave"]) await network.stop(name);
    await assert.rejects(network.set({ validators: [{ name: "alice", stake: 77 }] }), /has waited 30s.*start carol/s);
  });

  test("set waits for a validator that the test starts meanwhile", async (t) => {
    const network = await startNetwork(t, { sample: "single" });
    await network.stop("alice");
    await Promise.all([network.set({ builder: { when: "manual" } }), network.start("alice")]);
  });

  test("an attached helper leaves a network with another id alone", async (t) => {
    const own = await startNetwork(t, { sample: "single" });
    const { env } = process;
    process.env = { ...env, POSNET_URLS: own.urls.join(), POSNET_URL: "", POSNET_UP: "" };
    const attached = await startNetwork(t, { attach: true }).finally(() => (process.env = env));
    await attached.client.call("status");

    await own.reset();
    await assert.rejects(attached.mine(), { name: "ResetError" });
  });

  test("the nodes are current after set and revert", async (t) => {
    const network = await startNetwork(t, { sample: "single" });
    const { client } = network;
    const saved = await network.checkpoint();
    const warnings = [];
    process.on("warning", ({ message }) => warnings.push(message));

    await network.set({ validators: [{ name: "bob", stake: 10 }] });
    assert.deepEqual([network.validators, network.urls.length], [["alice", "bob"], 2]);

    await network.stop("alice");
    assert.equal((await client.call("status")).name, "bob");

    await network.revert(saved);
    assert.deepEqual([network.validators, network.urls.length], [["alice"], 1]);
    assert.equal((await client.mint("label:till", 1)).state, "committed");
    assert.doesNotMatch(warnings.join(), /--remove|that of the checkpoint/);
  });
});
