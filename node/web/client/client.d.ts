// The types of client.js and of the package posnet-client.
import type { ChainEvent, EventFilter, EventPage, EventQuery } from "./events.js";
import type {
  Balance, CommittedRecord, Delegations, History, NodeEvent, Op, Participant, Proof, ReadOp, RecordState, Requests,
  Responses,
} from "./messages.js";
import type { ChainRecord, DoubleSign, Header, Key, Place, RecordBody, SignedStake, Validator } from "./protocol.js";

export type * from "./events.js";
export type * from "./messages.js";
export * from "./protocol.js";

/** HOST:PORT, a port of this host, or the URL of a node's page or websocket. */
export type Address = string | URL;

/** A key, or the name of a dev account. */
export type Signer = Key | `dev${number}`;

/** The parameters after an operation. Its arguments are optional if it requires none. */
export type Arguments<O extends Op, Last = false> = Record<string, never> extends Requests[O]
  ? [args?: Requests[O], options?: Last]
  : [args: Requests[O], options?: Last];

/** In optional arguments, null means the same as undefined. */
export type Nullable<T> = { [K in keyof T]: T[K] | null };
export type Optional<T> = Nullable<T> | null;

export interface NetworkOptions {
  /** The id that nodes must have. By default, the one on which all responding nodes agree. */
  networkId?: string;
  /** The default timeout of all methods but follow, in milliseconds: 60,000 unless set. */
  timeout?: number;
}

export interface WaitOptions {
  /** In milliseconds, or Infinity. */
  timeout?: number;
  signal?: AbortSignal;
}

export interface SendOptions<Wait extends boolean = true> extends WaitOptions {
  /** With false, the result is Pooled as soon as a node has accepted the record. */
  wait?: Wait;
  /**
   * Is awaited before the record is sent, to store it for resolve. If it throws, the record is not sent.
   * A further call replaces the record, such as when another program has used its nonce.
   * The calls of one key run it one after another, so a slow one delays the others.
   */
  onpending?: (pending: Pending) => unknown;
  onprogress?: (progress: Progress) => void;
}

export interface TransferData {
  /** A string is sent as UTF-8. The limit is ledger.maxDataBytes of the network. */
  data?: string | Uint8Array | ArrayBuffer;
}

/** A record whose outcome is open. It contains no secret, and can be stored as JSON. */
export interface Pending {
  id: string;
  networkId: string;
  /** The record can only be in a block above this height. */
  height: number;
  record: ChainRecord;
  /** The account whose nonce the record has. */
  signer?: string;
  /** How often the network had been reverted when the record was made. */
  reverts?: number;
}

export interface Progress {
  id: string;
  /** unknown: no node is reachable, or it accepts no records now. */
  state: "pooled" | "unknown";
  reason?: string;
}

/** After dropped, it is safe to pay again. After unknown it is not: pass pending to resolve. */
export type Outcome =
  | { state: "committed"; id: string; height: number; index: number }
  | { state: "dropped"; id?: string; reason: string; reasonCode?: string }
  | { state: "unknown"; id: string; reason: string; pending: Pending; reset?: boolean };

/** A node has accepted the record. Until resolve gets pending, nothing sends it again if the pools lose it. */
export interface Pooled {
  state: "pooled";
  id: string;
  pending: Pending;
}

/** With wait: false, pooled takes the place of committed. Other calls never return it. */
export type PooledUnless<Wait extends boolean> = [Wait] extends [false] ? Pooled : never;

export interface Bookmarked {
  /** Store it to resume after this item. JSON and copies of the item omit it. */
  bookmark: string;
}

export interface FollowOptions {
  /** Only the records of this account. */
  account?: string;
  /**
   * The first height. With the option bookmark, the default is 1. Otherwise it is the next height, and the loop sees
   * all that this client sends after it began.
   */
  from?: number;
  /**
   * Resumes a loop, or throws ResetError if its block is gone. It overrides from and after. If it is undefined, null
   * or empty, as on a first run, the loop begins at one of those, or else at height 1.
   */
  bookmark?: string;
  /** Instead of from: the last record that was processed. Unlike a bookmark, it does not reveal a revert. */
  after?: { height: number; index: number };
  /**
   * Is awaited when the loop has processed all records up to a height, also if none matched. It always gets one
   * bookmark. That is a rest parameter so that a program can still call its own function with only a height.
   */
  onheight?: (height: number, ...bookmark: string[]) => unknown;
  /** Is told why the loop waits, unless the chain is merely idle: the nodes are silent, behind, or without a quorum. */
  onwait?: (reason: string) => void;
  /** Ends the loop without an error. */
  signal?: AbortSignal;
}

