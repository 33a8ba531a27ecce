// The orders that the authority of a network signs, and their effects. docs/api.md explains them.
export type { FaultEffect, FaultOrder, FaultStatus, MiningOrder } from "./messages.js";
