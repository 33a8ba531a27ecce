// Keeps the payments of a test that has ended off a shared network.
//
// A runner cannot stop the function of a test that has timed out. A revert ends its current payment, but with an
// outcome instead of an error, so a loop of payments would continue in the next test. When a test that shares the
// network has ended, its payments therefore throw.
/** @import { Network } from "posnet-client" */
import { ResetError } from "posnet-client";

const paymentMethods = /** @type {const} */ (["transfer", "mint", "delegate", "undelegate", "send", "resolve"]);

/**
 * @param {string} message
 * @returns {Error}
 */
export const newResetError = (message) => Object.assign(Reflect.construct(ResetError, []), { message });

/** Ends the payments of a client together with the test that has made them. */
export class PaymentGuard {
  #endedTests = 0;
  /** @type {Promise<unknown> | undefined} Is set while the network goes back after a test. */
  #restoring;

  /** @param {Network} client */
  constructor(client) {
    this.client = client;

    for (const name of paymentMethods) {
      const original = client[name];

      /** @param {unknown[]} args */
      const value = (...args) => this.#pay(() => Reflect.apply(original, client, args));
      Object.defineProperty(client, name, { value, writable: true, configurable: true });
    }
  }

  /**
   * Makes the running payments throw, and all that begin until the network is restored.
   * @param {() => Promise<void>} restore
   */
  async endTest(restore) {
    this.#endedTests++;
    this.#restoring = restore();

    try {
      await this.#restoring;
    } finally {
      this.#restoring = undefined;
    }
  }

  /** @param {() => Promise<unknown>} begin */
  #pay(begin) {
    const endedBefore = this.#endedTests;
    const isLate = this.#restoring !== undefined;

    // A late payment waits before it throws, or a loop that retries would leave no time for the revert.
    const payment = (this.#restoring ?? begin()).finally(() => {
      if (!isLate && this.#endedTests === endedBefore) return;

      payment.catch(() => {}); // one that no test awaits must not fail the run
      throw newResetError("the test of this payment has ended, and the network was reverted to a checkpoint");
    });
    return payment;
  }
}
