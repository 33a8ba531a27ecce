// The events of the chain, which docs/api.md explains.
import type { IndexStatus } from "./messages.js";

/** Later releases can add kinds and reasons. */
export type EventKind =
  | "deposit" | "bond" | "refund" | "exit" | "payout"
  | "join" | "commission" | "maintenance" | "removal" | "weights"
  | "slash" | "jail" | "return" | "ban";

/** Something that a block did to a validator or a delegation. */
export interface ChainEvent {
  height: number;
  index: number;
  time: string;
  kind: EventKind;
  reason: string;
  validator?: string;
  name?: string;
  account?: string;
  amount: number;
  percent?: number;
  due?: number;
  offense?: number;
  weights?: { validator: string; name: string; previous: number; weight: number }[];
  /** What a slash has cost the account of the filter. */
  loss?: number;
}

export interface EventFilter {
  /** Only the events of its delegations, and the slashes by which it has lost tokens. */
  account?: string;
  /** A name or a key. */
  validator?: string;
  kinds?: EventKind[];
}

export interface EventQuery extends EventFilter {
  from?: number;
  /** May be above the newest block of the node. The page then ends at index.head. */
  to?: number;
  /** Waits for a node that has this block. */
  minHeight?: number;
  newest?: boolean;
  limit?: number;
  cursor?: string;
}

export interface EventPage {
  events: ChainEvent[];
  next?: string;
  index: IndexStatus;
}

export interface BlockEvents {
  height: number;
  events: ChainEvent[];
  more?: boolean;
}
