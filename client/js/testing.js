// Starts a network for a test. It runs the posnet program, and needs Node.
/** @import * as api from "./testing.js" */
/** @import { ChildProcessWithoutNullStreams } from "node:child_process" */
import { execFile, spawn } from "node:child_process";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import { createInterface } from "node:readline";
import { promisify } from "node:util";
import { Network, devKey } from "posnet-client";

/** Limits what a failed test prints of the logs. */
const maxLogLines = "200";

const installHint =
  'put it into the PATH, for example with "go install github.com/posnet/posnet/cmd/posnet@latest", or set program';

/** @typedef {{ nodes: { name: string, url: string }[], devAccounts?: number }} Info what posnet up --tethered prints */

/** A posnet up that ends with its standard input, and so also if this process is killed. */
class Posnet {
  #program;
  #options;
  /** @type {ChildProcessWithoutNullStreams | undefined} */
  #up;
  /** @type {Promise<Error | undefined>} Why the process has ended; undefined: on request. */
  #exit = Promise.resolve(undefined);

  /**
   * Commands run in the directory of the network, so that no posnet.yaml or POSNET_DIR of the user has an effect.
   * @param {string} program
   * @param {string} directory
   */
  constructor(program, directory) {
    this.#program = path.basename(program) === program ? program : path.resolve(program);
    this.#options = { cwd: directory, env: { ...process.env, POSNET_DIR: "", POSNET_URL: "" } };
  }

  /**
   * @param {string[]} files
   * @returns {Promise<Info>} when the network is ready
   */
  async start(files) {
    const ports = ["api", "p2p", "console", "metrics"].map((name) => `--${name}-port=0`);
    const args = ["up", "--tethered", ...ports, ...files.map((file) => `--filename=${path.resolve(file)}`)];
    const up = spawn(this.#program, args, this.#options);
    this.#up = up;
    up.stdin.on("error", () => {}); // the exit has the reason

    let messages = "";
    up.stderr.on("data", (text) => (messages += text));
    this.#exit = new Promise((resolve) => {
      up.on("error", ({ message }) => resolve(new Error(`cannot run the posnet program: ${message}: ${installHint}`)));
      up.on("close", (code) => resolve(code === 0 ? undefined : this.#explain(messages.trim())));
    });

    const line = new Promise((resolve) => createInterface(up.stdout).once("line", resolve));
    const result = await Promise.race([line, this.#exit]);
    if (typeof result !== "string") throw result ?? new Error("posnet up has ended before the network was ready");

    return JSON.parse(result);
  }

  /** @param {string} messages */
  #explain(messages) {
    const isTooOld = messages.includes("unknown flag: --tethered");
    return new Error(isTooOld ? `${this.#program} is too old: ${installHint}` : `posnet up failed: ${messages}`);
  }

  /** Returns an error if the network had failed. */
  stop() {
    this.#up?.stdin.end();
    return this.#exit;
  }

  /** @param {string[]} args */
  async run(...args) {
    const { stdout } = await promisify(execFile)(this.#program, args, this.#options);
    return stdout.trim();
  }
}

/** @implements {api.TestNetwork} */
class TestNetwork {
  #posnet;
  #directory;
  #devAccounts;
  /** @type {Promise<void> | undefined} */
  #closing;

  /**
   * @param {Posnet} posnet
   * @param {string} directory
   * @param {Info} info
   */
  constructor(posnet, directory, info) {
    this.#posnet = posnet;
    this.#directory = directory;
    this.#devAccounts = info.devAccounts ?? 0;

    this.urls = info.nodes.map((node) => node.url);
    this.validators = info.nodes.map((node) => node.name);
    this.client = new Network(this.urls);
  }

  /** @param {number} index */
  account(index) {
    if (!Number.isInteger(index) || index < 0 || index >= this.#devAccounts) {
      throw new RangeError(`there is no account ${index}, because the network has ${this.#devAccounts} dev accounts: ` +
        "set spec.ledger.devAccounts in its manifest");
    }
    return devKey(`dev${index}`);
  }

  /** @param {string} args */
  async fault(args) {
    if (!args.trim()) throw new TypeError('the fault is empty: use one such as "partition alice,bob"');
    return this.#posnet.run("fault", ...args.trim().split(/\s+/));
  }

  /** @param {string} validator */
  async stop(validator) {
    await this.#posnet.run("stop", validator);
  }

  /** @param {string} validator */
  async start(validator) {
    await this.#posnet.run("start", validator);
  }

  async reset() {
    this.client.close();
    await this.#posnet.run("reset");
    this.client = new Network(this.urls);
  }

  logs() {
    return this.#posnet.run("logs", "--tail", maxLogLines);
  }

  close() {
    this.#closing ??= this.#stopAndDelete();
    return this.#closing;
  }

  async #stopAndDelete() {
    this.client.close();
    const failure = await this.#posnet.stop();
    await rm(this.#directory, { recursive: true, force: true });

    if (failure) throw failure;
  }
}

/**
 * Closes a network at the end of a test, and first prints its logs if the test has failed.
 * @param {api.TestContext} test
 * @param {TestNetwork} network
 */
function closeAfter(test, network) {
  /** @param {boolean} hasFailed */
  async function finish(hasFailed) {
    if (hasFailed) console.error(`the last lines of the network's logs:\n${await network.logs().catch(String)}`);
    await network.close();
  }

  if ("onTestFinished" in test) {
    test.onTestFinished(() => finish(test.task.result?.state === "fail"));
  } else {
    test.after(() => finish(test.passed === false));
  }
}

/** @type {typeof api.startNetwork} */
export async function startNetwork(test, { manifest, files = [], program = "posnet" } = {}) {
  if (test && !("onTestFinished" in test) && !("after" in test)) {
    throw new TypeError("the first argument must be the context of a test, or null: the options come second");
  }

  const directory = await mkdtemp(path.join(tmpdir(), "posnet-"));
  const posnet = new Posnet(program, directory);

  try {
    const written = manifest ? [path.join(directory, "manifest.yaml")] : [];
    if (manifest) await writeFile(written[0], manifest);

    const network = new TestNetwork(posnet, directory, await posnet.start([...files, ...written]));
    if (test) closeAfter(test, network);
    return network;
  } catch (error) {
    await posnet.stop();
    await rm(directory, { recursive: true, force: true });
    throw error;
  }
}
