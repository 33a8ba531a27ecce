// The way of one record into a block.
//
// A record that a node may have received can be in any pool, so only a block settles it. Until a block has used
// its nonce, the same bytes are sent again. It is not signed again, and not reported as dropped.
/** @import * as api from "./client.js" */
/** @import { Failover, Origin } from "./failover.js" */
import {
  BlockSearch, ResetError, abortable, backoff, confirmReverts, hasStatus, isHeldByNonce, isTemporary, markStarts,
  messageOf, observeHeight, revertsOf,
} from "./failover.js";
import { recordId, signRecord } from "./protocol.js";
import { maxBadTimes, signedTime, unsignedTime } from "./recordtime.js";
import { costOf, isFrom, pays, totalCost } from "./transfers.js";

/** Seconds after its time t in which a block can include an unsigned record. */
const unsignedMaxAge = 2 * 60 * 60;

/** How many records of a pool are searched for those of a sender: all that a node returns. */
const maxPoolRecords = 10_000;

/** A new block ends this many pauses early. A record that takes longer only polls, to spare a busy node. */
const maxWakeUps = 4;

/**
 * Reports whether a record is from before a revert. To send it would repeat a part of the discarded history.
 * @param {api.Pending} pending
 * @param {number} reverts of the network
 */
const isAbandoned = (pending, reverts) => reverts > (pending.reverts ?? 0);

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

/** @param {api.Client} client */
async function readPool(client) {
  const { pool } = await client.call("pool", { limit: maxPoolRecords });
  return /** @type {api.ChainRecord[]} */ (pool);
}

/**
 * @param {api.Client} client
 * @param {api.ChainRecord} unsigned
 */
async function isExpired(client, unsigned) {
  const { headTime } = await client.call("status");
  return headTime !== null && Date.parse(headTime) / 1000 > Number(unsigned.t) + unsignedMaxAge;
}

/**
 * Returns what a node knows about a record, if anything.
 * @param {api.Client} client
 * @param {string} id
 */
function lookUp(client, id) {
  return client.call("record", { id }).catch((error) => {
    if (!hasStatus(error, 404)) throw error;
  });
}

/**
 * The unfinished submissions of one signer. They take turns to get a nonce.
 * @typedef {{ open: Set<Submission>, turn: Promise<unknown> }} SignerQueue
 */

/** @typedef {api.Outcome | api.Pooled} Result */

export class Submission {
  #failover;
  #queue;
  #options;

  /** @type {api.RecordBody | undefined} What to sign. A stored record has none, and is never signed again. */
  #body;
  /** @type {api.Pending | undefined} */
  #pending;
  /** Whether a node may have received the pending record. */
  #sent = false;
  /** Why a node has refused the record after that. Its nonce is then used up, which cancels it. */
  #refusal = "";
  /** Why there is no outcome yet. */
  #reason = "no node has responded";
  #lastProgress = "";
  #badTimes = 0;
  #search = new BlockSearch();
  /** @type {Promise<void> | undefined} The first block after the last request for the record. */
  #nextBlock;

  /**
   * @param {Failover} failover
   * @param {SignerQueue} queue
   * @param {api.SendOptions<boolean> & { key?: api.Key, signal: AbortSignal, origin: Origin }} options
   */
  constructor(failover, queue, options) {
    this.#failover = failover;
    this.#queue = queue;
    this.#options = options;
  }

  /** @param {api.RecordBody} body */
  send(body) {
    this.#body = body;
    return this.#run();
  }

  /** @param {api.Pending} pending */
  resolve(pending) {
    this.#pending = pending;
    this.#sent = true;
    return this.#run();
  }

  /** @returns {Promise<Result>} */
  async #run() {
    const { signal, origin } = this.#options;

