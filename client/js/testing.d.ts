import type { Key, Network } from "posnet-client";

/** The argument of a test function, in node:test or in Vitest. */
export type TestContext =
  | { after(cleanup: () => Promise<void>): void; passed?: boolean }
  | { onTestFinished(cleanup: () => Promise<void>): void; task: { result?: { state: string } } };

export interface StartOptions {
  /** A PosNetwork in YAML. Default: the network of a plain `posnet up`, with alice, bob, carol and dave. */
  manifest?: string;
  /** Files with the manifest, or with a snapshot that it names. */
  files?: string[];
  /** The path of the posnet program. Default: the one in the PATH. */
  program?: string;
}

export interface TestNetwork {
  /** Uses all nodes. `reset` replaces it. */
  readonly client: Network;
  /** Of the client APIs, in the order of the manifest. They never change. */
  readonly urls: string[];
  /** The names of the nodes, in the same order. */
  readonly validators: string[];

  /** Returns the key of a dev account that has tokens: 0 is dev0. */
  account(index: number): Key;
  /** Runs `posnet fault`, as with "partition alice,bob --for 30s" or "clear". The result says what to expect. */
  fault(args: string): Promise<string>;
  /** Kills a validator. It is offline until `start`. */
  stop(validator: string): Promise<void>;
  /** Starts a stopped validator, and waits until it has caught up. */
  start(validator: string): Promise<void>;
  /** Starts a new chain at the same URLs, without faults and with all validators. */
  reset(): Promise<void>;
  /** Returns the last lines of all logs. */
  logs(): Promise<string>;
  /** Stops and deletes the network. */
  close(): Promise<void>;
}

/**
 * Returns a network that is ready. At the end of the test it is stopped and deleted, and if the test has failed, its
 * logs are printed. Without a test, call `close`.
 */
export function startNetwork(test?: TestContext | null, options?: StartOptions): Promise<TestNetwork>;
