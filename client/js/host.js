// Lets a running posnet up execute commands, which saves the start of a process.
import { existsSync, readFileSync } from "node:fs";
import { connect } from "node:net";
import path from "node:path";

/** @typedef {{ stdout: string, stderr: string, exitCode: number }} CommandResult */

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
   * It speaks HTTP 1.0 on a plain socket, because tests often replace fetch and node:http.
   * @param {string[]} args
   * @param {AbortSignal} [signal] ends the command early; the result still waits for its end
   * @returns {Promise<CommandResult>}
   */
  run(args, signal) {
    const [host, port] = this.#endpoint.address.split(":");
    const query = new URLSearchParams(args.map((arg) => ["arg", arg]));

    const socket = connect(Number(port), host).setEncoding("utf8");
    this.#sockets.add(socket);
    socket.write(`POST /run?${query} HTTP/1.0\r\nAuthorization: Bearer ${this.#endpoint.token}\r\n\r\n`);
    signal?.addEventListener("abort", () => socket.end());

    return new Promise((resolve) => {
      let response = "";
      let failure = "the connection has ended";
      socket.on("data", (text) => (response += text));
      socket.on("error", (error) => (failure = error.message));

      socket.on("close", () => {
        this.#sockets.delete(socket);
        try {
          resolve(JSON.parse(response.slice(response.indexOf("\r\n\r\n"))));
        } catch {
          resolve({ stdout: "", stderr: `the network does not respond: ${failure}`, exitCode: 1 });
        }
      });
    });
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
