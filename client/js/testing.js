// Starts a network for a test. It runs the posnet program, and needs Node.
/** @import * as api from "./testing.js" */
/** @import { Info } from "./program.js" */
import { Network, devKey, isKeyed } from "posnet-client";
import {
  checkInteger, checkSize, checkString, checkpointName, checkpointWords, describe, readOptions, specText,
} from "./arguments.js";
import { defaultProgram } from "./lookup.js";
import { PaymentGuard, newResetError } from "./payments.js";
import { AttachedNodes, OwnNodes } from "./program.js";
import { Turns, addFileHook, atEnd, isSuite, isTest, whenForgotten } from "./runner.js";
import { Wait, reachHeight } from "./waits.js";

/** Limits what a failed test prints of the logs. */
const logsCommand = ["logs", "--tail", "200"];

/** @type {Set<Fixture>} The open fixtures without a test. */
const unowned = new Set();

/** What must be closed at the end of a test. It exists before the network is ready, because the test can end first. */
class Fixture {
  /** @type {Set<{ close(): void }>} Clients and waits. */
  #connections = new Set();
  /** @type {Promise<void> | undefined} */
  #closing;
  turns = new Turns();

  /** @param {OwnNodes | AttachedNodes} nodes */
  constructor(nodes) {
    this.nodes = nodes;
  }

  /**
   * @template {{ close(): void }} T
   * @param {T} connection
   */
  add(connection) {
    if (this.#closing) throw new Error("the network is closed");

    this.#connections.add(connection);
    return connection;
  }

  disconnect() {
    for (const connection of this.#connections) connection.close();
    this.#connections.clear();
  }

  async printLogs() {
    if (this.nodes instanceof AttachedNodes) return;

    const logs = await this.nodes.program.run(...logsCommand).catch(String);
    console.error(`the last lines of the network's logs:\n${logs}`);
  }

  endWaits() {
    for (const connection of this.#connections) {
      if (!(connection instanceof Wait)) continue;

      connection.close();
      this.#connections.delete(connection);
    }
  }

  close() {
    this.disconnect();
    this.#closing ??= this.nodes.close().finally(() => unowned.delete(this));
    return this.#closing;
  }
}

/** @implements {api.TestNetwork} */
class TestNetwork {
  #fixture;
  #devAccounts;
  /** @type {Map<AbortController, Promise<unknown>>} */
  #commands = new Map();
  /** @type {Set<string>[]} For each running test that has called use, the names of its checkpoints. */
  #savedByTests = [];
  /** If it has failed, no later test can begin with the prepared chain. */
  #lastRestore = Promise.resolve();
  /** @type {PaymentGuard | undefined} Exists once a test has called use. */
  #payments;

  /**
   * @param {Fixture} fixture
   * @param {Info} info
   */
  constructor(fixture, info) {
    this.#fixture = fixture;
    this.#devAccounts = info.devAccounts ?? 0;

    this.urls = info.nodes.map((node) => node.url);
    this.validators = info.nodes.map((node) => node.name).filter(Boolean); // an older posnet test passes no names
    this.client = fixture.add(new Network(this.urls));
  }

  /** @param {number} index */
  account(index) {
    if (!Number.isInteger(index) || index < 0 || index >= this.#devAccounts) {
      throw new RangeError(`there is no account ${index}, because the network has ${this.#devAccounts} dev accounts: ` +
        "set spec.ledger.devAccounts in its manifest");
    }
    return devKey(`dev${index}`);
  }

  /** @param {number | null} [blocks] */
  async mine(blocks) {
    blocks ??= 1;
    checkInteger("blocks", blocks, 1);

    return this.#track(async (signal) => {
      const output = await this.#fixture.nodes.program.runUntil(signal, ["mine", String(blocks), "--output=json"]);

      /** @type {{ height: number }} */
      const { height } = JSON.parse(output);
      signal.throwIfAborted();
      await reachHeight(this.client, height, undefined, signal);
      return height;
    });
  }

  /** @type {api.TestNetwork["waitHeight"]} */
  async waitHeight(height, options) {
    checkInteger("height", height, 0);
    const { timeout } = readOptions(options, ["timeout"]);

    await this.#wait(timeout, (wait) => wait.forHeight(height));
  }

