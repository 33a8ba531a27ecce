// Ties the networks of testing.js to the tests of node:test, Vitest and Jest.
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

/**
 * Reports whether node:test has passed a context to a hook outside of all suites. It looks like that of a test.
 * @param {unknown} value
 */
export const isFile = (value) => isTest(value) && Reflect.get(value, "name") === "<root>";

/**
 * Jest has no public way to learn the result of a test in a hook. Its versions 27 to 30 keep it here.
 * @returns {{ currentlyRunningTest?: { errors?: unknown[], invocations?: number } } | undefined}
 */
function findJestState() {
  const key = Object.getOwnPropertySymbols(globalThis).find((symbol) => symbol.description === "JEST_STATE_SYMBOL");
  return key && Reflect.get(globalThis, key);
}

/** @param {unknown} error of Jest or Vitest */
function isTimeout(error) {
  const message = Object(error).message ?? error;
  return typeof message === "string" && /^(Exceeded timeout of|(Test|Hook) timed out in) /.test(message);
}

/** Returns what has happened to the running test of Jest and its hooks, or undefined in another runner. */
export function readJestTest() {
  const state = findJestState();
  if (!state) return undefined;

  const { errors = [], invocations = 1 } = state.currentlyRunningTest ?? {};
  const mayRetry = invocations <= Number(Reflect.get(globalThis, Symbol.for("RETRY_TIMES")));
  const hasFailed = errors.length > 0 && !mayRetry; // otherwise the suite can still pass

  return { errorCount: errors.length, hasFailed, isCutOff: hasFailed && errors.flat().some(isTimeout) };
}

/**
 * Reports whether a runner has given up a failed test whose function or hook may still run, as after a timeout.
 * @param {TestContext} test
 */
export function isCutOff(test) {
  if ("onTestFinished" in test) return Boolean(Object(test.task.result).errors?.some(isTimeout));
  return !["testCodeFailure", "subtestsFailed"].includes(Reflect.get(test, "error")?.failureType);
}

export const isInVitestOrJest = () => Boolean(process.env.VITEST || findJestState());

export const isInMocha = () => ["specify", "suiteTeardown"].some((name) => name in globalThis);

/** @param {TestContext} test */
function hasEnded(test) {
  if (!("onTestFinished" in test)) return test.signal?.aborted;

  // After a timeout, the signal of Vitest stays aborted during the retries.
  const { state, duration } = test.task.result ?? {};
  return duration !== undefined || (state === "fail" && test.signal?.aborted);
}

/**
 * With fixtures, a hook of Vitest gets only parts of the context, and puts them into a new object.
 * @param {TestContext} test
 */
const identify = (test) => ("onTestFinished" in test ? test.task : test);

/**
 * Returns the suite, file or parent of a running test, or undefined if the runner does not reveal it.
 * @param {TestContext} test
 * @returns {object | undefined}
 */
export function suiteOf(test) {
  if ("onTestFinished" in test) return Reflect.get(test.task, "suite") ?? Reflect.get(test.task, "file");

  // The context of node:test has only names, which suites can share. A hook knows its test, and this one runs at once.
  let hook;
  Reflect.get(test, "before")?.call(test, () => void (hook = executionAsyncResource()));
  return Object(hook).parentTest?.parent;
}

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

/** node:test takes the owner of a hook from the asynchronous context. At the import, that is usually the file. */
const importScope = new AsyncResource("posnet");

/** Other runners must not load it. */
const loadNodeTest = () => createRequire(import.meta.url)("node:test");

/** Returns the context in which this module was imported. With --test-isolation=none, even a file has one. */
const findImporter = () => importScope.runInAsyncScope(() => loadNodeTest().getTestContext());

/**
 * Adds a hook of node:test to the file. If a test or hook has imported this module, the file is out of reach, and the
 * running suite gets the hook.
 * @param {"after" | "beforeEach"} kind
 * @param {() => unknown} hook
 */
export function addFileHook(kind, hook) {
  const nodeTest = loadNodeTest();

  if (findImporter()) nodeTest.getTestContext()[kind](hook);
  else importScope.runInAsyncScope(() => nodeTest[kind](hook));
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

  const importer = findImporter();
  if (importer && !isFile(importer)) return;

  /** @type {typeof addFileHook} */
  const addHook = importer ? (kind, hook) => importer[kind](hook) : addFileHook;

  /** @type {NodeJS.Timeout | undefined} */
  let timer;
  const startTimer = () => (timer = setTimeout(close, gracePeriod).unref());

  addHook("after", () => addHook("after", startTimer)); // the file's own hooks can still use the network
  addHook("beforeEach", () => clearTimeout(timer));
}

/**
 * @param {TestContext} test
 * @param {TestContext} other
 */
function isWithin(test, other) {
  if (identify(test) === identify(other)) return true;
  if ("onTestFinished" in test || hasEnded(other)) return false; // Vitest has no subtests

  // A subtest must never wait for its parent.
  const [fullName, otherName] = [test, other].map((context) => Reflect.get(context, "fullName"));
  const ancestors = fullName.slice(0, -Reflect.get(test, "name").length); // its own name may contain the separator
  return ancestors.startsWith(`${otherName} > `);
}

