// Keeps the calls of a test that has ended off a shared network.
//
// A revert ends the current payment of a loop, but with an outcome instead of an error, so the loop would continue in
// the next test. Therefore a payment that begins during a revert throws, and so does each one of a test that has timed
// out. Code that another test has started may call again later, because it can be the application under test.
/** @import { Network } from "posnet-client" */
/** @import { Flows } from "./flows.js" */
/** @import { Turns } from "./runner.js" */
import { setImmediate } from "node:timers";
import { setTimeout as sleep } from "node:timers/promises";
import { ResetError } from "posnet-client";
import { warnOnce } from "./program.js";
import { isInMocha } from "./runner.js";

const paymentMethods = /** @type {const} */ (["transfer", "mint", "delegate", "undelegate", "send", "resolve"]);

/** Milliseconds before a call after a timeout throws. Without a pause, a loop that retries would block the process. */
const refusalDelay = 20;

/**
 * @param {string} message
 * @returns {Error}
 */
export const newResetError = (message) => Object.assign(Reflect.construct(ResetError, []), { message });

const newEndedError = () =>
  newResetError("the test of this call has ended, and the network was reverted to a checkpoint");

const leftoverWarning = "code that began before the last revert still pays: " +
  "if it is that of a test that has timed out, stop it in afterEach, or it changes the chain of later tests";

/**
 * The payments that a revert refuses. With "loops", those that directly follow one which the revert has ended.
 * @typedef {"all" | "loops" | "none"} Refusal
 */

/** Ends the calls of a client together with the test that has made them. */
export class CallGuard {
  #flows;
  #turns;
  /** @type {number[]} The first epoch of each running test that has called use, innermost last. */
  #testEpochs = [];
  #endedTests = 0;
  /** @type {Map<Promise<unknown>, Refusal>} */
  #reverts = new Map();
  /** A payment has ended during a revert, and the event loop has not continued since. */
  #hasJustEnded = false;
  #epochOfLastRevert = 0;
  /** Mocha reveals no timeout, so the guard can only warn. */
  #warnsOfLeftovers = isInMocha();

  /**
   * @param {Flows} flows
   * @param {Turns} [turns] if they end with a revert
   */
  constructor(flows, turns) {
    this.#flows = flows;
    this.#turns = turns;
  }

  /** @param {Network} client */
  watch(client) {
    for (const name of [...paymentMethods, /** @type {const} */ ("call")]) { // the other reads use call
      /** @param {unknown[]} args */
      const value = (...args) => {
        const begin = () => Reflect.apply(Object.getPrototypeOf(client)[name], client, args); // a test may replace it
        const isRead = name === "call" && args[0] !== "merge";
        return isRead ? this.#read(begin) : this.#pay(begin);
      };
      Object.defineProperty(client, name, { value, writable: true, configurable: true });
    }
    return client;
  }

  /** Throws if the caller belongs to a test that has timed out. */
  checkCaller() {
    if (this.#flows.isAbandoned(this.#flows.current)) throw newEndedError();
  }

  /** Is like checkCaller, and also throws if the revert after a concurrent test would undo the caller's change. */
  checkChange() {
    this.checkCaller();
    this.#checkTurn();
  }

  #checkTurn() {
    this.#turns?.checkCaller(!this.#testEpochs.some((epoch) => epoch <= this.#flows.current));
  }

  /** @param {number} epoch */
  beginTest(epoch) {
    this.#testEpochs.push(epoch);
  }

  /** Makes the running payments throw instead of returning their outcome. */
  endTest() {
    this.#testEpochs.pop();
    this.#endedTests++;
  }

  /**
   * Refuses payments until the network has gone back. Then the caller continues in a new epoch.
   * @param {Promise<unknown>} revert
   * @param {Refusal} refusal
   */
  async during(revert, refusal) {
    this.#reverts.set(revert, refusal);

    try {
      await revert;
    } finally {
      this.#reverts.delete(revert);
      this.#epochOfLastRevert = this.#flows.advance();
    }
  }

  /**
   * A read is never refused, because it can be that of a poller of the application.
   * @param {() => Promise<unknown>} begin
   */
  #read(begin) {
    const epoch = this.#flows.current;
    return Promise.resolve(begin()).finally(() => this.#flows.enter(epoch)); // see #call
  }

  /** @param {() => Promise<unknown>} begin */
  #pay(begin) {
    const refusals = [...this.#reverts.values()];
    const isRefused = refusals.includes("all") || (refusals.includes("loops") && this.#hasJustEnded);

    // A late payment waits before it throws, or a loop that retries would leave no time for the revert.
    if (isRefused) return this.#call(() => Promise.allSettled(this.#reverts.keys()), () => true);

    if (this.#warnsOfLeftovers && this.#flows.precedes(this.#epochOfLastRevert)) warnOnce(leftoverWarning);

    // A concurrent test can also begin its turn while the payment waits for its block.
    const beginInTurn = async () => {
      this.#checkTurn();
      const epoch = this.#flows.current;
      const outcome = await begin();

      this.#flows.enter(epoch); // see #call
      this.#checkTurn();
      return outcome;
    };

    const endedBefore = this.#endedTests;
    return this.#call(beginInTurn, () => this.#endedTests > endedBefore);
  }

  /**
   * @param {() => Promise<unknown>} begin
   * @param {() => boolean} isTooLate is asked at the end of the call
   */
  #call(begin, isTooLate) {
    const flows = this.#flows;
    const epoch = this.#warnsOfLeftovers ? flows.currentOrNewest : flows.current;
    const result = flows.isAbandoned(epoch) ? sleep(refusalDelay, undefined, { ref: false }) : begin();

    const call = Promise.resolve(result).finally(() => {
      flows.enter(epoch); // the call may have shared a connection with code of another epoch
      if (this.#reverts.size > 0) this.#noteEndedPayment();
      if (!flows.isAbandoned(epoch) && !isTooLate()) return;

      call.catch(() => {}); // one that no test awaits must not fail the run
      throw newEndedError();
    });
    return call;
  }

  #noteEndedPayment() {
    this.#hasJustEnded = true;
    setImmediate(() => (this.#hasJustEnded = false));
  }
}
