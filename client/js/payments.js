// Keeps the calls of a test that has ended off a shared network.
//
// A revert ends the current payment of a loop, but with an outcome instead of an error, so the loop would continue in
// the next test. Therefore a payment that begins during a revert throws, and so does each one of a failed test.
// Code that a passed test has started may call again later, because it can be the application under test.
/** @import { Network } from "posnet-client" */
/** @import { Flows } from "./flows.js" */
import { setTimeout as sleep } from "node:timers/promises";
import { ResetError } from "posnet-client";

const paymentMethods = /** @type {const} */ (["transfer", "mint", "delegate", "undelegate", "send", "resolve"]);

/** Milliseconds before a call of a failed test throws. Without a pause, a loop that retries would block the process. */
const refusalDelay = 20;

/**
 * @param {string} message
 * @returns {Error}
 */
export const newResetError = (message) => Object.assign(Reflect.construct(ResetError, []), { message });

const newEndedError = () =>
  newResetError("the test of this call has ended, and the network was reverted to a checkpoint");

/** Ends the calls of a client together with the test that has made them. */
export class CallGuard {
  #flows;
  #endedTests = 0;
  /** @type {Set<Promise<unknown>>} */
  #reverts = new Set();

  /** @param {Flows} flows */
  constructor(flows) {
    this.#flows = flows;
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

  /** Throws if the caller belongs to a test that has failed. */
  checkCaller() {
    if (this.#flows.isAbandoned(this.#flows.current)) throw newEndedError();
  }

  /** Makes the running payments throw instead of returning their outcome. */
  endTest() {
    this.#endedTests++;
  }

  /**
   * Refuses payments until the network has gone back. Then the caller continues in a new epoch.
   * @param {Promise<unknown>} revert
   */
  async during(revert) {
    this.#reverts.add(revert);

    try {
      await revert;
    } finally {
      this.#reverts.delete(revert);
      this.#flows.advance();
    }
  }

  /**
   * A read is never refused, because it can be that of a poller of the application. The loop of a failed test must not
   * leave its epoch by sharing a connection with a later test.
   * @param {() => Promise<unknown>} begin
   */
  #read(begin) {
    const epoch = this.#flows.current;

    return Promise.resolve(begin()).finally(() => {
      if (this.#flows.isAbandoned(epoch)) this.#flows.enter(epoch);
    });
  }

  /** @param {() => Promise<unknown>} begin */
  #pay(begin) {
    // A late payment waits before it throws, or a loop that retries would leave no time for the revert.
    if (this.#reverts.size > 0) return this.#call(() => Promise.allSettled(this.#reverts), () => true);

    const endedBefore = this.#endedTests;
    return this.#call(begin, () => this.#endedTests > endedBefore);
  }

  /**
   * @param {() => Promise<unknown>} begin
   * @param {() => boolean} isTooLate is asked at the end of the call
   */
  #call(begin, isTooLate) {
    const flows = this.#flows;
    const epoch = flows.current;
    const result = flows.isAbandoned(epoch) ? sleep(refusalDelay, undefined, { ref: false }) : begin();

    const call = Promise.resolve(result).finally(() => {
      if (!flows.isAbandoned(epoch) && !isTooLate()) return;

      flows.enter(epoch); // the call may have shared a connection with a later test
      call.catch(() => {}); // one that no test awaits must not fail the run
      throw newEndedError();
    });
    return call;
  }
}
