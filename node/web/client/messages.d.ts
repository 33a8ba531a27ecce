// The messages of the client API, which docs/api.md explains. Times in strings are RFC 3339; amounts are tokens.
import type { BlockEvents, EventKind, EventPage, EventQuery } from "./events.js";
import type { FaultOrder, FaultStatus, MiningOrder } from "./orders.js";
import type { Certificate, ChainRecord, Header, MerklePath, SignedMessage, Validator } from "./protocol.js";

export type * from "./orders.js";

export type Item = ChainRecord & { t: number; prev_hash: string | null; id?: string };

export interface Block {
  index: number;
  timestamp: string;
  prevHash: string;
  hash: string;
  validator: string;
  round: number;
  bpm: number;
  items?: Item[];
  name: string;
  guest?: boolean;
  proposer: string;
  records?: number;
  offset?: number;
  more?: number;
  header?: Header;
  certificate?: Certificate;
}

export interface Winner {
  height: number;
  round: number;
  validator: string;
  guest?: boolean;
  key: string;
  hash: string;
  time: string;
  records: number;
  commitTime?: string;
}

export type RecordState = { id: string; index: number; head: number } & (
  | { state: "committed"; height: number; record: Item }
  | { state: "pooled"; reason?: string; reasonCode?: string; record: Item }
  | { state: "dropped"; reason: string; reasonCode?: string; height?: number; record?: Item }
);

export interface Balance {
  account: string;
  balance: number;
  nonce: number;
  pendingNonce: number;
  head: number;
}

export interface Handover {
  header: Header;
  certificate: Certificate;
  validators: Validator[];
}

export interface Proof extends MerklePath, Handover {
  height: number;
  root: string;
}

export interface CommittedRecord {
  id: string;
  height: number;
  index: number;
  time: string;
  record: Item;
}

export interface BlockRecords {
  height: number;
  records: CommittedRecord[];
}

export interface IndexStatus {
  from: number;
  head: number;
  complete: boolean;
  building: boolean;
}

export interface History {
  account: string;
  exists: boolean;
  records: CommittedRecord[];
  next?: string;
  index: IndexStatus;
}

export interface Participant {
  key: string;
  name: string;
  weight: number;
  host?: string;
}

export interface Draw {
  height: number;
  seed: string;
  totalWeight: number;
  participants: Participant[];
  order: { round: number; key: string; name: string; proposer: string }[];
  winner: Winner | null;
  proof: string;
}

export interface TestResult {
  statistic: number;
  degrees?: number;
  pValue: number;
}

export interface ParticipantStats {
  name?: string;
  key?: string;
  heights: number;
  expected: number;
  observed: number;
  low: number;
  high: number;
  won: number;
  missed: number;
}

export interface GuestStats {
  session: string;
  balance: number;
  heights: number;
  expected: number;
  observed: number;
  won: number;
  left?: boolean;
}

export interface Fairness {
  from: number;
  draws: number;
  pValue: number;
  fair: boolean;
  significance: number;
  confidence: number;
  fit: TestResult;
  uniformity: TestResult;
  serial: TestResult;
  participants: ParticipantStats[];
  others: ParticipantStats;
  guests?: GuestStats[];
}

export interface StakingParams {
  epochBlocks: number;
  unbondingBlocks: number;
  maxDelegationPercent: number;
  doubleSign: { slashPercent: number };
  downtime: { windowBlocks: number; minSignedPercent: number; slashPercent: number; jailBlocks: number };
}

export interface Params {
  openAccounts: boolean;
  blockReward: number;
  faucet: boolean;
  faucetMax: number;
  maxUnsignedPerSecond: number;
  guests: boolean;
  maxGuests: number;
  maxGuestBalance: number;
  maxDataBytes?: number;
  staking?: StakingParams;
}

export interface Genesis {
  protocolVersion?: number;
  name: string;
  time: number;
  nonce: string;
  authority: string;
  params: Params;
  validators: { name: string; key: string; vrfKey: string; stake: number; commissionPercent?: number }[];
  accounts?: { account: string; balance: number; nonce?: number }[];
  origin?: { snapshot?: string; name: string; network: string; height: number; hash: string; time: number };
}

export interface Status {
  name: string;
  key: string;
  network: string;
  networkId: string;
  version: string;
  height: number;
  headHash: string;
  headTime: string | null;
  oldest: number;
  round: number;
  step: string;
  voting: boolean;
  ready: boolean;
  notReady?: string;
  peers: number;
  poolSize: number;
  poolBytes: number;
  poolQueued: number;
  poolOldest?: string;
  poolNewest?: string;
  rule: string;
  disk?: { size: number; free: number };
  validators: number;
  totalStake: number;
  onlineStake: number;
  guests: number;
  evidence: number;
  withholding?: string[];
  totals: { records: number; minted: number };
  params: Params;
  warning?: string;
  faults?: FaultStatus;
  startedAt?: string;
  ruleError?: string;
  ruleHolds?: boolean;
  halt?: { reason: string; message: string };
  decidingSince?: string;
  peerError?: string;
  invalidProposals?: { name: string; height: number; reason: string }[];
  equivocators?: { name: string; height: number }[];
  index?: IndexStatus;
  protocolVersion?: number;
}

