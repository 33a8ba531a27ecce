import type { ChainEvent, EventFilter, Key, Network } from "posnet-client";

/** The argument of a test function, in node:test or in Vitest. */
export type TestContext =
  | { after(cleanup: () => Promise<void>): void; passed?: boolean; signal?: AbortSignal }
  | {
    onTestFinished(cleanup: () => Promise<void>): void;
    task: { result?: { state: string; duration?: number } };
    signal?: AbortSignal;
  };

/** The argument of `describe` in node:test, and of `before` within it. Its network closes at the end of the file. */
export interface SuiteContext {
  readonly name: string;
  readonly signal: AbortSignal;
}

export interface StartOptions {
  /** A network that `posnet init --help` lists, such as "staking". Default: "dev". Excludes a manifest. */
  sample?: string;
  /** Settings on top of the sample, such as `{ builder: { when: "false" } }`, or in YAML. Excludes a manifest. */
  spec?: object | string;
  /** A PosNetwork in YAML. Default: the network of a plain `posnet up`, with alice, bob, carol and dave. */
  manifest?: string;
  /** Files with the manifest, or with a snapshot that it names. */
  files?: string[];
  /**
   * An integer from 0. Creates a chain whose draws repeat, also after reset. With the builder rule "manual", the same
   * calls then give the same winners and rewards. Default: random draws.
   */
  seed?: number;
  /** The path of the posnet program. Default: the one in the PATH, or else that of the package for this platform. */
  program?: string;
  /**
   * Uses the network of `posnet test -- COMMAND` or `posnet up -- COMMAND`, if POSNET_URLS is set. Then sample, spec,
   * manifest, files and seed do not apply, the network outlives the test, and only mine and the waits work.
   * Under `posnet up`, set and checkpoints work, too. There, a suite whose tests call `use` leaves no changes behind.
   */
  attach?: boolean;
}

export interface WaitLimit {
  /** In milliseconds, or Infinity. Default: 60,000. */
  timeout?: number;
}

export interface AwaitedEvent extends EventFilter, WaitLimit {
  /** The first height. Default: 1. */
  from?: number;
}

/** A saved state of all nodes. It lasts until `deleteCheckpoint`, `reset`, or the end of the network. */
export interface Checkpoint {
  readonly name: string;
  readonly height: number;
}

export interface TestNetwork {
  /** Uses all nodes. `reset` replaces it. */
  readonly client: Network;
  /** Of the client APIs, in the order of the manifest. `set` replaces the list if it adds or removes a node. */
  readonly urls: string[];
  /** The names of the nodes, in the same order. */
  readonly validators: string[];
  /** Whether the test may use checkpoints and `set`. It may not if it has attached to `posnet test`. */
  readonly canRevert: boolean;

  /**
   * Shares the network with a test: `beforeEach((t) => network.use(t))`. At the end of the test, the network goes back
   * to its current state if it `canRevert`, and the test's checkpoints are deleted. Concurrent tests take turns.
   * With Vitest's `test.extend`: `beforeEach(({ task, onTestFinished }) => network.use({ task, onTestFinished }))`.
   */
  use(test: TestContext | SuiteContext): Promise<void>;

  /** Returns the key of a dev account that has tokens: 0 is dev0. */
  account(index: number): Key;
  /** Makes blocks now, one by default. Returns the height when all online nodes have it. */
  mine(blocks?: number | null): Promise<number>;
  /** Moves the chain's time forward, mines a block, and returns its time. It fails if waiting mints would expire. */
  advance(milliseconds: number): Promise<Date>;
  /** Returns the chain's time: the one that a block would get now. */
  time(): Promise<Date>;
  /** Waits until the chain has this block, without mining. Later reads of `client` see it. */
  waitHeight(height: number, options?: WaitLimit | null): Promise<void>;
  /** Returns the first matching event, also a past one, without mining. Later reads of `client` see its block. */
  waitEvent(query?: AwaitedEvent | null, options?: WaitLimit | null): Promise<ChainEvent>;
  /** Runs `posnet fault`, as with "partition alice,bob --for 30s" or "clear". The result says what to expect. */
  fault(args: string): Promise<string>;
  /** Merges settings into the spec, such as `{ builder: { when: "manual" } }`, and waits for their effect. */
  set(spec: object | string): Promise<void>;
  /** Kills a validator. It is offline until `start`. */
  stop(validator: string): Promise<void>;
  /** Starts a stopped validator, and waits until it has caught up. */
  start(validator: string): Promise<void>;
  /** Starts a new chain at the same URLs, without faults and with all validators. */
  reset(): Promise<void>;
  /** Saves the chain, and which validators are stopped. Faults, and records that wait for a block, are not saved. */
  checkpoint(name?: string | null): Promise<Checkpoint>;
  /** Frees the disk space of a checkpoint. The chain stays as it is. */
  deleteCheckpoint(checkpoint: Checkpoint | string): Promise<void>;
  /**
   * Goes back to a checkpoint, which stays available. It ends all faults and waits, and drops the records that wait.
   * `client` continues, but its running loops and payments end as after a reset. A new payment throws meanwhile.
   */
  revert(checkpoint: Checkpoint | string): Promise<void>;
  /** Returns the last lines of all logs. */
  logs(): Promise<string>;
  /** Stops and deletes the network. */
  close(): Promise<void>;
}

/**
 * Returns a network that is ready. At the end of the test it is stopped and deleted, and if the test has failed, its
 * logs are printed. Without a test, call `close` or `closeNetworks`.
 */
export function startNetwork(
  test?: TestContext | SuiteContext | null,
  options?: StartOptions | null,
): Promise<TestNetwork>;

/** Closes all networks that were started without a test, even if they are not ready yet. For the hooks of Jest. */
export function closeNetworks(): Promise<void>;
