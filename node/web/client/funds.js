// The next nonce of one signer, and the tokens that it has left.
//
// Calls that wait for their turn share a request for the balance or the pool. It was sent after all of them began, so
// each could have read the same. From there on, the client counts nonces and costs itself.
//
// A call that does not wait must also count the signer's records in the pool, for which no call waits any more. Their
// total cost is remembered, so that a loop need not read the pool. That total is too high once a block has taken some
// of them, so it can only permit a payment. A refusal needs a pool of the newest block.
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
  /** The cost of the reserved records, and of those taken since. */
  spent = 0;
  /** @type {number | undefined} The cost of the signer's other records in the pool, if known. */
  unattended;
  /** What records in the pool pay to the account. */
  incoming = 0;
  /** The number of the read whose pool has made these sums exact, or 0. */
  poolRead = 0;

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

  /** @param {boolean} wait */
  left(wait) {
    const pooled = wait ? 0 : this.incoming - (this.unattended ?? 0);
    return Math.max(0, this.account.balance + pooled - this.spent);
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
  /** @type {{ budget: Budget, client: api.Client, read: number } | undefined} */
  #last;

  /** Whether a later call can gain from this object. */
  get remembersPool() {
    return this.#last?.budget.unattended !== undefined;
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
    const { wait } = query;
    const last = this.#lastFor(query);
    const canShare = last && last.read > earlierReads && (wait || this.remembersPool);
    const estimate = canShare ? last.budget : await this.#read(query);
    query.origin.reverts ??= revertsOf(query.client); // also if another call has sent the request
    if (cost <= estimate.left(wait)) return estimate;

    // A block between the requests for balance and pool takes a payment from the pool, although the balance lacks it.
    const exact = await this.#read(query, earlierReads);
    return cost > exact.left(wait) && !wait ? this.#read(query, earlierReads) : exact;
  }

  /**
   * Another connection can have another pool, or another history.
   * @param {Query} query
   */
  #lastFor({ client }) {
    return this.#last?.client === client ? this.#last : undefined;
  }

  /**
   * @param {Query} query
   * @param {number} [exactAfter] requires a pool from a later read; without it, an estimate is enough
   */
  async #read(query, exactAfter) {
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

    const { nonce: first, pendingNonce: end, head } = account;
    const hasUnattended = [...reserved].filter((nonce) => nonce < end).length < end - first;
    const last = this.#lastFor(query)?.budget;
    if (!hasUnattended) budget.unattended = 0;

    if (last?.unattended !== undefined && end <= last.nonce) {
      const uncounted = spending(attended.filter(({ nonce = 0 }) => nonce >= last.nonce), signer);
      budget.unattended ??= last.unattended + last.spent + uncounted - budget.spent;

      if (head === last.account.head) {
        budget.incoming = last.incoming;
        if (end === last.nonce && !uncounted) budget.poolRead = last.poolRead;
      }
    }

    const needsPool = exactAfter === undefined ? budget.unattended === undefined : budget.poolRead <= exactAfter;
    if (needsPool && !wait) {
      const response = await client.call("pool", { limit: maxPoolRecords });
      const pool = /** @type {api.ChainRecord[]} */ (response.pool);
      const unattended = pool.filter(({ nonce = 0 }) => nonce >= first && nonce < end && !reserved.has(nonce));

      budget.unattended = spending(unattended.filter((record) => isFrom(record, signer)), signer);
      budget.incoming = totalCost(pool.filter((record) => pays(record, signer) && !isFrom(record, signer)));
      budget.poolRead = read;
    }

    signal.throwIfAborted(); // another call has the turn by now
    this.#last = { budget, client, read };
    return budget;
  }
}
