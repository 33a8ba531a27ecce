// The events of the chain, which docs/api.md explains.
import type { EventKind } from "./messages.js";

export type { BlockEvents, ChainEvent, EventKind, EventPage, EventQuery } from "./messages.js";

export interface EventFilter {
  /** Only the events of its delegations, and the slashes by which it has lost tokens. */
  account?: string;
  /** A name or a key. */
  validator?: string;
  kinds?: EventKind[];
}