    try {
      for (let attempt = 0; ; attempt++) {
        const outcome = await abortable(this.#step(), signal);
        if (outcome) return outcome;

        // Many records that poll would leave no time to send the others.
        const pause = backoff(attempt, signal, 20 + 2 * this.#queue.open.size);
        const wakesUp = this.#nextBlock && this.#sent && attempt < maxWakeUps;
        await (wakesUp ? Promise.race([pause, this.#nextBlock]) : pause);
        this.#nextBlock = undefined;
      }
    } catch (error) {
      const pending = this.#pending;
      const reason = messageOf(error) + (signal.aborted ? `: ${this.#refusal || this.#reason}` : "");

      if (!pending && origin.signal.aborted) return this.#dropped(`nothing was sent: ${messageOf(error)}`);
      if (!pending) throw signal.aborted ? new Error(`nothing was sent: ${reason}`, { cause: error }) : error;
      if (!this.#sent) return this.#dropped(reason);
      return { state: "unknown", id: pending.id, reason, pending, ...(error instanceof ResetError && { reset: true }) };
    }
  }

  async #step() {
    try {
      const client = await this.#failover.client();
      if (this.#pending && this.#sent) return await this.#check(client, this.#pending);
      if (this.#pending) return await this.#merge(client, this.#pending);

      // A revert can come before the turn. If the probe fails, so do the requests of the turn.
      const { origin } = this.#options;
      const isQueued = this.#queue.open.size > 1;
      if (isQueued && origin.reverts === undefined) {
        confirmReverts(client).then((n) => (origin.reverts ??= n), () => {});
      }

      const turn = this.#queue.turn.then(() => abortable(this.#start(client), this.#options.signal));
      this.#queue.turn = turn.catch(() => {});
      return await turn;
    } catch (error) {
      if (!isTemporary(error)) throw error;
      this.#report("unknown", messageOf(error));
    }
  }

  /**
   * Makes the record and sends it.
   * @param {api.Client} client
   * @returns {Promise<Result | undefined>}
   */
  async #start(client) {
    const { key, onpending, signal, origin } = this.#options;
    const { chain } = this.#failover;
    const { networkId = "" } = chain;
    const body = /** @type {api.RecordBody} */ (this.#body);

    const isReverted = revertsOf(client) > (origin.reverts ?? Infinity);
    if (isReverted) return this.#dropped("nothing was sent: the network was reverted to a checkpoint");

    /** @type {api.ChainRecord} */
    let record;
    let head;

    if (key) {
      const cost = costOf(body);
      let funds = await this.#readFunds(client, key, cost);

      // A block between the two requests takes a payment from the pool, although the balance lacks it.
      if (cost > funds.left && this.#options.wait === false) funds = await this.#readFunds(client, key, cost);

      const { account, others, left } = funds;
      if (cost > left) {
        const after = left === account.balance ? `block ${account.head}` : "its pending records";
        return this.#dropped(`amount is ${cost}: the sender has ${left} after ${after}`);
      }

      // This node may lack records that were sent to another one.
      let nonce = account.pendingNonce;
      while (others.some((other) => other.nonce === nonce)) nonce++;

      record = signRecord({ ...body, t: signedTime(), nonce }, key, networkId);
      head = account.head;
    } else {
      const status = await client.call("status");
      origin.reverts ??= revertsOf(client);
      record = { ...body, t: unsignedTime(status) };
      head = status.height;
    }

    /** @type {api.Pending} */
    const pending = { id: recordId(record), networkId, height: head, record, ...(key && { signer: key.account }) };
    if (revertsOf(client) > 0) pending.reverts = revertsOf(client);

    if (chain.starts.size > 0) await markStarts(chain, client); // now, so that the merge follows onpending at once
    signal.throwIfAborted();
    await onpending?.(JSON.parse(JSON.stringify(pending)));

    this.#pending = pending;
    const outcome = await this.#merge(client, pending);

    const needsOtherTime = !key && !this.#pending;
    return needsOtherTime ? this.#start(client) : outcome;
  }

  /**
   * Returns the tokens that a signer has left. A call that does not wait may also spend those in the pool.
   * @param {api.Client} client
   * @param {api.Key} key
   * @param {number} cost
   */
  async #readFunds(client, key, cost) {
    const account = await client.call("balance", { account: key.account, minHeight: this.#failover.chain.height });
    this.#options.origin.reverts ??= revertsOf(client);

    const others = this.#others().filter(({ nonce = 0 }) => nonce >= account.nonce);

    const earlier = [...others, ...(await this.#unattended(client, account, others))];
    let left = account.balance - totalCost(earlier.filter((record) => !pays(record, key.account)));

    if (cost > left && this.#options.wait === false) {
      const pool = await readPool(client);
      left += totalCost(pool.filter((record) => pays(record, key.account) && !isFrom(record, key.account)));
    }
    return { account, others, left: Math.max(0, left) };
  }

  /**
   * Returns the pooled records of an account for which no call waits. A call that waits needs none of them, because it
   * cancels its record if that turns out to be an overdraft.
   * @param {api.Client} client
   * @param {api.Balance} state
   * @param {api.ChainRecord[]} attended
   */
  async #unattended(client, { account, nonce: first, pendingNonce }, attended) {
    const known = new Set(attended.map(({ nonce = 0 }) => nonce).filter((nonce) => nonce < pendingNonce));
    if (this.#options.wait !== false || known.size >= pendingNonce - first) return [];

    const own = (await readPool(client)).filter((record) => isFrom(record, account));
    return own.filter(({ nonce = 0 }) => nonce >= first && nonce < pendingNonce && !known.has(nonce));
  }

  /**
   * @param {api.Client} client
   * @param {api.Pending} pending
   */
  async #merge(client, pending) {
    const { chain } = this.#failover;
    while (chain.starts.size > 0) await markStarts(chain, client);

    // After an abort, the caller has been told that nothing was sent.
    this.#options.signal.throwIfAborted();

    if (isAbandoned(pending, revertsOf(client))) throw new ResetError(pending.networkId, pending.networkId);

    const wasSent = this.#sent;
    this.#sent = true;
    this.#expectBlock();

    try {
      await client.call("merge", { pool: [pending.record], details: false });
    } catch (error) {
      // A node that stops responds with 503 even if it has forwarded the record.
      if (hasStatus(error, 400, 403, 413, 429)) this.#sent = wasSent;
      if (!hasStatus(error, 400, 403, 413)) throw error;

      return this.#rejected(/** @type {api.RejectedError} */ (error));
    }

    this.#report("pooled");
    return this.#accepted(pending);
  }

  /**
   * Ends a call that does not wait. It does so even if the record is in a block by now, so that the caller has one case
   * to handle.
   * @param {api.Pending} pending
   * @returns {api.Pooled | undefined}
   */
  #accepted(pending) {
    if (this.#options.wait === false) return { state: "pooled", id: pending.id, pending };
  }

  /** @param {api.RejectedError} error */
  #rejected(error) {
    const reason = error.message.replace(/^pool\[0]\./, "");
    const isConflict = error.reason === "NonceConflict" && this.#pending?.signer;
    this.#reason = reason;

    if (this.#sent) {
      if (!isConflict) this.#refusal = reason;
    } else if (isConflict) {
      this.#pending = undefined;
    } else if (error.reason === "TimeOutOfRange" && ++this.#badTimes <= maxBadTimes) {
      this.#pending = undefined;
    } else {
      return this.#dropped(reason);
    }
  }

  /**
   * Returns the outcome of a record that was sent, or removes what keeps it from having one.
   * @param {api.Client} client
   * @param {api.Pending} pending
   * @returns {Promise<Result | undefined>}
   */
  async #check(client, pending) {
    const { chain } = this.#failover;
    const { id, networkId } = pending;
    if (networkId !== chain.networkId) throw new ResetError(networkId, String(chain.networkId));

    this.#expectBlock();
    const found = await lookUp(client, id);
    if (found?.state === "committed") {
      observeHeight(chain, client, found.height);
      return this.#accepted(pending) ?? { state: "committed", id, height: found.height, index: found.index };
    }

    const isHeldUp = found?.state === "pooled" && found.reason && this.#options.wait !== false;
    if (found?.state !== "pooled" || isHeldUp) return this.#recover(client, pending);

    this.#report("pooled");
    return this.#accepted(pending);
  }

  /**
   * Handles a record that is missing, dropped or held up.
   * @param {api.Client} client
   * @param {api.Pending} pending
   * @returns {Promise<Result | undefined>}
   */
  async #recover(client, pending) {
    const { id, signer, networkId, record: { nonce = 0 } } = pending;
    if (isAbandoned(pending, revertsOf(client))) throw new ResetError(networkId, networkId);

    // The order matters: a record that is too late first, and in no block then, never will be in one.
    const account = signer ? await client.call("balance", { account: signer }) : undefined;
    const isTooLate = account ? account.nonce > nonce : await isExpired(client, pending.record);
    const found = await lookUp(client, id);
    if (found?.state === "committed") return; // the next check reports it

    // A record that was dropped because of a nonce is valid in itself.
    if (found?.state === "dropped" && !isHeldByNonce(found)) this.#refusal = found.reason;

    if (found?.state === "pooled") {
      this.#report("pooled", found.reason);
    } else if (isTooLate) {
      return this.#settle(client, pending);
    } else if (!this.#refusal) {
      return this.#merge(client, pending);
    } else if (!signer || !this.#options.key) {
      throw new Error(`a node has dropped the record, but without a key it cannot be canceled: ${this.#refusal}`);
    }

    const lastToFill = this.#refusal ? nonce : nonce - 1;
    const { key } = this.#options;
    if (key && account && account.pendingNonce <= lastToFill) {
      const isReserved = this.#others().some((other) => other.nonce === account.pendingNonce);
      if (!isReserved) await fillNonce(client, key, account.pendingNonce, networkId);
    }
  }

  /**
   * Decides about a record that is in none of the node's blocks, and cannot be in a later one.
   * @param {api.Client} client
   * @param {api.Pending} pending
   */
  async #settle(client, pending) {
    if (!(await this.#search.hasBlocks(client, pending.height + 1, this.#failover.chain))) return;

    // Backfill may have added the block between the last lookup and the status.
    if ((await lookUp(client, pending.id))?.state === "committed") return; // the next check reports it

    if (!pending.signer) return this.#dropped("the record has expired");
    if (this.#refusal || !this.#body) {
      return this.#dropped(this.#refusal || `another record has used nonce ${pending.record.nonce}`);
    }

    this.#pending = undefined;
    this.#sent = false;
  }

  /** Returns the other records of the signer that are on their way. */
  #others() {
    const open = [...this.#queue.open].flatMap((s) => (s !== this && s.#pending && !s.#refusal ? [s.#pending] : []));
    return open.filter((pending) => !isAbandoned(pending, this.#failover.chain.reverts)).map(({ record }) => record);
  }

  #expectBlock() {
    if (this.#options.wait !== false) this.#nextBlock = this.#failover.newBlocks?.next();
  }

  /**
   * @param {string} reason
   * @returns {api.Outcome}
   */
  #dropped(reason) {
    this.#refusal = reason;
    return { state: "dropped", id: this.#pending?.id, reason };
  }

  /**
   * @param {api.Progress["state"]} state
   * @param {string} [reason]
   */
  #report(state, reason) {
    this.#reason = reason ?? "the record waits for a block; if the builder rule is manual, mine one";
    if (!this.#pending || this.#options.signal.aborted) return;

    const progress = { id: this.#pending.id, state, reason };
    const text = JSON.stringify(progress);
    if (text !== this.#lastProgress) this.#options.onprogress?.(progress);
    this.#lastProgress = text;
  }
}
