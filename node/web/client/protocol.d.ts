// The types of protocol.js. Keys, hashes, signatures and data are strings of hex digits.
// Lower case is required in data, headers, certificates and validator sets, and by unhex, isKeyed and isAccount.

/** A node has sent inconsistent data. */
export class VerificationError extends Error {}

export interface Key {
  /** The private key, which can spend the tokens of the account. */
  secret: string;
  account: string;
}

/** A transfer from GENESIS is a mint. Nodes omit the type. */
export interface Transfer {
  type?: "transfer";
  sender: string;
  receiver: string;
  amount: number;
  /** In hex digits: see dataText. */
  data?: string;
}

export interface StakeChange {
  type: "stake";
  validator: string;
  vrfKey: string;
  name: string;
  stake: number;
  commissionPercent?: number;
  maintenance?: boolean;
}

/** A record without time, nonce and signature. */
export type RecordBody =
  | Transfer
  | StakeChange
  | { type: "reading"; author: string; bpm: number }
  | { type: "entry"; session: string; validator: string; balance: number; bpm: number }
  | { type: "leave"; session: string }
  | { type: "delegate"; sender: string; validator: string; amount: number }
  | { type: "undelegate"; sender: string; validator: string; amount?: number; all?: boolean }
  | { type: "unjail"; validator: string }
  | { type: "evidence"; doubleSign: DoubleSign }
  | { type: "signers"; height: number; certificate?: Certificate | null; excused?: string[] };

export type ChainRecord = RecordBody & {
  /** Seconds since 1970. A number holds only 16 of the 19 digits. */
  t?: number | string;
  /** t with all digits. The encoding prefers it to t. */
  time?: string;
  nonce?: number;
  signature?: string;
};

export interface SignedMessage {
  /** -1 in a vote. */
  validRound: number;
  block: string;
  signature: string;
}

/** Two conflicting messages of a validator. */
export interface DoubleSign {
  validator: string;
  kind: "prevote" | "precommit" | "proposal";
  height: number;
  round: number;
  first: SignedMessage;
  second: SignedMessage;
}

export interface Header {
  network: string;
  height: number;
  round: number;
  time: string;
  prev: string;
  recordsRoot: string;
  records: number;
  state: string;
  validators: string;
  nextValidators: string;
  proof: string;
  winner: string;
  proposer: string;
}

export interface Certificate {
  height: number;
  round: number;
  block: string;
  signatures: { validator: string; signature: string }[];
}

/** A member of a validator set. */
export interface Validator {
  name: string;
  key: string;
  vrfKey: string;
  stake: number;
  drawFrom: number;
}

export interface SignedStake {
  signed: number;
  total: number;
  signers: string[];
}

export interface MerklePath {
  id: string;
  index: number;
  count: number;
  path: string[];
}

/** One round of a draw: number is below total, the weight of the participants that were left. */
export interface Place<P> {
  round: number;
  key: string;
  number: bigint;
  total: bigint;
  left: P[];
}

export const GENESIS: string;
export const DOUBLE_SIGN_KINDS: readonly DoubleSign["kind"][];

export function hex(bytes: ArrayLike<number> | ArrayBuffer): string;
/** Throws if the text is not hexadecimal, or has another length in bytes. */
export function unhex(text: string, length?: number): Uint8Array;
/** Strings count as UTF-8. */
export function concat(...parts: (string | ArrayLike<number> | ArrayBuffer)[]): Uint8Array;
/** Returns the SHA-256 of the joined parts. */
export function hash(...parts: (string | ArrayLike<number> | ArrayBuffer)[]): Uint8Array;
export function u8(value: number | bigint): Uint8Array;
export function u32(value: number | bigint): Uint8Array;
export function u64(value: number | bigint): Uint8Array;
/** Converts seconds since 1970, or an RFC 3339 time in UTC. */
export function nanoseconds(time: number | string): bigint;

export function createKey(): Key;
/** secret has 64 hex digits. White space around them is ignored, such as the line end of "posnet key export". */
export function keyOf(secret: string): Key;
/** Checks the form only: see isPublicKey. */
export function isKeyed(account: string): boolean;
export function isAccount(text: string): boolean;

export function encodeRecord(record: ChainRecord): Uint8Array;
export function recordId(record: ChainRecord): string;
export function recordSignBytes(record: ChainRecord, network: string): Uint8Array;
/** Adds the signature, and t if it is missing. */
export function signRecord(record: ChainRecord, key: Key, network: string): ChainRecord & { signature: string };
export function verifySignature(signature: string, message: Uint8Array, key: string): boolean;

export function headerHash(header: Header): string;
export function validatorSetHash(set: readonly Validator[]): string;
export function networkId(genesisText: string): string;
/** kind is 1 for a prevote, and by default 2 for a precommit. */
export function voteSignBytes(network: string, vote: Omit<Certificate, "signatures">, kind?: number): Uint8Array;
/** Throws if set, header and certificate do not belong together. */
export function certifiedStake(
  network: string, set: readonly Validator[], header: Header, certificate: Certificate,
): SignedStake;
export function isQuorum(stake: { signed: number; total: number }): boolean;
/** Returns null if the path does not fit its index and count. */
export function pathRoot(path: MerklePath): string | null;
export function verifyPath(path: MerklePath, root: string): boolean;

export function draw<P extends { key: string; weight: number }>(
  seed: string, height: number, participants: readonly P[], lastRound?: number,
): Place<P>[];
export function placeOf(round: number, participants: readonly unknown[]): number;
export function genesisSeed(nonce: string, vrfKeys: readonly string[]): string;
export function nextSeed(seed: string, height: number, output: string): string;
/** Returns the output of a VRF proof. Throws if the proof is wrong. */
export function verifyProof(vrfKey: string, seed: string, height: number, proof: string): string;
