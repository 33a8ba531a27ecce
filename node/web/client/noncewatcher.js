// Lets the pooled records of one signer wait together, with one request for the balance instead of one for each record.
//
// It only decides when a call looks up its record. A used nonce is no outcome: another record may have used it.
/** @import * as api from "./client.js" */
/** @import { Failover } from "./failover.js" */
import { pause } from "./failover.js";
import { costOf } from "./transfers.js";

/** A new block ends this many pauses early, in about seven seconds. Records that take longer only poll. */
const maxWakeUps = 20;

/** @typedef {{ client: api.Client, pending: api.Pending, signal: AbortSignal, wake: () => void }} Waiter */

/**
 * Reports whether a record that a node has accepted still needs nothing but a block.
 * @param {api.ChainRecord} record
 * @param {api.Balance} account
 */
function isReady(record, account) {
  const { nonce = 0 } = record;
  return nonce >= account.nonce && nonce < account.pendingNonce && costOf(record) <= account.balance;
}

export class NonceWatcher {
  #failover;
  /** @type {Set<Waiter>} */
  #waiters = new Set();
  #isRunning = false;

  /** @param {Failover} failover */
  constructor(failover) {
    this.#failover = failover;
  }

  /**
   * Resolves when the state of a record may have changed.
   * @param {Omit<Waiter, "wake">} waiter whose client has the record in its pool
   * @param {Promise<void>} [nextBlock] the first one after the record was sent
   * @returns {Promise<void>}
   */
  wait(waiter, nextBlock) {
    return new Promise((wake) => {
      this.#waiters.add({ ...waiter, wake });
      if (!this.#isRunning) this.#run(nextBlock);
    });
  }

  /** @param {Promise<void>} [nextBlock] */
  async #run(nextBlock) {
    this.#isRunning = true;

    for (let attempt = 0; this.#waiters.size > 0; attempt++) {
      await (nextBlock && attempt < maxWakeUps ? Promise.race([pause(attempt), nextBlock]) : pause(attempt));
      nextBlock = this.#failover.newBlocks?.next();

      // After an error, each call finds the cause itself.
      const [{ client, pending: { signer = "" } }] = this.#waiters;
      const account = await client.call("balance", { account: signer }).catch(() => undefined);

      for (const waiter of this.#waiters) {
        const isUnchanged = account && waiter.client === client && isReady(waiter.pending.record, account);
        if (isUnchanged && !waiter.signal.aborted) continue;

        this.#waiters.delete(waiter);
        waiter.wake();
        attempt = 0;
      }
    }
    this.#isRunning = false;
  }
}
