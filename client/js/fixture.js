// What the networks of testing.js must close and undo at their end.
/** @import { OwnNodes, Program } from "./program.js" */
import { readNetworkId } from "./activity.js";
import { Flows } from "./flows.js";
import { newResetError } from "./payments.js";
import { AttachedNodes, warn } from "./program.js";
import { Turns } from "./runner.js";
import { Wait } from "./waits.js";

/** Limits what a failed test prints of the logs. */
export const logsCommand = ["logs", "--tail", "200"];

/** @type {Set<Fixture>} The open fixtures without a test. */
export const unowned = new Set();

/** @typedef {{ name: string, hasTurns: boolean }} Origin The checkpoint of a network before a suite has prepared it. */

/** The suites of this process that have attached to posnet up. They close in any order, so the last one goes back. */
class AttachedSuites {
  #open = 0;
  /** @type {Origin[]} Oldest first. */
  #origins = [];

  /** @param {Program} program */
  async join(program) {
    const { name } = JSON.parse(await program.run("checkpoint", "save", "--output=json"));
    const origin = { name, hasTurns: false };

    this.#open++;
    this.#origins.push(origin);
    return origin;
  }

  /** @param {Program} program */
  async leave(program) {
    if (--this.#open > 0) return;

    const origins = this.#origins.splice(0).filter(({ name }) => program.host?.hasCheckpoint(name));
    const shared = origins.find((origin) => origin.hasTurns); // a suite without turns may be there to seed the chain

    if (shared) await program.run("revert", "--", shared.name);
    for (const { name } of origins) await program.run("checkpoint", "delete", "--", name);
  }
}

const attachedSuites = new AttachedSuites();

/** What must be closed at the end of a test. It exists before the network is ready, because the test can end first. */
export class Fixture {
  /** @type {Set<{ close(): void }>} Clients and waits. */
  #connections = new Set();
  /** @type {Promise<void> | undefined} */
  #closing;
  /** @type {Promise<Origin | undefined> | undefined} */
  #origin;
  /** @type {{ urls: string[], id: Promise<string | undefined> } | undefined} Another program can reset that network. */
  #attached;
  turns = new Turns();
  flows = new Flows();
  /** @type {{ name: string, height: number, activity?: string } | undefined} The checkpoint of the last turn. */
  spare;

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

  /** Saves an attached network, so that it can end as it was found. */
  async saveOrigin() {
    const { program } = this.nodes;
    if (!(this.nodes instanceof AttachedNodes) || !program.host?.commands.includes("revert")) return;

    this.#origin = attachedSuites.join(program).catch((error) => {
      warn(`the changes of this suite will stay in the network: ${error.message}`);
      return undefined;
    });
    await this.#origin;
  }

  async noteTurn() {
    const origin = await this.#origin;
    if (origin) origin.hasTurns = true;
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
      if (this.nodes instanceof AttachedNodes) await this.#leaveAttached();
    } finally {
      await this.nodes.close();
    }
  }

  async #leaveAttached() {
    if (await this.#origin) await attachedSuites.leave(this.nodes.program);
    if (this.spare) await this.discard(this.spare.name);
  }
}