/** A client that connects on first use, reconnects, and moves on when a node fails. */
export class Network {
  /**
   * A string can list addresses with commas. The default is the node that served this module, and in the package
   * POSNET_URLS, POSNET_URL or localhost:9000.
   */
  constructor(addresses?: Address | readonly Address[] | null, options?: NetworkOptions | Optional<NetworkOptions>);

  /** Ends all connections, waits and loops. */
  close(): void;
  /** Returns the current connection, such as for verifyRecord. */
  client(options?: WaitOptions | Optional<WaitOptions>): Promise<Client>;

  /** Reads from any node. Operations with minHeight include the records that this client has seen committed. */
  call<O extends ReadOp>(op: O, ...rest: Arguments<O, WaitOptions | Optional<WaitOptions>>): Promise<Responses[O]>;
  balance(account: string | Key): Promise<Balance>;
  /** Returns a page of records, the newest first. Its field next is the cursor of the next page. */
  history(
    account: string | Key, page?: { limit?: number; cursor?: string } | Optional<{ limit?: number; cursor?: string }>,
  ): Promise<History>;
  delegations(account: string | Key): Promise<Delegations>;
  /**
   * Yields each committed record once and in order. Throws ResetError, or RejectedError if blocks are pruned. It throws
   * RangeError if no responding node reaches the position within five seconds. It waits instead with a bookmark, or
   * with a networkId on a network without reverts.
   */
  follow(
    options?: FollowOptions | Optional<FollowOptions>,
  ): AsyncGenerator<CommittedRecord & Bookmarked, void, undefined>;
  /** Returns a page of events, which can be short or empty. Its field next is the cursor of the next page. */
  events(query?: EventQuery | Optional<EventQuery>): Promise<EventPage>;
  /** Is like follow for events. */
  followEvents(
    options?: (FollowOptions & EventFilter) | Optional<FollowOptions & EventFilter>,
  ): AsyncGenerator<ChainEvent & Bookmarked, void, undefined>;

  /**
   * Sets time, nonce and signature, sends the record, and waits for its outcome. Throws only if it has no effect.
   * Concurrent calls with one key share their requests, but each has its own outcome.
   */
  send<Wait extends boolean = true>(
    record: RecordBody, key?: Signer | null, options?: SendOptions<Wait> | Optional<SendOptions<Wait>>,
  ): Promise<Outcome | PooledUnless<Wait>>;
  transfer<Wait extends boolean = true>(
    key: Signer, receiver: string | Key, amount: number,
    options?: (SendOptions<Wait> & TransferData) | Optional<SendOptions<Wait> & TransferData>,
  ): Promise<Outcome | PooledUnless<Wait>>;
  /** Gets tokens from the faucet. */
  mint<Wait extends boolean = true>(
    receiver: string | Key, amount: number, options?: SendOptions<Wait> | Optional<SendOptions<Wait>>,
  ): Promise<Outcome | PooledUnless<Wait>>;
  /** validator is a name or a key. */
  delegate<Wait extends boolean = true>(
    key: Signer, validator: string, amount: number, options?: SendOptions<Wait> | Optional<SendOptions<Wait>>,
  ): Promise<Outcome | PooledUnless<Wait>>;
  undelegate<Wait extends boolean = true>(
    key: Signer, validator: string, amount: number | "all", options?: SendOptions<Wait> | Optional<SendOptions<Wait>>,
  ): Promise<Outcome | PooledUnless<Wait>>;
  /**
   * Waits for a stored record, and sends the same bytes again if necessary. With the key, it also fills a nonce gap
   * before the record, and cancels it if a node has dropped it.
   */
  resolve<Wait extends boolean = true>(
    pending: Pending, options?: (SendOptions<Wait> & { key?: Signer }) | Optional<SendOptions<Wait> & { key?: Signer }>,
  ): Promise<Outcome | PooledUnless<Wait>>;
}

