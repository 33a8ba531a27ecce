// Lets a running posnet up execute commands, which saves the start of a process.
/** @import { Info } from "./program.js" */
import { existsSync, readFileSync } from "node:fs";
import { connect } from "node:net";
import path from "node:path";
import { createInterface } from "node:readline";
import { threadId } from "node:worker_threads";

/** @typedef {{ stdout: string, stderr: string, exitCode: number }} CommandResult */

/** @typedef {{ warnings?: string[], error?: string }} AttachmentResult */

export class CommandHost {
  /** @type {{ address: string, token: string }} */
  #endpoint;
  #directory;
  /** @type {Set<import("node:net").Socket>} */
  #sockets = new Set();

  /**
   * @param {string} directory of the network
   * @param {string[]} commands that it runs
   */
  constructor(directory, commands) {
    this.commands = commands;
    this.#directory = directory;
    this.#endpoint = JSON.parse(readFileSync(path.join(directory, "control.json"), "utf8"));
  }

  /**
   * The result waits for the end of the command, even after an interruption.
   * @param {string[]} args
   * @param {AbortSignal} [signal] interrupts the command
   * @returns {Promise<CommandResult>}
   */
  run(args, signal) {
    const query = new URLSearchParams(args.map((arg) => ["arg", arg]));

    return this.#request(`POST /run?${query}`, signal)
      .catch((error) => ({ stdout: "", stderr: error.message, exitCode: 1 }));
  }

  /** @returns {Promise<Partial<Info>>} */
  info() {
    return this.#request("GET /info");
  }

  /**
   * Tells posnet up that this process uses its network, until detach or the end of the process. For a suite, it saves
   * the network. That has no effect if posnet up is out of reach.
   * @param {boolean} isSuite
   */
  async attach(isSuite) {
    const socket = this.#send(`POST /attach?process=${process.pid}-${threadId}&suite=${isSuite}`);
    const reader = createInterface(socket).on("error", () => {});
    socket.on("error", () => reader.close());

    const lines = reader[Symbol.asyncIterator]();
    const readLine = () => lines.next().then(({ value }) => value ?? "", () => "");
    const isAttached = (await readLine()).startsWith("HTTP/1.0 200");
    await readLine(); // ends the header

    /** @returns {Promise<AttachmentResult>} A posnet up that has ended has nothing to undo. */
    const readResult = async () => JSON.parse((isAttached && (await readLine())) || "{}");

    /** @param {boolean} hasTurns Then the network goes back as soon as no other suite uses it. */
    function detach(hasTurns) {
      if (isAttached) socket.ref().write(hasTurns ? "revert\n" : "keep\n");
      return readResult().finally(() => socket.destroy());
    }

    const { warnings } = await readResult();
    socket.unref();
    return { warnings, detach };
  }

  /**
   * It speaks HTTP 1.0 on a plain socket, because tests often replace fetch, node:http and the timers.
   * @param {string} target the method and the path
   */
  #send(target) {
    const [host, port] = this.#endpoint.address.split(":");
    const socket = connect(Number(port), host).setEncoding("utf8");
    socket.write(`${target} HTTP/1.0\r\nAuthorization: Bearer ${this.#endpoint.token}\r\n\r\n`);
    return socket;
  }

  /**
   * @param {string} target
   * @param {AbortSignal} [signal] interrupts the command
   */
  async #request(target, signal) {
    const socket = this.#send(target);
    this.#sockets.add(socket);

    signal?.addEventListener("abort", () => socket.end());

    let response = "";
    let failure = "the connection has ended";
    socket.on("data", (text) => (response += text));
    socket.on("error", (error) => (failure = error.message));

    await new Promise((resolve) => socket.on("close", resolve));
    this.#sockets.delete(socket);

    try {
      return JSON.parse(response.slice(response.indexOf("\r\n\r\n")));
    } catch {
      throw new Error(`the network does not respond: ${failure}`);
    }
  }

  /**
   * It reads the directory, because a command would wait behind those that a revert must end.
   * @param {string} name
   */
  hasCheckpoint(name) {
    return /^[a-z0-9-]+$/.test(name) && existsSync(path.join(this.#directory, "checkpoints.d", name));
  }

  /** Ends the running commands. */
  close() {
    for (const socket of this.#sockets) socket.destroy(new Error("the network is closed"));
  }
}
