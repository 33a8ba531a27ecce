// What the networks of testing.js must close and undo at their end.
/** @import { StartOptions } from "./testing.js" */
import { readActivity, readNetworkId } from "./activity.js";
import { checkInteger, describe } from "./arguments.js";
import { Flows } from "./flows.js";
import { defaultProgram } from "./lookup.js";
import { newResetError } from "./payments.js";
import { AttachedNodes, OwnNodes } from "./program.js";
import { Turns, whenForgotten } from "./runner.js";
import { Wait } from "./waits.js";

/** Limits what a failed test prints of the logs. */
export const logsCommand = ["logs", "--tail", "200"];

/** @type {Set<Fixture>} The open fixtures without a test. */
export const unowned = new Set();

/** @param {Fixture} fixture */
export function keepUnowned(fixture) {
  unowned.add(fixture);

  whenForgotten(() => {
    if (!unowned.has(fixture)) return;

    console.warn("posnet: closing a network that has outlived all tests: pass the hook's context to startNetwork");
    fixture.close().catch(console.error);
  });
}

/** All fixtures that attach to the surrounding posnet up revert the same chain. */
const turnsOfUp = new Turns();

/** What must be closed at the end of a test. It exists before the network is ready, because the test can end first. */
export class Fixture {
  /** @type {Set<{ close(): void }>} Clients and waits. */
  #connections = new Set();
  /** @type {Promise<void> | undefined} */
  #closing;
  /** A test has called use, so an attached network must end as its suite has found it. */
  hasTurns = false;
  /** @type {{ urls: string[], id: Promise<string | undefined> } | undefined} Another program can reset that network. */
  #attached;
  flows = new Flows();
  /**
   * The checkpoint of the last turn, and the activity after the revert to it. A command or a wait deletes the activity.
   * @type {{ name: string, height: number, suite: object, activity?: string } | undefined}
   */
  spare;

  /** @param {OwnNodes | AttachedNodes} nodes */
  constructor(nodes) {
    this.nodes = nodes;
    this.turns = nodes instanceof AttachedNodes && nodes.program.host ? turnsOfUp : new Turns();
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

  /** @param {string[]} urls */
  noteNetwork(urls) {
    if (this.nodes instanceof AttachedNodes) this.#attached = { urls, id: readNetworkId(urls) };
  }

  /**
   * Runs a command, unless the network has got another id since noteNetwork.
   * @param {AbortSignal} signal
   * @param {string[]} args
   */
  async run(signal, args) {
    if (this.#attached) {
      const [expected, found] = [await this.#attached.id, await readNetworkId(this.#attached.urls)];
      if (expected && found && found !== expected) {
        throw newResetError(`${args[0]} is refused, because the network was reset: attach again`);
      }
      signal.throwIfAborted();
    }

    return this.nodes.program.runUntil(signal, args);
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

  /**
   * Returns the checkpoint of the last turn, unless a record or a command has followed it. With a new one for each
   * test, the blocks that the chain makes between tests would add up. Another suite gets a new one, because its hook
   * may have waited for those blocks.
   * @param {object | undefined} suite
   * @param {string[]} urls
   */
  async takeSpare(suite, urls) {
    const { spare } = this;
    if (!spare) return undefined;

    const isCurrent = spare.suite === suite && (await readActivity(urls)) === spare.activity;
    this.spare = undefined;
    if (isCurrent && this.nodes.program.host?.hasCheckpoint(spare.name)) return spare;

    await this.discard(spare.name);
  }

  /** @param {string} name of a checkpoint that a test may have deleted */
  async discard(name) {
    const { program } = this.nodes;
    if (program.host?.hasCheckpoint(name)) await program.run("checkpoint", "delete", "--", name);
  }

  close() {
    this.disconnect();
    this.flows.stop();
    this.#closing ??= this.#closeNodes().finally(() => unowned.delete(this));
    return this.#closing;
  }

  async #closeNodes() {
    try {
      if (this.nodes instanceof AttachedNodes && this.spare) await this.discard(this.spare.name);
    } finally {
      await this.nodes.close(this.hasTurns);
    }
  }
}

/**
 * Checks the options of a start, and returns the nodes for a fixture.
 * @param {StartOptions} options
 * @param {boolean} isOfSuite
 */
export function newNodes(options, isOfSuite) {
  const { sample = "", spec, manifest, files = [], seed, program = defaultProgram(), attach } = options;
  if (typeof program !== "string") throw new TypeError(`program is ${program}: it must be a path in a string`);
  if (typeof files !== "object" || !(Symbol.iterator in files)) {
    throw new TypeError(`files is ${describe(files)}: it must be an array of paths`);
  }
  if (typeof sample !== "string") throw new TypeError(`sample is ${sample}: it must be a name, such as "staking"`);
  if (seed !== undefined) checkInteger("seed", seed, 0);

  const hasManifest = manifest || files.length > 0;
  if (sample && hasManifest) {
    throw new TypeError("sample cannot be combined with manifest or files: to change the sample, use spec");
  }
  if (spec && hasManifest) {
    throw new TypeError("spec cannot be combined with manifest or files: put the settings into the manifest");
  }

  return attach && process.env.POSNET_URLS ? new AttachedNodes(program, isOfSuite) : new OwnNodes(program);
}