  /** @type {api.TestNetwork["waitEvent"]} */
  async waitEvent(query, options) {
    const given = readOptions(query, ["kinds", "validator", "account", "from", "timeout"]);
    const limit = readOptions(options, ["timeout"]);

    const { from = 1, timeout = limit.timeout, ...filter } = given;
    checkInteger("from", from, 0);

    // An unknown name is no error at first, because a validator can join later.
    const { validator } = filter;
    const isUnknown = validator && !isKeyed(validator) && !this.validators.includes(validator);
    const note = isUnknown ? ` (${validator} is not among the validators ${this.validators.join(", ")})` : "";

    return this.#wait(timeout, (wait) => wait.forEvent(filter, from || 1, note));
  }

  /**
   * @template {{ height: number }} T
   * @param {number | undefined} timeout
   * @param {(wait: Wait) => Promise<T>} run
   */
  async #wait(timeout, run) {
    const wait = this.#fixture.add(new Wait(this.urls, timeout));
    const result = await run(wait).finally(() => wait.close());

    await reachHeight(this.client, result.height);
    return result;
  }

  /** @param {string} args */
  async fault(args) {
    const text = checkString("the fault", args).trim();
    if (!text) throw new TypeError('the fault is empty: use one such as "partition alice,bob"');

    return this.#change(["fault", ...text.split(/\s+/)]);
  }

  /** @param {object | string} spec */
  async set(spec) {
    await this.#change(["set", "--", specText(spec)]);
  }

  /** @param {string} validator */
  async stop(validator) {
    await this.#change(["stop", checkString("validator", validator)]);
  }

  /** @param {string} validator */
  async start(validator) {
    await this.#change(["start", checkString("validator", validator)]);
  }

  async reset() {
    this.#checkAllowed("reset");
    if (this.#savedByTests.length > 0) {
      throw new Error("a reset would delete the state that other tests share: use revert, or start another network");
    }

    const ended = this.#endCalls("the network was reset");
    this.#fixture.disconnect();

    await ended;
    await this.#control(["reset"]);
    this.client = this.#fixture.add(new Network(this.urls));
  }

  get canRevert() {
    return this.#allows("revert");
  }

  /** @param {string | null} [wantedName] */
  async checkpoint(wantedName) {
    const words = checkpointWords(wantedName);
    const owner = this.#savedByTests.at(-1);

    const output = await this.#control(["checkpoint", "save", "--output=json", ...words]);
    const { name, height, warnings = [] } = JSON.parse(output);
    for (const warning of warnings) console.warn(`posnet: ${warning}`);

    owner?.add(name);
    return { name, height };
  }

  /** @param {api.Checkpoint | string} checkpoint */
  async deleteCheckpoint(checkpoint) {
    await this.#control(["checkpoint", "delete", "--", checkpointName(checkpoint)]);
  }

  /** @param {api.Checkpoint | string} checkpoint */
  async revert(checkpoint) {
    this.#checkAllowed("revert");
    const name = checkpointName(checkpoint);

    if (this.#hasCheckpoint(name)) { // otherwise the command fails, and the calls continue
      this.#fixture.endWaits();
      await this.#endCalls("the network was reverted to a checkpoint");
    }
    await this.#control(["revert", "--", name]);
  }

  /** @param {string} name */
  #hasCheckpoint(name) {
    return this.#fixture.nodes.program.host?.hasCheckpoint(name);
  }

  /** @param {api.TestContext} test */
  async use(test) {
    if (!isTest(test)) throw new TypeError("use needs a test's context: without one, call checkpoint and revert");

    await this.#fixture.turns.take(test, () => this.#beginTurn());
  }

  /** @returns {Promise<(hasFailed: boolean) => Promise<void>>} */
  async #beginTurn() {
    if (!this.canRevert) {
      console.warn("posnet: the network of POSNET_URLS cannot revert, so later tests see the changes of this one");
      return async () => {};
    }

    await this.#lastRestore;
    const before = await this.checkpoint();
    const saved = new Set([before.name]);
    this.#savedByTests.push(saved);

    if (this.#payments?.client !== this.client) this.#payments = new PaymentGuard(this.client); // a reset replaces it
    const payments = this.#payments;

    return async (hasFailed) => {
      this.#savedByTests.pop();

      this.#lastRestore = payments.endTest(async () => {
        if (hasFailed) await this.#fixture.printLogs();
        await this.revert(before);
      });
      await this.#lastRestore;
      for (const name of saved) {
        if (this.#hasCheckpoint(name)) await this.deleteCheckpoint(name);
      }
    };
  }

  logs() {
    return this.#control(logsCommand);
  }

  close() {
    return this.#fixture.close();
  }

  /**
   * Runs a command whose effect a revert undoes. Then it fails, so that the rest of its test does not run.
   * @param {string[]} args
   */
  #change(args) {
    return this.#track(async (signal) => {
      const output = await this.#control(args);
      signal.throwIfAborted();
      return output;
    });
  }

  /** @param {string[]} args */
  async #control(args) {
    this.#checkAllowed(args[0]);
    checkSize(args);

    return this.#track((signal) => this.#fixture.nodes.program.runUntil(signal, args));
  }

  /**
   * @template T
   * @param {(signal: AbortSignal) => Promise<T>} command
   */
  async #track(command) {
    const controller = new AbortController();
    const result = command(controller.signal);
    this.#commands.set(controller, result);

    try {
      return await result;
    } catch (error) {
      throw controller.signal.reason ?? error;
    } finally {
      this.#commands.delete(controller);
    }
  }

  /**
   * Ends payments and mining, and waits for all commands. One that is still on its way would reach the next chain.
   * @param {string} message
   */
  async #endCalls(message) {
    const reason = newResetError(message);
    Reflect.get(this.client, Symbol.for("posnet.endPayments"))?.call(this.client, reason);

    for (const controller of this.#commands.keys()) controller.abort(reason);
    await Promise.allSettled(this.#commands.values());
  }

  /** @param {string} command */
  #allows(command) {
    const { nodes } = this.#fixture;
    return nodes instanceof OwnNodes || Boolean(nodes.program.host?.commands.includes(command));
  }

  /** @param {string} command */
  #checkAllowed(command) {
    if (this.#allows(command)) return;

    const advice = ["checkpoint", "revert", "set"].includes(command)
      ? "posnet test forbids it, and posnet up is too old before 0.6.0: check canRevert, or omit attach"
      : "omit attach";
    throw new Error(`${command} needs the test's own network, but this one is from POSNET_URLS: ${advice}`);
  }
}

