// The waits of testing.js. They need no timers, which a test may have faked: a node holds a request with minHeight.
/** @import { EventFilter, Status } from "posnet-client" */
import { ConnectionError, Network } from "posnet-client";

/** Milliseconds for a wait, and for a command that waits for the chain. */
const defaultTimeout = 60_000;

/** Milliseconds after a timeout in which a node can report its height for the error. */
const statusTimeout = 10_000;

/** Fake timers replace Date and performance, but not this. */
const now = () => 1000 * process.uptime();

/**
 * Waits until the client's node has a block. The client remembers the height of a balance for its later reads.
 * @param {Network} client
 * @param {number} minHeight
 * @param {number} [timeout]
 * @param {AbortSignal} [signal]
 */
export async function reachHeight(client, minHeight, timeout, signal) {
  await client.call("balance", { account: "dev0", minHeight }, { timeout, signal });
}

const kindsWithoutStaking = ["join", "removal", "weights"];

/**
 * Advises mining only if a block can end the wait.
 * @param {Status} status
 * @param {EventFilter} filter
 */
function explainTimeout({ params, halt, notReady }, { account, kinds }) {
  const note = account ? "; payments are no events: use follow or history" : "";
  const needsStaking = account || (kinds?.length && !kinds.some((kind) => kindsWithoutStaking.includes(kind)));
  if (needsStaking && !params.staking) return `such events need a network with staking${note}`;

  return (halt?.message || notReady || "an idle chain makes no blocks, so call mine") + note;
}

/** One wait. It has its own connection, because a request that a node holds delays the next ones. */
export class Wait {
  #urls;
  #client;
  #timeout;
  #start = now();
  #isClosed = false;

  /**
   * @param {string[]} urls
   * @param {number} [timeout] in milliseconds
   */
  constructor(urls, timeout = defaultTimeout) {
    if (typeof timeout !== "number" || !(timeout > 0)) {
      throw new TypeError(`timeout is ${timeout}: it must be a positive number of milliseconds`);
    }

    this.#urls = urls;
    this.#client = new Network(urls);
    this.#timeout = timeout;
  }

  close() {
    this.#isClosed = true;
    this.#client.close();
  }

  /** @param {number} height */
  async forHeight(height) {
    await reachHeight(this.#client, height, this.#timeout).catch((error) => this.#fail(`block ${height}`, error));
    return { height };
  }

  /**
   * @param {EventFilter} filter
   * @param {number} from
   * @param {string} note for the error
   */
  async forEvent(filter, from, note) {
    try {
      await this.#events(filter); // rejects a wrong filter even if no block comes

      for (let next = from, cursor; ;) {
        const page = await this.#events({ ...filter, from: next, minHeight: next, cursor });
        if (page.events.length > 0) return page.events[0];

        cursor = page.next;
        if (!cursor) next = Math.max(next, page.index.head + 1);
      }
    } catch (error) {
      const text = JSON.stringify({ ...filter, from }, (_, value) => (value?.secret ? value.account : value));
      return this.#fail(`event ${text}${note}`, error, filter);
    }
  }

  /** @param {import("posnet-client").Requests["events"]} query */
  #events(query) {
    const timeout = this.#start + this.#timeout - now();
    if (timeout <= 0) throw new ConnectionError("timeout");

    return this.#client.call("events", { ...query, limit: 1 }, { timeout });
  }

  /**
   * @param {string} subject
   * @param {unknown} cause
   * @param {EventFilter} [filter]
   * @returns {Promise<never>}
   */
  async #fail(subject, cause, filter = {}) {
    if (this.#isClosed) throw new Error(`no ${subject}: the network was closed or reset, or reverted`);
    if (!(cause instanceof ConnectionError)) throw cause;

    this.#client.close(); // its node may still hold the request
    this.#client = new Network(this.#urls, { timeout: statusTimeout });
    const state = await this.#client.call("status").then(
      (status) => `the chain is at height ${status.height}; ${explainTimeout(status, filter)}`,
      () => "no node responds",
    );

    throw new Error(`no ${subject} after ${this.#timeout} ms: ${state}`, { cause });
  }
}