export interface VerifiedBlock {
  header: Header;
  hash: string;
  set: Validator[];
  stake: SignedStake;
  /** Whether the proof of the set has skipped changes of the validators, and relies on the keys of an earlier set. */
  skippedSets?: boolean;
}

export interface VerifiedDraw extends Omit<VerifiedBlock, "hash"> {
  seed: string;
  participants: Participant[];
  order: Place<Participant>[];
  /**
   * The node has only backfilled this block of a network with guests. The seed and the certificate are verified, but
   * participants and order are empty.
   */
  participantsUnknown?: boolean;
}

/** Connects to one node, within 30 s by default. The signal closes the connection, also later. */
export function connect(address?: Address | null, options?: WaitOptions | Optional<WaitOptions>): Promise<Client>;

/** One connection to one node. */
export class Client {
  /** socket is a WebSocket. */
  constructor(socket: { readonly readyState: number; send(text: string): void; close(): void });

  /** Is called with each event of a subscribed topic. */
  onevent: (event: NodeEvent) => void;
  /** Resolves with the reason when the connection has ended. */
  readonly closed: Promise<string>;
  close(): void;

  /** Returns the whole text of the response. */
  call<O extends Op>(op: O, args: Requests[O], raw: true): Promise<string>;
  call<O extends Op>(op: O, ...rest: Arguments<O>): Promise<Responses[O]>;

  /** Returns the id of the record once it is in the pool. */
  send(record: ChainRecord, key?: Signer | null): Promise<string>;
  transfer(
    key: Signer, receiver: string | Key, amount: number, options?: TransferData | Optional<TransferData>,
  ): Promise<string>;
  mint(receiver: string | Key, amount: number): Promise<string>;
  /** Throws if this node has dropped the record, or still has it in its pool after the timeout. */
  committed(
    id: string, options?: { timeout?: number } | Optional<{ timeout?: number }>,
  ): Promise<RecordState & { state: "committed" }>;

  genesis(): Promise<Responses["genesis"] & { text: string }>;
  /** Throws unless a quorum has signed the block. */
  verifyBlock(height: number): Promise<VerifiedBlock>;
  /** Throws if the draw has another winner than the block. */
  verifyDraw(height: number): Promise<VerifiedDraw>;
  /** Throws unless the record is in a block that a quorum has signed. */
  verifyRecord(id: string): Promise<Proof & { skippedSets?: boolean }>;
  /** Returns the content of a file for "posnet proof --check". */
  proofFile(id: string): Promise<string>;
}

/** The error response of a node. */
export class RejectedError extends Error {
  constructor(status: number, message: string, reason?: string);
  status: number;
  /** A stable code, such as NonceConflict, TimeOutOfRange, UnknownOperation or Pruned. */
  reason?: string;
}

/** A request got no response. */
export class ConnectionError extends Error {}

/**
 * The nodes have another network id. To use the new chain, make a new Network. It also ends the loops that run during a
 * revert to a checkpoint. Then the same Network continues.
 */
export class ResetError extends Error {
  constructor(expected: string, found: string);
}

/** Returns the key of dev0 to dev99. These keys are the same on all networks, and not secret. */
export function devKey(name: string): Key;
export function devName(account: string): string | undefined;
/** Returns the account of a key, a dev name, "label:TEXT", 64 hex digits or a UUID. Throws for any other text. */
export function parseAccount(text: string | Key): string;
/** Derives a valid account whose key is unknown: its tokens cannot be spent. */
export function accountOf(label: string): string;
/** Reports whether 64 hex digits can receive tokens. About half of all values can. */
export function isPublicKey(text: string): boolean;

/** Decodes the data of a transfer. Returns undefined for invalid UTF-8 and for control characters. */
export function dataText(data: string | undefined): string | undefined;

/** Throws unless the messages conflict and the validator has signed both for the network with this id. */
export function verifyDoubleSign(doubleSign: DoubleSign, network: string): void;
