// Sends the records of one signer: all that wait go out in one merge, whenever none is in flight.
//
// A node accepts all records of a merge or none, and only its text names the culprit. So after a refusal, the outbox
// continues with a single record, and doubles the size of its batches with each one that is accepted. Only the refusal
// of a single record reaches a call.
//
// A record that is refused or aborted before it is exposed leaves a gap. If a node accepts a later record, a reading
// fills it. To sign the later ones again would be unsafe: the versions that onpending has stored would stay valid.
/** @import * as api from "./client.js" */
import { hasStatus, pause } from "./failover.js";
import { signRecord } from "./protocol.js";

/** The records of one merge. With the largest data, they take 3.5 MB of the 4 MiB that a request may have. */
const maxBatch = 400;

/**
 * @typedef {object} Parcel
 * @property {api.Client} client the only connection that may carry the record, because another can follow a revert
 * @property {api.ChainRecord} record
 * @property {AbortSignal} signal keeps the record from being sent, but does not end a merge
 * @property {boolean} wasExposed before it entered the outbox
 * @property {(nonce: number) => Promise<void>} [fill] uses up a nonce, if the call has the key
 * @property {(isExposed: boolean) => void} onexposure is called before each merge, and again if the node refuses that
 * @property {(error: unknown) => void} onoverload is called while the node responds with 429
 */

/** @typedef {Parcel & { resolve(): void, reject(error: unknown): void, hasFailed?: true }} Entry */

/** @param {Entry} entry */
const nonceOf = (entry) => entry.record.nonce ?? 0;

/** @param {Entry} entry */
const isWithdrawn = (entry) => entry.signal.aborted || entry.hasFailed;

/**
 * Uses up a nonce with a reading, which moves no token and is valid without a balance.
 * @param {api.Client} client
 * @param {api.Key} key
 * @param {number} nonce
 * @param {string} networkId
 */
export async function fillNonce(client, key, nonce, networkId) {
  const filler = signRecord({ type: "reading", author: key.account, bpm: 0, nonce }, key, networkId);

  try {
    await client.call("merge", { pool: [filler] });
  } catch (error) {
    if (!hasStatus(error, 400)) throw error; // otherwise another record has the nonce by now
  }
}

export class Outbox {
  /** @type {unknown} The response 429 that holds up the records, if any. */
  overload;
  /** @type {Entry[]} Without those in flight. */
  #entries = [];
  /** @type {Set<number>} */
  #gaps = new Set();
  #batchSize = maxBatch;
  #retries = 0;
  /** @type {Promise<void> | undefined} The merge in flight, or the pause after it. */
  #round;

  /**
   * Resolves when a node has accepted the record.
   * @param {Parcel} parcel
   * @returns {Promise<void>}
   */
  send(parcel) {
    this.#gaps.delete(parcel.record.nonce ?? 0);

    return new Promise((resolve, reject) => {
      this.#entries.push({ ...parcel, resolve, reject });
      if (!this.#round) this.#run();
    });
  }

  /** Waits until the next batch has room. Meanwhile, the program can handle responses and timers. */
  async waitForRoom() {
    while (this.#entries.length >= this.#batchSize) await this.#round;
  }

  async waitUntilEmpty() {
    while (this.#round) await this.#round;
  }

  async #run() {
    while (this.#entries.length > 0) await (this.#round = this.#sendBatch());
    this.#round = undefined;
    this.overload = undefined;
  }

  async #sendBatch() {
    // Records that are sent again come in any order, but an overloaded node refuses those behind a missing nonce.
    const entries = this.#entries.sort((a, b) => nonceOf(a) - nonceOf(b));
    const [first] = entries;
    if (isWithdrawn(first)) return this.#reject(entries.splice(0, 1)[0], first.signal.reason);

    const { client } = first;
    const end = entries.findIndex((entry, i) => i >= this.#batchSize || entry.client !== client || isWithdrawn(entry));
    const batch = entries.splice(0, end < 0 ? entries.length : end);
    for (const entry of batch) entry.onexposure(true);

    try {
      await client.call("merge", { pool: batch.map(({ record }) => record), details: false });

      for (const entry of batch) entry.wasExposed = true;
      await this.#fillGaps(batch);
    } catch (error) {
      // A node that stops responds with 503 even if it has forwarded the records.
      if (hasStatus(error, 400, 403, 413, 429)) return this.#handleRefusal(batch, error);

      for (const entry of batch) entry.reject(error);
      return;
    }

    this.overload = undefined;
    this.#retries = 0;
    this.#batchSize = Math.min(this.#batchSize + batch.length, maxBatch);
    for (const entry of batch) entry.resolve();
  }

  /**
   * Fills the gaps before the records of a batch. Throws only a 429: after other errors, a waiting call fills them.
   * @param {Entry[]} batch
   */
  async #fillGaps(batch) {
    const last = batch.filter(({ fill }) => fill).at(-1);
    const gaps = last ? [...this.#gaps].filter((nonce) => nonce < nonceOf(last)) : [];

    for (const nonce of gaps.sort((a, b) => a - b)) {
      await last?.fill?.(nonce).catch((error) => {
        if (hasStatus(error, 429)) throw error;
      });
      this.#gaps.delete(nonce);
    }
  }

  /**
   * @param {Entry[]} batch
   * @param {unknown} error
   */
  async #handleRefusal(batch, error) {
    const isOverloaded = hasStatus(error, 429);
    for (const entry of batch) entry.onexposure(entry.wasExposed);

    this.#batchSize = 1;
    if (batch.length === 1 && !isOverloaded) return this.#reject(batch[0], error);

    this.#entries.unshift(...batch);
    if (!isOverloaded) return;

    this.overload = error;
    for (const entry of this.#entries) {
      try {
        entry.onoverload(error);
      } catch (thrown) { // by the caller's onprogress
        entry.hasFailed = true;
        entry.reject(thrown);
      }
    }

    await this.#fillGaps(batch).catch(() => {}); // a gap may be the cause; the next attempt tries again
    await pause(this.#retries++);
  }

  /**
   * Ends an entry that has left the outbox without being accepted.
   * @param {Entry} entry
   * @param {unknown} error
   */
  #reject({ record, wasExposed, reject }, error) {
    if (!wasExposed && record.nonce !== undefined) this.#gaps.add(record.nonce);
    reject(error);
  }
}
