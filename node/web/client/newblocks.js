// Wakes the payments that wait for a block. They also poll, so a failure here only costs time.
/** @import { Client } from "./client.js" */

/** It has its own connection, because the caller of Network.client can subscribe on the shared one. */
export class NewBlocks {
  #connect;
  /** @type {Promise<Client | void> | undefined} */
  #client;
  /** @type {Promise<void> | undefined} */
  #next;
  #resolveNext = () => {};

  /** @param {() => Promise<Client>} connect is called on first use */
  constructor(connect) {
    this.#connect = connect;
  }

  /** Resolves when the node may have a block that it lacks now. */
  next() {
    this.#client ??= this.#connect().then((client) => this.#subscribe(client), () => {});
    this.#next ??= new Promise((resolve) => (this.#resolveNext = resolve));
    return this.#next;
  }

  close() {
    this.#client ??= Promise.resolve();
    this.#client.then((client) => client?.close());
  }

  /** @param {Client} client */
  #subscribe(client) {
    const wake = () => {
      this.#resolveNext();
      this.#next = undefined;
    };

    client.onevent = wake;
    client.call("subscribe", { topics: ["winners"] }).then(wake, () => client.close()); // a block may have come first
    return client;
  }
}
