// The orders that the authority of a network signs, and their effects. docs/api.md explains them.

export interface FaultOrder {
  network: string;
  challenge: string;
  signature: string;
  test?: string;
  disconnect?: string[];
  delay?: Record<string, number>;
  duration?: number;
  equivocate?: boolean;
  withhold?: boolean;
  censor?: boolean;
  cut?: string[];
  notices?: { fault: string; until: string }[];
}

export interface MiningOrder {
  network: string;
  challenge: string;
  signature: string;
  height: number;
  /** In nanoseconds. */
  duration?: number;
  absent?: string[];
}

export interface FaultEffect {
  proposals: number;
  votes: number;
  firstHeight: number;
  lastHeight: number;
}

export interface FaultStatus {
  test: string;
  secondsLeft: number;
  links: { validator: string; disconnected?: boolean; cut?: boolean; delay?: number; sent: number; received: number }[];
  equivocate?: FaultEffect;
  withhold?: FaultEffect;
  censor?: FaultEffect;
  /** The faults of the whole network that were ordered with `posnet fault`. */
  active?: { fault: string; secondsLeft: number }[];
}
