// Starts a network for a test. It runs the posnet program, and needs Node.
/** @import * as api from "./testing.js" */
/** @import { Info } from "./program.js" */
import { Network, ResetError, devKey, isKeyed } from "posnet-client";
import { defaultProgram } from "./lookup.js";
import { AttachedNodes, OwnNodes } from "./program.js";
import { Wait, reachHeight } from "./waits.js";

/** Limits what a failed test prints of the logs. */
const maxLogLines = "200";

/** @type {Set<Fixture>} The open fixtures without a test. */
const unowned = new Set();

/**
 * @param {object} options
 * @param {string[]} names
 */
function checkOptions(options, names) {
  if (Object.prototype.toString.call(options) !== "[object Object]") {
    throw new TypeError(`the options must be an object with any of ${names.join(", ")}`);
  }

  const unknown = Object.keys(options).find((name) => !names.includes(name));
  if (unknown !== undefined) throw new TypeError(`unknown option "${unknown}": use ${names.join(", ")}`);
}

/**
 * @param {string} name
 * @param {number} value
 * @param {number} min
 */
function checkInteger(name, value, min) {
  if (!Number.isSafeInteger(value) || value < min) {
    throw new TypeError(`${name} is the ${typeof value} ${value}: it must be an integer from ${min}`);
  }
}

/** What must be closed at the end of a test. It exists before the network is ready, because the test can end first. */
class Fixture {
  /** @type {Set<{ close(): void }>} Clients and waits. */
  #connections = new Set();
  /** @type {Promise<void> | undefined} */
  #closing;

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

  async mine(blocks = 1) {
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
  async waitHeight(height, options = {}) {
    checkInteger("height", height, 0);
    checkOptions(options, ["timeout"]);

    await this.#wait(options.timeout, (wait) => wait.forHeight(height));
  }

  /** @type {api.TestNetwork["waitEvent"]} */
  async waitEvent(query = {}, options = {}) {
    checkOptions(query, ["kinds", "validator", "account", "from", "timeout"]);
    checkOptions(options, ["timeout"]);

    const { from = 1, timeout = options.timeout, ...filter } = query;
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
    if (!args.trim()) throw new TypeError('the fault is empty: use one such as "partition alice,bob"');
    return this.#control("fault", ...args.trim().split(/\s+/));
  }

  /** @param {string} validator */
  async stop(validator) {
    await this.#control("stop", validator);
  }

  /** @param {string} validator */
  async start(validator) {
    await this.#control("start", validator);
  }

  async reset() {
    this.#checkOwn("reset");
    const ended = this.#endCalls("the network was reset");
    this.#fixture.disconnect();

    await ended;
    await this.#control("reset");
    this.client = this.#fixture.add(new Network(this.urls));
  }

  async checkpoint() {
    const { name, height, warnings = [] } = JSON.parse(await this.#control("checkpoint", "save", "--output=json"));
    for (const warning of warnings) console.warn(`posnet: ${warning}`);

    return { name, height };
  }

  /** @param {api.Checkpoint} checkpoint */
  async revert(checkpoint) {
    this.#checkOwn("revert");
    if (typeof checkpoint?.name !== "string") {
      throw new TypeError(`the checkpoint is ${checkpoint}: it must be the result of await network.checkpoint()`);
    }

    this.#fixture.endWaits();
    await this.#endCalls("the network was reverted to a checkpoint");
    await this.#control("revert", "--", checkpoint.name);
  }

  logs() {
    return this.#control("logs", "--tail", maxLogLines);
  }

  close() {
    return this.#fixture.close();
  }

  /** @param {string[]} args */
  async #control(...args) {
    this.#checkOwn(args[0]);
    return this.#track(() => this.#fixture.nodes.program.run(...args));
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
    const reason = Object.assign(Reflect.construct(ResetError, []), { message });
    Reflect.get(this.client, Symbol.for("posnet.endPayments"))?.call(this.client, reason);

    for (const controller of this.#commands.keys()) controller.abort(reason);
    await Promise.allSettled(this.#commands.values());
  }

  /** @param {string} method */
  #checkOwn(method) {
    if (this.#fixture.nodes instanceof AttachedNodes) {
      throw new Error(`${method} needs the test's own network, but this one is from POSNET_URLS: omit attach`);
    }
  }
}

/**
 * Calls a function once at the end of a test.
 * @param {api.TestContext} test
 * @param {(hasFailed: boolean) => Promise<void>} finish
 */
function atEnd(test, finish) {
  if ("onTestFinished" in test) return test.onTestFinished(() => finish(test.task.result?.state === "fail"));

  /** @type {Promise<void> | undefined} */
  let finishing;
  const finishOnce = () => (finishing ??= finish(test.passed === false));
  test.after(finishOnce);

  // node:test skips the hook if an earlier one throws, or if the test has ended already.
  if (test.signal?.aborted) throw new Error("the test has already ended");
  test.signal?.addEventListener("abort", () => finishOnce().catch(() => {})); // if the hook runs, it reports errors
}

/** @param {api.StartOptions} options */
function newNodes(options) {
  checkOptions(options, ["sample", "spec", "manifest", "files", "program", "attach"]);

  const { sample = "", spec, manifest, files = [], program = defaultProgram(), attach } = options;
  if (typeof program !== "string") throw new TypeError(`program is ${program}: it must be a path in a string`);
  if (typeof files === "string") throw new TypeError(`files is the string ${files}: it must be an array of paths`);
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

/** @type {typeof api.startNetwork} */
export async function startNetwork(test, options = {}) {
  if (test && !("onTestFinished" in Object(test)) && !("after" in Object(test))) {
    throw new TypeError("the first argument must be a test's context, or null as in Jest: the options come second");
  }

  const fixture = new Fixture(newNodes(options));
  /** @type {TestNetwork | undefined} */
  let network;

  /** @param {boolean} hasFailed */
  async function finish(hasFailed) {
    if (hasFailed && network && fixture.nodes instanceof OwnNodes) {
      console.error(`the last lines of the network's logs:\n${await network.logs().catch(String)}`);
    }
    await fixture.close();
  }

  try {
    if (test) atEnd(test, finish);
    else unowned.add(fixture);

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
