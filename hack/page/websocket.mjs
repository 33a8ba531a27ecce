// The WebSocket of the npm package in Node. The global one cannot end a connection whose peer hangs.
import Socket from "ws";
import { setTimeout } from "./globals.mjs"; // esbuild injects nothing into an injected file

export class WebSocket extends Socket {
  /** Does not wait for the node to confirm: one that hangs would keep the program running for 30 s. */
  close() {
    super.close();

    const timer = /** @type {{ unref(): void }} */ (setTimeout(() => this.terminate(), 500));
    timer.unref();
  }
}