/** @param {api.StartOptions} options */
function newNodes(options) {
  const { sample = "", spec, manifest, files = [], program = defaultProgram(), attach } = options;
  if (typeof program !== "string") throw new TypeError(`program is ${program}: it must be a path in a string`);
  if (typeof files !== "object" || !(Symbol.iterator in files)) {
    throw new TypeError(`files is ${describe(files)}: it must be an array of paths`);
  }
  if (typeof sample !== "string") throw new TypeError(`sample is ${sample}: it must be a name, such as "staking"`);

  const hasManifest = manifest || files.length > 0;
  if (sample && hasManifest) {
    throw new TypeError("sample cannot be combined with manifest or files: to change the sample, use spec");
  }
  if (spec && hasManifest) {
    throw new TypeError("spec cannot be combined with manifest or files: put the settings into the manifest");
  }

  return attach && process.env.POSNET_URLS ? new AttachedNodes(program) : new OwnNodes(program);
}

/** @param {Fixture} fixture */
function keepUnowned(fixture) {
  unowned.add(fixture);

  whenForgotten(() => {
    if (!unowned.has(fixture)) return;

    console.warn("posnet: closing a network that has outlived all tests: pass the hook's context to startNetwork");
    fixture.close().catch(console.error);
  });
}

/** @type {typeof api.startNetwork} */
export async function startNetwork(test, givenOptions) {
  if (test && !isTest(test) && !isSuite(test)) {
    throw new TypeError("the first argument must be a test's context, or null as in Jest: the options come second");
  }

  const options = readOptions(givenOptions, ["sample", "spec", "manifest", "files", "program", "attach"]);
  const fixture = new Fixture(newNodes(options));
  /** @type {TestNetwork | undefined} */
  let network;

  /** @param {boolean} hasFailed */
  async function finish(hasFailed) {
    if (hasFailed && network) await fixture.printLogs();
    await fixture.turns.endAll().finally(() => fixture.close());
  }

  try {
    if (isTest(test)) atEnd(test, finish);
    else if (test) addFileHook("after", () => fixture.close()); // node:test does not report the end of a suite
    else keepUnowned(fixture);

    network = new TestNetwork(fixture, await fixture.nodes.start(options));
    return network;
  } catch (error) {
    await fixture.close();
    throw error;
  }
}

/** @type {typeof api.closeNetworks} */
export async function closeNetworks() {
  const closing = [...unowned].map((fixture) => fixture.close());
  await Promise.allSettled(closing); // a failure of one must not end the wait for the others
  await Promise.all(closing);
}