export interface ValidatorStatus extends Validator {
  effectiveStake: number;
  online: boolean;
  height: number;
  drawn: number;
  won: number;
  missed: number;
  guests: number;
  voteHeight?: number;
}

export interface Peer {
  name: string;
  suspended?: boolean;
  key: string;
  address: string;
  online: boolean;
  since: string | null;
  height: number;
  version?: string;
  connected?: string[];
}

export interface Vote {
  kind: "prevote" | "precommit";
  height: number;
  round: number;
  block: string;
  validator: string;
  signature: string;
}

export interface Evidence<Message> {
  validator: string;
  name: string;
  height: number;
  round: number;
  first: Message;
  second: Message;
}

export type ValidatorState = "active" | "jailed" | "banned" | "removed";

export interface StakingValidator {
  name: string;
  key: string;
  vrfKey: string;
  state: ValidatorState;
  kept?: boolean;
  unconfirmed?: boolean;
  configuredStake: number;
  commissionPercent: number;
  maintenance: boolean;
  ownStake: number;
  delegatedStake: number;
  pendingStake: number;
  exitingStake: number;
  effectiveStake: number;
  nextStake: number;
  rewards: number;
  slashed: number;
  uptime: { signed: number; blocks: number };
  jailedUntil?: number;
  bannedAt?: number;
  evidence?: string;
}

export interface Staking {
  head: number;
  epochEnd: number;
  totals: { bonded: number; pending: number; unbonding: number; burned: number };
  validators: StakingValidator[];
  epochDelay?: number;
  awaited?: string[];
}

export interface Delegation {
  validator: string;
  name: string;
  state: ValidatorState;
  shares: string;
  tokens: number;
  pending: number;
  exiting: number;
  unbonding: { amount: number; due: number }[];
}

export interface Delegations {
  account: string;
  delegations: Delegation[];
  head: number;
  epochEnd: number;
  epochDelay?: number;
  awaited?: string[];
}

export interface StakeSample {
  height: number;
  totalStake: number;
  stakes: Record<string, number>;
}

export type NodeEvent =
  | { topic: "blocks"; block: Block }
  | { topic: "winners"; winner: Winner }
  | { topic: "records"; records: BlockRecords }
  | { topic: "events"; events: BlockEvents }
  | { topic: "pool"; pool: { records: number; bytes: number } };

export type Topic = NodeEvent["topic"];

export interface Topics {
  topics: Topic[];
  height: number;
  /** The height of the node's newest block. Older nodes omit it. */
  head?: number;
  networkId?: string;
  index?: IndexStatus;
}

export interface BlockOptions {
  items?: boolean;
  ids?: boolean;
  times?: boolean;
  certified?: boolean;
  minHeight?: number;
}

/** The arguments of each operation. */
export interface Requests {
  balance: { account: string; minHeight?: number };
  block: BlockOptions & ({ height: number } | { hash: string }) & { offset?: number; limit?: number };
  blocks: BlockOptions & { start?: number; limit?: number };
  challenge: Record<string, never>;
  delegations: { account: string; minHeight?: number };
  draw: { height?: number; limit?: number };
  events: EventQuery & { minHeight?: number };
  evidence: Record<string, never>;
  fairness: Record<string, never>;
  faults: FaultOrder;
  mine: MiningOrder;
  genesis: Record<string, never>;
  handovers: { from?: number; limit?: number };
  history: { account: string; limit?: number; cursor?: string; minHeight?: number };
  join: { balance: number; bpm: number; lease?: boolean; token?: string };
  leave: { token: string };
  merge: { pool: ChainRecord[]; details?: boolean };
  peers: Record<string, never>;
  pool: { limit?: number; offset?: number; ids?: boolean; times?: boolean };
  proof: { id: string; minHeight?: number };
  record: { id: string; times?: boolean; minHeight?: number };
  stakes: { from?: number; to?: number; limit?: number };
  staking: { minHeight?: number };
  status: Record<string, never>;
  subscribe: { topics: Topic[]; from?: number; account?: string; validator?: string; kinds?: EventKind[] };
  unsubscribe: { topics: Topic[] };
  validators: { height?: number };
  winners: { height?: number; limit?: number; empty?: boolean; minHeight?: number };
}

/** The response of each operation. */
export interface Responses {
  balance: Balance;
  block: Block;
  blocks: { blocks: Block[]; next: number };
  challenge: { network: string; challenge: string };
  delegations: Delegations;
  draw: Draw;
  events: EventPage;
  evidence: { evidence: Evidence<Vote>[]; proposals?: Evidence<SignedMessage>[] };
  fairness: Fairness;
  faults: FaultStatus;
  mine: { head: number };
  genesis: { networkId: string; genesis: Genesis };
  handovers: { handovers: Handover[] };
  history: History;
  join: { session: string; balance: number; bpm: number; token?: string };
  leave: Responses["join"];
  merge: { records: { id: string; state: RecordState["state"]; reason?: string; reasonCode?: string }[] } | undefined;
  peers: { peers: Peer[] };
  pool: { pool: Item[]; more?: number };
  proof: Proof;
  record: RecordState;
  stakes: { samples: StakeSample[] };
  staking: Staking;
  status: Status;
  subscribe: Topics;
  unsubscribe: Topics;
  validators: { height: number; hash: string; totalStake: number; validators: ValidatorStatus[] };
  winners: { winners: Winner[] };
}