/**
 * The real subtests of tests that have a turn. isWithin must judge earlier, and by names, so it also accepts the tests
 * of a concurrent suite that is named like such a test.
 * @type {WeakSet<TestContext>}
 */
const subtests = new WeakSet();

/** @param {TestContext} test */
function noteSubtests(test) {
  Reflect.get(test, "beforeEach")?.call(test, (/** @type {TestContext} */ subtest) => void subtests.add(subtest));
}

/**
 * Reports whether the calling code belongs to a running test or suite of node:test that is unrelated to a test.
 * @param {TestContext} test
 */
function isCallerUnrelated(test) {
  const caller = loadNodeTest().getTestContext();
  if (!caller || isFile(caller)) return false;

  // Code of one that has ended can be the application under test.
  const isRunning = !caller.passed && !caller.error && !hasEnded(caller);
  return isRunning && !isWithin(test, caller) && !isWithin(caller, test);
}

/**
 * Reports whether a beforeAll hook runs in a file or suite of Vitest.
 * @param {{ result?: { hooks?: { beforeAll?: string } }, tasks?: object[] }} task
 * @returns {boolean}
 */
const isPreparing = ({ result, tasks = [] }) => result?.hooks?.beforeAll === "run" || tasks.some(isPreparing);

/** @typedef {(hasFailed: boolean) => Promise<void>} EndTurn */

/** One attempt of a test to use the network. It exists while the test waits, because the test can end first. */
class Turn {
  isOver = false;
  /** @type {EndTurn} */
  #finish = async () => {};
  /** @type {Promise<void> | undefined} */
  #ending;
  #release = () => {};
  /** @type {Promise<void>} */
  ended = new Promise((resolve) => (this.#release = resolve));

  /**
   * @param {TestContext} test
   * @param {object} owner
   */
  constructor(test, owner) {
    this.test = test;
    this.owner = owner;
  }

  /** @param {EndTurn} finish */
  onEnd(finish) {
    this.#finish = finish;
  }

  /** @param {boolean} hasFailed */
  end(hasFailed) {
    this.isOver = true;
    this.#ending ??= this.#finish(hasFailed).finally(this.#release);
    return this.#ending;
  }
}

/**
 * Lets concurrent tests use a network one after the other. A subtest takes its turn within that of its parent.
 * Several fixtures can attach to one network, so each turn has one of them as its owner.
 */
export class Turns {
  /** @type {Turn[]} Those that have begun, innermost last. */
  #turns = [];

  /**
   * Waits for the turn of a test, and begins it.
   * @param {TestContext} test
   * @param {object} owner
   * @param {() => Promise<EndTurn>} begin
   */
  async take(test, owner, begin) {
    if (hasEnded(test)) throw new Error("the test has already ended");

    const turn = new Turn(test, owner);
    atEnd(test, (hasFailed) => turn.end(hasFailed), { isLast: true });

    for (let last; (last = this.#turns.at(-1)) && (last.isOver || !isWithin(test, last.test));) await last.ended;
    if (turn.isOver || hasEnded(test)) throw new Error("the test has ended while it waited for the shared network");

    const isOfTest = (/** @type {Turn} */ other) => identify(other.test) === identify(test);
    if (this.#turns.some((other) => isOfTest(other) && other.owner === owner)) return;
    const holder = this.#turns.findLast((other) => !isOfTest(other))?.test;

    noteSubtests(test);
    const begun = begin();
    turn.onEnd(async (hasFailed) => {
      try {
        // The inner turn is that of a canceled subtest, or that of this test with another owner.
        const inner = this.#turns[this.#turns.indexOf(turn) + 1];
        if (inner && isOfTest(inner)) inner.end(hasFailed).catch(() => {}); // its own hook follows, and reports errors
        await inner?.ended;
        await begun.then((end) => end(hasFailed), () => {}); // the caller has that error
      } finally {
        this.#turns = this.#turns.filter((other) => other !== turn);
      }

      if (holder && !hasFailed && !subtests.has(test)) {
        const name = JSON.stringify(Reflect.get(holder, "name"));
        throw new Error(`the test ${name} is named like a concurrent suite, so they cannot take turns: rename one`);
      }
    });

    this.#turns.push(turn);
    await begun;
  }

  /**
   * Throws if the caller runs concurrently with the test whose turn it is. The revert after that test would undo its
   * change. It cannot wait instead, because the test may be waiting for it.
   * @param {boolean} predatesTurn Vitest reveals no caller. While a suite prepares, older code counts as its hook.
   */
  checkCaller(predatesTurn) {
    const test = this.#turns.at(-1)?.test;
    if (!test) return;

    const isConcurrent = "onTestFinished" in test
      ? predatesTurn && isPreparing(Reflect.get(test.task, "file") ?? {})
      : isCallerUnrelated(test);
    if (!isConcurrent) return;

    const name = JSON.stringify(Reflect.get(identify(test), "name"));
    throw new Error(`the concurrent test ${name} has the network, and its revert would undo this change: ` +
      "make the change after use, as in beforeEach, or run the suites one at a time");
  }

  /**
   * Ends the open turns of an owner before it closes. An attached network outlasts the tests, so it must still go back.
   * @param {object} owner
   */
  async endAll(owner) {
    await Promise.all(this.#turns.filter((turn) => turn.owner === owner).map((turn) => turn.end(false)));
  }
}
