// The next nonce of one signer, and the tokens that it has left.
//
// Calls that wait for their turn share one request for the balance. It was sent after all of them began, so each could
// have read the same. From there on, the client counts nonces and costs itself.
//
// A call that does not wait must also count the signer's records in the pool, for which no call waits any more. Their
// total cost is remembered, so that a loop need not read the pool. That total is too high once a block has taken some
// of them, so it can only permit a payment. A refusal relies on the node alone.
/** @import * as api from "./client.js" */
/** @import { Chain, Origin } from "./failover.js" */
/** @import { Outbox } from "./outbox.js" */
import { revertsOf } from "./failover.js";
import { costOf, isFrom, pays, totalCost } from "./transfers.js";

/** How many records of a pool are searched for those of a sender: all that a node returns. */
const maxPoolRecords = 10_000;

/**
 * @typedef {object} Query
 * @property {api.Client} client
 * @property {Chain} chain
 * @property {string} signer
 * @property {boolean} wait A call that waits ignores the pool: it cancels its record if that is an overdraft.
 * @property {() => api.ChainRecord[]} attended returns the signer's records for which other calls wait
 * @property {Outbox} outbox
 * @property {Origin} origin
 * @property {AbortSignal} signal
 */

/**
 * Returns the tokens that leave an account.
 * @param {api.ChainRecord[]} records of the account
 * @param {string} account
 */
const spending = (records, account) => totalCost(records.filter((record) => !pays(record, account)));

/** One response to balance, and the records that come after its block. */
export class Budget {
  #reserved;
  /** The cost of the records below nonce, and of the reserved ones. */
  spent = 0;
  /** What records in the pool pay to the account. */
  incoming = 0;

  /**
   * @param {api.Balance} account
   * @param {Set<number>} reserved nonces of records that this node may lack, because they were sent to another one
   */
  constructor(account, reserved) {
    this.account = account;
    this.nonce = account.pendingNonce;
    this.#reserved = reserved;
    this.#skipReserved();
  }

  get left() {
    return Math.max(0, this.account.balance + this.incoming - this.spent);
  }

  /** @param {api.ChainRecord} record with the next nonce */
  take(record) {
    if (!pays(record, this.account.account)) this.spent += costOf(record);
    this.nonce++;
    this.#skipReserved();
  }

  #skipReserved() {
    while (this.#reserved.delete(this.nonce)) this.nonce++;
  }
}

/** Only the call that has the signer's turn may ask for a budget. */
export class Funds {
  /** How many requests for the balance were sent. */
  reads = 0;
  /** @type {{ budget: Budget, client: api.Client, wait: boolean, read: number } | undefined} */
  #last;

  /** Whether a later call can gain from this object. */
  get remembersPool() {
    return this.#last?.wait === false;
  }

  /** Must be called when a record that was counted may not reach the pool. */
  forget() {
    this.#last = undefined;
  }

  /**
   * Returns a budget that covers a cost, or else the exact one.
   * @param {number} cost
   * @param {Query} query
   * @param {number} earlierReads the value of reads when the call began to wait for its turn
   */
  async cover(cost, query, earlierReads) {
    const last = this.#lastFor(query);
    const estimate = last && last.read > earlierReads ? last.budget : await this.#read(query, false);
    query.origin.reverts ??= revertsOf(query.client); // also if another call has sent the request
    if (cost <= estimate.left) return estimate;

    // A block between the requests for balance and pool takes a payment from the pool, although the balance lacks it.
    const exact = await this.#read(query, true);
    return cost > exact.left && !query.wait ? this.#read(query, true) : exact;
  }

  /**
   * Another connection can have another pool, or another history.
   * @param {Query} query
   */
  #lastFor({ client, wait }) {
    return this.#last?.client === client && this.#last.wait === wait ? this.#last : undefined;
  }

  /**
   * @param {Query} query
   * @param {boolean} isExact
   */
  async #read(query, isExact) {
    const { client, chain, signer, wait, outbox, origin, signal } = query;

    // A record that the node refuses costs nothing, and the outbox may still fill its nonce.
    await outbox.waitUntilEmpty();
    signal.throwIfAborted();

    const read = ++this.reads;
    const account = await client.call("balance", { account: signer, minHeight: chain.height });
    origin.reverts ??= revertsOf(client);

    const attended = query.attended().filter(({ nonce = 0 }) => nonce >= account.nonce);
    const reserved = new Set(attended.map(({ nonce = 0 }) => nonce));
    const budget = new Budget(account, new Set(reserved));
    budget.spent = spending(attended, signer);

    if (!wait) {
      const { nonce: first, pendingNonce: end, head } = account;
      const hasUnattended = [...reserved].filter((nonce) => nonce < end).length < end - first;
      const last = this.#lastFor(query)?.budget;
      const hasCountedAll = last && end <= last.nonce;

      if (isExact || (hasUnattended && !hasCountedAll)) {
        const response = await client.call("pool", { limit: maxPoolRecords });
        const pool = /** @type {api.ChainRecord[]} */ (response.pool);
        const unattended = pool.filter(({ nonce = 0 }) => nonce >= first && nonce < end && !reserved.has(nonce));

        budget.spent += spending(unattended.filter((record) => isFrom(record, signer)), signer);
        budget.incoming = totalCost(pool.filter((record) => pays(record, signer) && !isFrom(record, signer)));
      } else if (last) {
        const uncounted = attended.filter(({ nonce = 0 }) => nonce >= last.nonce);
        if (hasUnattended) budget.spent = last.spent + spending(uncounted, signer);
        if (head === last.account.head) budget.incoming = last.incoming;
      }
    }

    signal.throwIfAborted(); // another call has the turn by now
    this.#last = { budget, client, wait, read };
    return budget;
  }
}
