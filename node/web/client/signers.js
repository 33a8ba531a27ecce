// What the calls of one signer share. All unsigned records count as those of one signer.
/** @import { Failover } from "./failover.js" */
/** @import { Submission } from "./submission.js" */
import { Funds } from "./funds.js";
import { NonceWatcher } from "./noncewatcher.js";
import { Outbox } from "./outbox.js";

/** How many signers without a call keep their funds. Beyond that, the next call of the oldest one reads the pool. */
const maxIdleSigners = 10_000;

/**
 * @typedef {object} SignerQueue
 * @property {Set<Submission>} open the unfinished calls
 * @property {Promise<void>} turn ends with that of the last call that has asked for one
 * @property {Funds} funds
 * @property {Outbox} outbox
 * @property {NonceWatcher} watcher
 */

/**
 * Waits until all earlier turns of a signer have ended. Returns the function that ends this one.
 * @param {SignerQueue} queue
 */
export async function takeTurn(queue) {
  const previous = queue.turn;
  let end = () => {};
  queue.turn = new Promise((resolve) => (end = resolve));

  await previous;
  return end;
}

export class Signers {
  #failover;
  /** @type {Map<string | undefined, SignerQueue>} */
  #queues = new Map();
  /** @type {Map<string | undefined, Funds>} The oldest first. */
  #idle = new Map();

  /** @param {Failover} failover */
  constructor(failover) {
    this.#failover = failover;
  }

  /**
   * Returns the queue of a signer. The caller must add a submission to it, and call leave when that has ended.
   * @param {string | undefined} signer
   */
  enter(signer) {
    const queue = this.#queues.get(signer) ?? this.#newQueue(this.#idle.get(signer) ?? new Funds());
    this.#queues.set(signer, queue);
    this.#idle.delete(signer);
    return queue;
  }

  /**
   * @param {string | undefined} signer
   * @param {Submission} submission
   */
  leave(signer, submission) {
    const { open, funds } = /** @type {SignerQueue} */ (this.#queues.get(signer));
    open.delete(submission);
    if (open.size > 0) return;

    this.#queues.delete(signer);
    if (funds.remembersPool) this.#idle.set(signer, funds);
    if (this.#idle.size > maxIdleSigners) this.#idle.delete(this.#idle.keys().next().value);
  }

  /**
   * @param {Funds} funds
   * @returns {SignerQueue}
   */
  #newQueue(funds) {
    const watcher = new NonceWatcher(this.#failover);
    return { open: new Set(), turn: Promise.resolve(), funds, outbox: new Outbox(), watcher };
  }
}
