// The WebSocket of the npm package in Node, whose version 20 has no global one.
import Socket from "ws";

export class WebSocket extends Socket {
  /** Does not wait for the node to confirm: one that hangs would keep the program running for 30 s. */
  close() {
    super.close();
    setTimeout(() => this.terminate(), 500).unref();
  }
}
