// Ties the networks of testing.js to the tests of node:test and Vitest.
/** @import { TestContext } from "./testing.js" */
import { AsyncResource, executionAsyncResource } from "node:async_hooks";
import { createRequire } from "node:module";
import { clearTimeout, setTimeout } from "node:timers";

/**
 * @param {unknown} value
 * @returns {value is TestContext}
 */
export const isTest = (value) => "onTestFinished" in Object(value) || "after" in Object(value);

/** @param {unknown} value */
export const isSuite = (value) => !isTest(value) && "signal" in Object(value) && "name" in Object(value);

/** @param {TestContext} test */
const hasEnded = (test) => !("onTestFinished" in test) && test.signal?.aborted;

/**
 * Calls a function once at the end of a test.
 * @param {TestContext} test
 * @param {(hasFailed: boolean) => Promise<void>} finish
 * @param {{ isLast?: boolean }} [options] isLast: also after the hooks that the test adds later, as always in Vitest
 */
export function atEnd(test, finish, { isLast = false } = {}) {
  if ("onTestFinished" in test) return test.onTestFinished(() => finish(test.task.result?.state === "fail"));

  /** @type {Promise<void> | undefined} */
  let finishing;
  const finishOnce = () => (finishing ??= finish(test.passed === false));
  test.after(isLast ? async () => test.after(finishOnce) : finishOnce);

  // node:test skips the hook if an earlier one throws, or if the test has ended already.
  if (test.signal?.aborted) throw new Error("the test has already ended");
  test.signal?.addEventListener("abort", () => finishOnce().catch(() => {})); // if the hook runs, it reports errors
}

/**
 * Adds a hook of node:test to the file. Without a scope of its own, it would belong to the running test or hook.
 * @param {"after" | "beforeEach"} kind
 * @param {() => unknown} hook
 */
export function addFileHook(kind, hook) {
  const hooks = createRequire(import.meta.url)("node:test"); // other runners must not load it
  new AsyncResource("posnet", { triggerAsyncId: 0 }).runInAsyncScope(() => hooks[kind](hook));
}

/** Milliseconds after the last hook of a file, in which it can declare more tests after an await. */
const gracePeriod = 10_000;

/**
 * If the caller is a hook of node:test, calls a function when the process outlives the last test. Unlike other runners,
 * node:test waits silently for as long as a network is open.
 * @param {() => void} close
 */
export function whenForgotten(close) {
  if (executionAsyncResource().constructor?.name !== "TestHook") return;

  /** @type {NodeJS.Timeout | undefined} */
  let timer;
  const startTimer = () => (timer = setTimeout(close, gracePeriod).unref());

  addFileHook("after", () => addFileHook("after", startTimer)); // the file's own hooks can still use the network
  addFileHook("beforeEach", () => clearTimeout(timer));
}

/**
 * @param {TestContext} test
 * @param {TestContext} other
 */
function isWithin(test, other) {
  if (test === other) return true;
  if ("onTestFinished" in test || hasEnded(other)) return false; // Vitest has no subtests

  // Before Node 20.16, the names are unknown. A subtest must never wait for its parent.
  const [name, otherName] = [test, other].map((context) => Reflect.get(context, "fullName"));
  return otherName === undefined || name.startsWith(`${otherName} > `);
}

/** Lets concurrent tests use a network one after the other. A subtest takes its turn within that of its parent. */
export class Turns {
  /** @type {{ test: TestContext, ended: Promise<void>, end(hasFailed: boolean): Promise<void> }[]} Innermost last. */
  #turns = [];

  /**
   * Waits for the turn of a test, and begins it.
   * @param {TestContext} test
   * @param {() => Promise<(hasFailed: boolean) => Promise<void>>} begin returns what ends the turn
   */
  async take(test, begin) {
    for (let last; (last = this.#turns.at(-1)) && !isWithin(test, last.test);) await last.ended;
    if (this.#turns.at(-1)?.test === test) return;
    if (hasEnded(test)) throw new Error("the test has already ended");

    let release = () => {};
    /** @type {Promise<void> | undefined} */
    let ending;
    const begun = begin();

    /** @param {boolean} hasFailed */
    const finish = async (hasFailed) => {
      try {
        await this.#turns[this.#turns.indexOf(turn) + 1]?.ended; // of a subtest that was canceled
        await begun.then((end) => end(hasFailed), () => {}); // the caller has that error
      } finally {
        this.#turns = this.#turns.filter((other) => other !== turn);
        release();
      }
    };

    const turn = {
      test,
      ended: /** @type {Promise<void>} */ (new Promise((resolve) => (release = resolve))),
      end: (/** @type {boolean} */ hasFailed) => (ending ??= finish(hasFailed)),
    };

    atEnd(test, turn.end, { isLast: true });
    this.#turns.push(turn);
    await begun;
  }

  /** Ends the open turns before their network closes. An attached one outlasts the tests, so it must still go back. */
  async endAll() {
    await Promise.all(this.#turns.map((turn) => turn.end(false)));
  }
}
