// Starts a network for a test. It runs the posnet program, and needs Node.
/** @import * as api from "./testing.js" */
/** @import { Info } from "./program.js" */
import { Network, devKey, isKeyed } from "posnet-client";
import { readActivity } from "./activity.js";
import {
  checkInteger, checkSize, checkString, checkpointName, checkpointWords, readOptions, specText,
} from "./arguments.js";
import { Fixture, keepUnowned, logsCommand, newNodes, unowned } from "./fixture.js";
import { CallGuard, newResetError } from "./payments.js";
import { OwnNodes } from "./program.js";
import {
  addFileHook, atEnd, isCutOff, isFile, isInMocha, isInVitestOrJest, isSuite, isTest, readJestTest, suiteOf,
} from "./runner.js";
import { Wait, reachHeight } from "./waits.js";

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
  #guard;
  /** After that, a revert or a reset can change the list of nodes, too. */
  #hasSet = false;

  /**
   * @param {Fixture} fixture
   * @param {Info} info
   */
  constructor(fixture, info) {
    this.#fixture = fixture;
    this.#devAccounts = info.devAccounts ?? 0;
    this.#guard = new CallGuard(fixture.flows, this.canRevert ? fixture.turns : undefined);

    this.urls = info.nodes.map((node) => node.url);
    this.validators = info.nodes.map((node) => node.name).filter(Boolean); // POSNET_URLS can come without names
    this.client = this.#connect();
    fixture.noteNetwork(this.urls);
  }

  #connect() {
    return this.#fixture.add(this.#guard.watch(new Network(this.urls)));
  }

  async #readNodes() {
    const info = this.#hasSet ? await this.#fixture.nodes.program.host?.info() : undefined;
    if (!info?.nodes?.length) return; // a network that hibernates has none

    this.urls = info.nodes.map((node) => node.url);
    this.validators = info.nodes.map((node) => node.name);
    Reflect.get(this.client, Symbol.for("posnet.setAddresses"))?.call(this.client, this.urls);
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

    return (await this.#mine(String(blocks))).height;
  }

  /** @param {number} milliseconds */
  async advance(milliseconds) {
    checkInteger("milliseconds", milliseconds, 1);

    return new Date((await this.#mine(`--advance=${milliseconds}ms`)).time);
  }

  async time() {
    const { time = "" } = await this.client.call("status");

    return new Date(time);
  }

  /** @param {string} argument */
  #mine(argument) {
    this.#beginChange();

    return this.#track(async (signal) => {
      const output = await this.#fixture.run(signal, ["mine", argument, "--output=json"]);

      /** @type {{ height: number, time: string }} Only an advance has a time. */
      const result = JSON.parse(output);
      signal.throwIfAborted();
      await reachHeight(this.client, result.height, undefined, signal);
      return result;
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
    const isUnknown = validator && !isKeyed(String(validator).toLowerCase()) && !this.validators.includes(validator);
    const note = isUnknown ? ` (${validator} is not among the validators ${this.validators.join(", ")})` : "";

    return this.#wait(timeout, (wait) => wait.forEvent(filter, from || 1, note));
  }

  /**
   * @template {{ height: number }} T
   * @param {number | undefined} timeout
   * @param {(wait: Wait) => Promise<T>} run
   */
  async #wait(timeout, run) {
    this.#guard.checkCaller();
    delete this.#fixture.spare?.activity; // a hook may prepare the chain by waiting for blocks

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
    const args = ["set", "--", specText(spec)];
    this.#hasSet = true;
    await this.#change(args, () => this.#readNodes());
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
    this.#guard.checkCaller();
    if (this.#savedByTests.length > 0) {
      throw new Error("a reset would delete the state that other tests share: use revert, or start another network");
    }

    const ended = this.#endCalls("the network was reset");
    this.#fixture.disconnect();

    await ended;
    await this.#control(["reset"]);
    await this.#readNodes();
    this.client = this.#connect();
  }

  get canRevert() {
    return this.#allows("revert");
  }

  /** @param {string | null} [wantedName] */
  async checkpoint(wantedName) {
    this.#guard.checkCaller();
    const owner = this.#savedByTests.at(-1);

    const saved = await this.#save(checkpointWords(wantedName));
    owner?.add(saved.name);
    this.#fixture.flows.advance(); // in Jest, the first test follows
    return saved;
  }

  /**
   * @param {string[]} words
   * @returns {Promise<api.Checkpoint>}
   */
  async #save(words) {
    const { name, height } = JSON.parse(await this.#control(["checkpoint", "save", "--output=json", ...words]));
    return { name, height };
  }

  /** @param {api.Checkpoint | string} checkpoint */
  async deleteCheckpoint(checkpoint) {
    this.#guard.checkCaller();
    await this.#control(["checkpoint", "delete", "--", checkpointName(checkpoint)]);
  }

  /** @param {api.Checkpoint | string} checkpoint */
  async revert(checkpoint) {
    this.#checkAllowed("revert");
    const name = checkpointName(checkpoint);
    this.#beginChange();
    if (!this.#hasCheckpoint(name)) return this.#goBack(name);

    const test = readJestTest();
    if (!test) return this.#guard.during(this.#goBack(name), "loops");

    const pardon = test.isCutOff ? this.#fixture.flows.abandon() : undefined;

    await this.#guard.during(this.#goBack(name), test.hasFailed ? "all" : "none").finally(() => {
      // If Jest has not waited for this hook, its next tests run in the epoch of the failed one.
      if (readJestTest()?.errorCount !== test.errorCount) pardon?.();
    });
  }

  /** @param {string} name */
  async #goBack(name) {
    if (this.#hasCheckpoint(name)) { // otherwise the command fails, and the calls continue
      this.#fixture.endWaits();
      await this.#endCalls("the network was reverted to a checkpoint");
    }
    await this.#control(["revert", "--", name]);
    await this.#readNodes();
  }

  /** @param {string} name */
  #hasCheckpoint(name) {
    return this.#fixture.nodes.program.host?.hasCheckpoint(name);
  }

  /** @param {api.TestContext} test */
  async use(test) {
    if (!isTest(test)) throw new TypeError("use needs a test's context: without one, call checkpoint and revert");

    await this.#fixture.turns.take(test, this.#fixture, () => this.#beginTurn(test));
  }

  /**
   * @param {api.TestContext} test
   * @returns {Promise<(hasFailed: boolean) => Promise<void>>}
   */
  async #beginTurn(test) {
    if (!this.canRevert) {
      console.warn("posnet: the network of POSNET_URLS cannot revert, so later tests see the changes of this one");
      return async () => {};
    }

    const { flows } = this.#fixture;
    flows.start();
    await this.#lastRestore;
    this.#fixture.hasTurns = true;

    // Between two subtests, their parent may wait for blocks, so each gets a checkpoint of its own.
    const suite = this.#savedByTests.length === 0 ? suiteOf(test) : undefined;
    const before = (await this.#fixture.takeSpare(suite, this.urls)) ?? (await this.#save([]));
    /** @type {Set<string>} */
    const saved = new Set();
    this.#savedByTests.push(saved);
    const epoch = flows.advance();
    this.#guard.beginTest(epoch);

    return async (hasFailed) => {
      this.#savedByTests.pop();
      this.#guard.endTest();
      if (hasFailed && isCutOff(test)) flows.abandon(epoch);

      this.#lastRestore = this.#guard.during(this.#restore(before, suite, hasFailed), "all");
      await this.#lastRestore;
      for (const name of saved) await this.#fixture.discard(name);
    };
  }

  /**
   * @param {api.Checkpoint} before
   * @param {object | undefined} suite whose next test may use the checkpoint again
   * @param {boolean} hasFailed
   */
  async #restore(before, suite, hasFailed) {
    if (hasFailed) await this.#fixture.printLogs();

    try {
      await this.#goBack(before.name);
      if (suite) this.#fixture.spare = { ...before, suite, activity: await readActivity(this.urls) };
    } finally {
      if (this.#fixture.spare?.name !== before.name) await this.#fixture.discard(before.name);
    }
  }

  logs() {
    return this.#control(logsCommand);
  }

  close() {
    return this.#fixture.close();
  }

  #beginChange() {
    this.#guard.checkChange();
    delete this.#fixture.spare?.activity;
  }

  /**
   * Runs a command whose effect a revert undoes. Then it fails, so that the rest of its test does not run.
   * @param {string[]} args
   * @param {() => Promise<void>} [conclude]
   */
  #change(args, conclude) {
    this.#beginChange();

    return this.#track(async (signal) => {
      const output = await this.#control(args);
      await conclude?.();
      signal.throwIfAborted();
      return output;
    });
  }

  /** @param {string[]} args */
  async #control(args) {
    this.#checkAllowed(args[0]);
    checkSize(args);

    return this.#track((signal) => this.#fixture.run(signal, args));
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
      ? 'run the tests with "posnet up -- COMMAND", check canRevert, or omit attach'
      : "omit attach";
    throw new Error(`${command} needs the test's own network, but this one is from POSNET_URLS: ${advice}`);
  }
}

/** @type {typeof api.startNetwork} */
export async function startNetwork(test, givenOptions) {
  if (test && !isTest(test) && !isSuite(test)) {
    throw new TypeError("the first argument must be a test's context, or null as in Jest: the options come second");
  }

  const options = readOptions(givenOptions, ["sample", "spec", "manifest", "files", "seed", "program", "attach"]);
  const isOfSuite = isSuite(test) || isFile(test);
  const fixture = new Fixture(newNodes(options, isOfSuite));
  /** @type {TestNetwork | undefined} */
  let network;

  /** @param {boolean} hasFailed */
  async function finish(hasFailed) {
    if (hasFailed && network) await fixture.printLogs();
    await fixture.turns.endAll(fixture).finally(() => fixture.close());
  }

  try {
    if (isTest(test)) atEnd(test, finish);
    else if (test) addFileHook("after", () => fixture.close()); // node:test does not report the end of a suite
    else keepUnowned(fixture);

    const mayBeShared = isOfSuite || (!test && (isInVitestOrJest() || isInMocha()));
    if (mayBeShared) fixture.flows.start(); // a script need not pay for it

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
