// The shop as a child process of its check.
import { type ChildProcess, spawn } from "node:child_process";
import { createInterface } from "node:readline";
import { fileURLToPath } from "node:url";

export class ShopProcess {
  #env: NodeJS.ProcessEnv;
  #child?: ChildProcess;
  #exited?: Promise<unknown>;
  #url = "";

  constructor(account: string, file: string) {
    this.#env = { ...process.env, SHOP_ACCOUNT: account, SHOP_FILE: file, PORT: "0" };
  }

  async start(): Promise<void> {
    const program = fileURLToPath(new URL("shop.ts", import.meta.url));
    const child = spawn(process.execPath, [program], { env: this.#env, stdio: ["ignore", "pipe", "inherit"] });
    this.#child = child;
    this.#exited = new Promise((resolve) => child.on("close", resolve));

    this.#url = await new Promise((resolve, reject) => {
      createInterface(child.stdout).once("line", (line) => resolve(line.replace("listening on ", "")));
      child.on("close", () => reject(new Error("the shop did not start")));
    });
  }

  /** Leaves the shop no time to save anything. */
  async kill(): Promise<void> {
    this.#child?.kill("SIGKILL");
    await this.#exited;
  }

  async request<T>(method: string, path: string): Promise<T> {
    const response = await fetch(this.#url + path, { method });
    if (!response.ok) throw new Error(`${method} ${path}: ${await response.text()}`);

    return await response.json() as T;
  }
}
